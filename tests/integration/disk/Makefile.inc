# Real voters on disks that fail, fill up, rot and lose power.
check_PROGRAMS += %D%/faulty_writer
%C%_faulty_writer_SOURCES = %D%/faulty_writer.c lib/io/writer/jsl-writer.c lib/io/file.c
%C%_faulty_writer_CFLAGS = $(AM_CFLAGS)
%C%_faulty_writer_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=fdatasync
%C%_faulty_writer_LDADD =

disk_tests = %D%/damage_alone.sh %D%/damage_among_three.sh
integration_tests += $(disk_tests)
disk_long = %D%/bad_record.sh %D%/btrfs.sh %D%/failing.sh %D%/no_room.sh %D%/power_cuts.sh
long_tests += $(disk_long)
EXTRA_DIST += $(disk_tests) $(disk_long) %D%/disks.sh %D%/mounts.sh %D%/power_load.py
