# Stored files on the disks of real voters and workers.
integration_tests += %D%/eviction.sh %D%/repair.sh %D%/worker_losses.sh
long_tests += %D%/collect.sh %D%/losses.sh %D%/no_room.sh %D%/worker_disk.sh
EXTRA_DIST += %D%/collect.sh %D%/copies.sh %D%/losses.sh %D%/no_room.sh %D%/repair.sh \
	%D%/eviction.sh %D%/worker_disk.sh %D%/worker_losses.sh %D%/workloads.sh
