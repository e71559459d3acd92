# The daemons as services: their units and their user, where there is systemd, and a
# configuration to start with, which is never written over.
EXTRA_DIST += \
	%D%/check.sed \
	%D%/jsl-alerts.service.in \
	%D%/jsl-backup.service.in \
	%D%/jsl-backup.timer \
	%D%/jsl-gateway.service.in \
	%D%/jsl-peer.service.in \
	%D%/jsl-remote-backup.service.in \
	%D%/jsl-remote-backup.timer \
	%D%/jsl.apparmor.in \
	%D%/jsl.conf \
	%D%/sysusers.d/jsl.conf

fill_in = sed -e 's|@bindir[@]|$(bindir)|' -e 's|@sysconfdir[@]|$(sysconfdir)|' \
	-e 's|@setupdir[@]|$(setupdir)|' -e 's|@VERSION[@]|$(VERSION)|'

units = %D%/jsl-alerts.service %D%/jsl-backup.service %D%/jsl-gateway.service \
	%D%/jsl-peer.service %D%/jsl-peer-check.service %D%/jsl-remote-backup.service
CLEANFILES += $(units) %D%/jsl.apparmor
SUFFIXES += .service.in .service
.service.in.service:
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(fill_in) $< >$@
%D%/jsl-peer-check.service: %D%/jsl-peer.service %D%/check.sed
	$(AM_V_GEN)sed -f $(srcdir)/%D%/check.sed %D%/jsl-peer.service >$@

# The profile is for systems with AppArmor 4; doc/operations/install.md says how to load it.
pkgdata_DATA += %D%/jsl.apparmor
%D%/jsl.apparmor: %D%/jsl.apparmor.in
	$(AM_V_GEN)$(MKDIR_P) %D% && $(fill_in) $(srcdir)/%D%/jsl.apparmor.in >$@

if HAVE_SYSTEMD
systemdsystemunit_DATA = $(units) %D%/jsl-backup.timer %D%/jsl-remote-backup.timer
sysusersdir = $(prefix)/lib/sysusers.d
sysusers_DATA = %D%/sysusers.d/jsl.conf
endif

confdir = $(sysconfdir)/jsl
install-conf:
	$(MKDIR_P) '$(DESTDIR)$(confdir)'
	test -e '$(DESTDIR)$(confdir)/jsl.conf' || \
		$(INSTALL_DATA) $(srcdir)/%D%/jsl.conf '$(DESTDIR)$(confdir)'
uninstall-conf:
	! cmp -s $(srcdir)/%D%/jsl.conf '$(DESTDIR)$(confdir)/jsl.conf' || \
		rm -f '$(DESTDIR)$(confdir)/jsl.conf'
.PHONY: install-conf uninstall-conf
