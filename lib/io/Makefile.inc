# On the caller's event_base: sockets, timers, the durable record.
lib_libjsl_internal_la_SOURCES += \
	%D%/busy_poll.c %D%/busy_poll.h \
	%D%/damaged.c %D%/damaged.h \
	%D%/file.c %D%/file.h \
	%D%/framing.c %D%/framing.h \
	%D%/hash.c %D%/hash.h \
	%D%/journal_create.c \
	%D%/journal_disk.c %D%/journal_disk.h %D%/journal_disk_int.h \
	%D%/journal_names.h \
	%D%/journal_note.c \
	%D%/journal_start.c \
	%D%/link.c %D%/link.h %D%/link_int.h \
	%D%/listener.c %D%/listener.h \
	%D%/lock.c %D%/lock.h \
	%D%/loop.c %D%/loop.h \
	%D%/random.c %D%/random.h \
	%D%/record.c %D%/record.h \
	%D%/record_slot.c %D%/record_slot.h \
	%D%/release.h \
	%D%/resolve.c %D%/resolve.h \
	%D%/route.c %D%/route.h \
	%D%/sock.c %D%/sock.h \
	%D%/stream.c \
	%D%/timer.c %D%/timer.h \
	%D%/tls.c %D%/tls.h %D%/tls_int.h \
	%D%/udp.c %D%/udp.h \
	%D%/watch.c %D%/watch.h \
	%D%/writer.c %D%/writer.h %D%/writer_proto.h

# Beside the library, so that libraries of two architectures can be installed.
writerdir = $(pkglibdir)
writer_PROGRAMS = %D%/jsl-writer
%C%_jsl_writer_SOURCES = %D%/writer/jsl-writer.c %D%/file.c %D%/writer_proto.h lib/base/file.c
%C%_jsl_writer_CFLAGS = $(AM_CFLAGS)
%C%_jsl_writer_LDADD =

# For the enrollment port of jsl-peer. libjsl.so hides these functions, so the peer gets a copy.
noinst_LTLIBRARIES += %D%/libjsl-links.la
%C%_libjsl_links_la_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS) $(CRYPTO_CFLAGS)
%C%_libjsl_links_la_SOURCES = \
	%D%/framing.c \
	%D%/hash.c \
	%D%/link.c \
	%D%/listener.c \
	%D%/random.c \
	%D%/sock.c \
	%D%/timer.c \
	%D%/tls.c \
	%D%/udp.c \
	%D%/watch.c
