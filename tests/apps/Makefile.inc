# Real applications, which Maven builds with libraries from Maven Central.
long_tests += %D%/quiet.sh %D%/smoke.sh
EXTRA_DIST += %D%/compatibility.py %D%/harness.py %D%/maven.py

EXTRA_DIST += %D%/lambda-zip %D%/quiet.py %D%/quiet.sh %D%/smoke.sh
