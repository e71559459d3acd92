# The parts of jsl-peer. jsl-gateway --dev uses them, too.
noinst_LTLIBRARIES += %D%/libjsl-peer.la

%C%_libjsl_peer_la_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_libjsl_peer_la_LIBADD = $(EVENT_LIBS)
%C%_libjsl_peer_la_SOURCES = \
	%D%/daemon.c %D%/daemon.h \
	%D%/java.c %D%/java.h \
	%D%/join.c %D%/join.h \
	%D%/restore.c %D%/restore.h \
	%D%/store.c %D%/store.h
