# A real server as a function. It needs Debian's Tomcat.
long_tests += %D%/tomcat.sh
EXTRA_DIST += %D%/Shop.java %D%/tomcat.sh %D%/tomcat_jar.sh

# The application profile.
long_tests += %D%/applications.py %D%/hostile.sh
EXTRA_DIST += %D%/Probe.java %D%/ProbeAgent.java %D%/applications.py %D%/hostile.sh

# Calls during restarts, and without a quorum.
long_tests += %D%/no_quorum.py %D%/rolling_restart.py
EXTRA_DIST += %D%/SlowStart.java %D%/no_quorum.py %D%/rolling_restart.py

long_tests += %D%/replacement.py
EXTRA_DIST += %D%/replacement.py %D%/Moody.java
