# The soak. As a long test it has each feature and each fault once; make soak takes two hours.
EXTRA_DIST += %D%/heap_probe.c

check_PROGRAMS += %D%/jsl-peer
%C%_jsl_peer_SOURCES = $(bin_jsl_peer_SOURCES) %D%/short_hour.c
%C%_jsl_peer_CFLAGS = $(bin_jsl_peer_CFLAGS)
%C%_jsl_peer_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=jsl_store_new
%C%_jsl_peer_LDADD = lib/app/peer/libjsl-peer.la lib/app/daemon/libjsl-daemon.la \
	lib/app/store/backup/libjsl-backup.la $(LDADD)
