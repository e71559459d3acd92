# Tests of the agent in the JVMs.
integration_tests += %D%/agent.sh
long_tests += %D%/beside.sh %D%/other_jdks.sh
EXTRA_DIST += %D%/agent.sh %D%/other_jdks.sh %D%/homes.sh %D%/frames.py %D%/handlers.py \
	%D%/preview.py %D%/Cases.java %D%/beside.sh %D%/beside.py %D%/Rows.java
