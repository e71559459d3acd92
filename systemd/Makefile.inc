# The daemons as services: their units and their user, where there is systemd, and a
# configuration to start with, which is never written over.
EXTRA_DIST += \
	%D%/check.sed \
	%D%/disk-rbd.conf \
	%D%/jsl-alerts.service.in \
	%D%/jsl-backup.service.in \
	%D%/jsl-backup.timer \
	%D%/jsl-disk-rbd.service.in \
	%D%/jsl-disk-rbd.socket \
	%D%/jsl-gateway.service.in \
	%D%/jsl-peer.service.d/disk-rbd.conf \
	%D%/jsl-peer.service.in \
	%D%/jsl-remote-backup.service.in \
	%D%/jsl-remote-backup.timer \
	%D%/jsl.apparmor.in \
	%D%/jsl.conf \
	%D%/sysusers.d/jsl.conf

fill_in = sed -e 's|@bindir[@]|$(bindir)|' -e 's|@sysconfdir[@]|$(sysconfdir)|' \
	-e 's|@setupdir[@]|$(setupdir)|' -e 's|@pkgdatadir[@]|$(pkgdatadir)|' \
	-e 's|@VERSION[@]|$(VERSION)|'

units = %D%/jsl-alerts.service %D%/jsl-backup.service %D%/jsl-disk-rbd.service \
	%D%/jsl-gateway.service %D%/jsl-peer.service %D%/jsl-peer-check.service \
	%D%/jsl-remote-backup.service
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

conf_files = jsl.conf
if HAVE_SYSTEMD
conf_files += disk-rbd.conf
systemdsystemunit_DATA = $(units) %D%/jsl-backup.timer %D%/jsl-disk-rbd.socket \
	%D%/jsl-remote-backup.timer
peerdropindir = $(systemdsystemunitdir)/jsl-peer.service.d
peerdropin_DATA = %D%/jsl-peer.service.d/disk-rbd.conf
sysusersdir = $(prefix)/lib/sysusers.d
sysusers_DATA = %D%/sysusers.d/jsl.conf
endif

confdir = $(sysconfdir)/jsl
install-conf:
	$(MKDIR_P) '$(DESTDIR)$(confdir)'
	for file in $(conf_files); do test -e '$(DESTDIR)$(confdir)'/$$file || \
		$(INSTALL_DATA) $(srcdir)/%D%/$$file '$(DESTDIR)$(confdir)' || exit 1; done
uninstall-conf:
	for file in $(conf_files); do ! cmp -s $(srcdir)/%D%/$$file '$(DESTDIR)$(confdir)'/$$file || \
		rm -f '$(DESTDIR)$(confdir)'/$$file; done
.PHONY: install-conf uninstall-conf
