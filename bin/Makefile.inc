# The programs and their manual pages.
include $(srcdir)/bin/Makefile.client.inc

# What `jsl-client attack` sends.
hostiledir = $(pkgdatadir)/hostile
install-data-local: install-conf install-completions
	$(MKDIR_P) $(DESTDIR)$(hostiledir)
	$(INSTALL_DATA) $(srcdir)/tests/hostile/*.java $(DESTDIR)$(hostiledir)
uninstall-local: uninstall-conf uninstall-completions
	rm -rf $(DESTDIR)$(hostiledir)

# Loaded by the name of the program.
completionsdir = $(datadir)/bash-completion/completions
install-completions:
	$(MKDIR_P) '$(DESTDIR)$(completionsdir)'
	for p in jsl-client jsl-gateway jsl-peer; do \
		$(INSTALL_DATA) $(srcdir)/%D%/completion.bash \
			'$(DESTDIR)$(completionsdir)'/$$p || exit 1; \
	done
uninstall-completions:
	for p in jsl-client jsl-gateway jsl-peer; do \
		rm -f '$(DESTDIR)$(completionsdir)'/$$p; \
	done
.PHONY: install-completions uninstall-completions
EXTRA_DIST += %D%/completion.bash

dist_man_MANS += \
	%D%/jsl-client.1 \
	%D%/jsl-gateway.8 \
	%D%/jsl-peer.8 \
	%D%/jsl.conf.5

daemon_sources = \
	%D%/daemon.c %D%/daemon.h \
	%D%/java.c %D%/java.h \
	%D%/options.c %D%/options.h \
	%D%/peer_store.c %D%/peer_store.h

bin_PROGRAMS += %D%/jsl-peer
%C%_jsl_peer_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_jsl_peer_LDADD = lib/libjsl.la lib/service/libjsl-service.la \
	lib/service/libjsl-backup.la $(EVENT_LIBS)
%C%_jsl_peer_SOURCES = $(daemon_sources) \
	%D%/join.c %D%/join.h \
	%D%/jsl-peer.c \
	%D%/peer_daemon.c %D%/peer_daemon.h \
	%D%/peer_restore.c %D%/peer_restore.h

bin_PROGRAMS += %D%/jsl-gateway
%C%_jsl_gateway_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_jsl_gateway_LDADD = lib/libjsl.la lib/gateway/libjsl-gateway.la $(EVENT_LIBS)
%C%_jsl_gateway_SOURCES = $(daemon_sources) \
	%D%/dev.c %D%/dev.h \
	%D%/dev_dir.c %D%/dev_dir.h \
	%D%/event_memory.c %D%/event_memory.h \
	%D%/gateway_node.c %D%/gateway_node.h \
	%D%/jsl-gateway.c
