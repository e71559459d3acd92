# The three programs. Their parts are in lib/app.
bin_PROGRAMS += %D%/jsl-client %D%/jsl-gateway %D%/jsl-peer

%C%_jsl_client_SOURCES = %D%/jsl-client.c
%C%_jsl_client_CFLAGS = $(AM_CFLAGS) $(JANSSON_CFLAGS)
%C%_jsl_client_LDADD = lib/app/client/libjsl-client.la lib/libjsl.la

%C%_jsl_gateway_SOURCES = %D%/jsl-gateway.c
%C%_jsl_gateway_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_jsl_gateway_LDADD = lib/app/gateway/libjsl-gateway.la lib/app/peer/libjsl-peer.la \
	lib/app/daemon/libjsl-daemon.la lib/libjsl.la

%C%_jsl_peer_SOURCES = %D%/jsl-peer.c
%C%_jsl_peer_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_jsl_peer_LDADD = lib/app/peer/libjsl-peer.la lib/app/daemon/libjsl-daemon.la \
	lib/app/store/backup/libjsl-backup.la lib/libjsl.la

# The daemons prefer the helpers that lie beside them. With these links they run from the build
# tree, where libtool keeps the real programs in .libs.
daemons = %D%/jsl-gateway %D%/jsl-peer
helpers = lib/io/jsl-writer lib/runner/jsl-agent.jar lib/runner/jsl-box
$(daemons): | %D%/.libs/helpers.stamp
%D%/.libs/helpers.stamp:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && ln -sf $(addprefix ../../,$(helpers)) $(@D) && touch $@
