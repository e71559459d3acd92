# Functions that use real servers outside their sandbox, and a key that wants their secrets.
long_tests += %D%/database.sh %D%/https.sh %D%/nightly.sh %D%/stranger.py
# A student who wants the hidden parts of tasks. This one builds the previous version.
long_tests += %D%/student.py
EXTRA_DIST += %D%/attempts.py %D%/student.py
EXTRA_DIST += %D%/database.sh %D%/https.sh %D%/nightly.sh %D%/outside.sh %D%/postgres.sh \
	%D%/stranger.py
