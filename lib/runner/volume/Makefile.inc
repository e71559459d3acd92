# Sources of lib/runner/volume.
lib_libjsl_internal_la_SOURCES += \
	%D%/options.c %D%/options.h \
	%D%/spawn.c %D%/spawn.h \
	%D%/task.c %D%/task.h

# Only jsl-volume needs libarchive. Like jsl-box, it is pid 1 of a sandbox, and is never
# sanitized.
pkglibexec_PROGRAMS += lib/runner/jsl-volume
lib_runner_jsl_volume_SOURCES = \
	%D%/helper/jsl-volume.c %D%/helper/helper.h %D%/helper/volume_proto.h \
	%D%/helper/attributes.c \
	%D%/helper/changes.h \
	%D%/helper/credentials.c \
	%D%/helper/digest.c \
	%D%/helper/disk.c \
	%D%/helper/entries.c \
	%D%/helper/export.c \
	%D%/helper/fetch.c \
	%D%/helper/holes.c \
	%D%/helper/import.c \
	%D%/helper/index.c \
	%D%/helper/input.c \
	%D%/helper/measure.c \
	%D%/helper/mirror.c \
	%D%/helper/patch.c \
	%D%/helper/pax.c \
	%D%/helper/receive.c \
	%D%/helper/recovery.c \
	%D%/helper/remove.c \
	%D%/helper/reply.c \
	%D%/helper/restic.c %D%/helper/restic.h \
	%D%/helper/restic_errors.c \
	%D%/helper/send.c \
	%D%/helper/snapshots.c \
	%D%/helper/staging.c \
	%D%/helper/tree.c \
	lib/text/dotenv.c lib/text/encoding.c lib/base/map.c lib/base/siphash.c \
	lib/text/timestamp.c lib/base/file.c lib/base/utf8.c
lib_runner_jsl_volume_CFLAGS = $(JSL_CFLAGS) $(ARCHIVE_CFLAGS) $(JANSSON_CFLAGS) \
	$(ZLIB_CFLAGS) -pthread
lib_runner_jsl_volume_LDFLAGS =
lib_runner_jsl_volume_LDADD = $(ARCHIVE_LIBS) $(JANSSON_LIBS) $(ZLIB_LIBS)
