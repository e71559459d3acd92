# Backups, full disks and floods, with the real programs.
integration_tests += %D%/restore.sh
long_tests += %D%/backup.sh %D%/backup_files.sh %D%/floods.sh %D%/full_disk.sh
EXTRA_DIST += %D%/backup_files.sh
EXTRA_DIST += %D%/backup.sh %D%/backups %D%/contents.py %D%/floods.py %D%/floods.sh \
	%D%/full_disk.sh %D%/restore.sh
long_tests += %D%/jars.sh
EXTRA_DIST += %D%/jars.sh
