# Stored files on the disks of real voters.
integration_tests += %D%/eviction.sh %D%/repair.sh
long_tests += %D%/collect.sh %D%/losses.sh %D%/no_room.sh
EXTRA_DIST += %D%/collect.sh %D%/copies.sh %D%/eviction.sh %D%/losses.sh \
	%D%/no_room.sh %D%/repair.sh
