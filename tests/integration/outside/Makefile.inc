# Functions that use real servers outside their sandbox, and a key that wants their secrets.
long_tests += %D%/database.sh %D%/https.sh %D%/nightly.sh %D%/stranger.sh
EXTRA_DIST += %D%/database.sh %D%/https.sh %D%/nightly.sh %D%/outside.sh %D%/postgres.sh \
	%D%/stranger.py %D%/stranger.sh
