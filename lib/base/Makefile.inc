lib_libjsl_internal_la_SOURCES += \
	%D%/addr.c \
	%D%/advice.h \
	%D%/big_endian.h \
	%D%/blob.c %D%/blob.h \
	%D%/cleanup.h \
	%D%/clock.h \
	%D%/compare.c %D%/compare.h \
	%D%/destination.c %D%/destination.h \
	%D%/err.c \
	%D%/excerpt.c %D%/excerpt.h \
	%D%/format.c %D%/format.h \
	%D%/heap.h \
	%D%/job_names.c \
	%D%/jvm_options.c %D%/jvm_options.h \
	%D%/layout.c \
	%D%/letter_case.c %D%/letter_case.h \
	%D%/line_ends.h \
	%D%/list.h \
	%D%/log.c %D%/log.h \
	%D%/map.c %D%/map.h \
	%D%/op.h \
	%D%/output_file.h \
	%D%/pending.c %D%/pending.h \
	%D%/reach.c %D%/reach.h \
	%D%/reconfig.h \
	%D%/rng.c %D%/rng.h \
	%D%/rule.h \
	%D%/run_numbers.h \
	%D%/siphash.c %D%/siphash.h \
	%D%/sized.c %D%/sized.h \
	%D%/spec.h \
	%D%/stamp.h \
	%D%/subnet.h \
	%D%/turns.c %D%/turns.h \
	%D%/utf8.c %D%/utf8.h \
	%D%/util.h \
	%D%/volume_path.c %D%/volume_path.h \
	%D%/voter_list.c %D%/voter_list.h \
	%D%/which.c %D%/which.h

# For the programs. libjsl.so hides these functions, so the programs get a copy.
noinst_LTLIBRARIES += %D%/libjsl-base.la
%C%_libjsl_base_la_SOURCES = \
	%D%/compare.c \
	%D%/credential.c %D%/credential.h \
	%D%/destination.c \
	%D%/dev_marker.h \
	%D%/dotenv.c %D%/dotenv.h \
	%D%/encoding.c %D%/encoding.h \
	%D%/excerpt.c \
	%D%/format.c \
	%D%/which.c \
	%D%/jar_pack.h \
	%D%/jvm_options.c \
	%D%/letter_case.c \
	%D%/log.c \
	%D%/map.c \
	%D%/nearest.c %D%/nearest.h \
	%D%/reach.c \
	%D%/siphash.c \
	%D%/timestamp.c %D%/timestamp.h \
	%D%/turns.c \
	%D%/utf8.c \
	%D%/volume_path.c
