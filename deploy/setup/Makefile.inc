# jsl-setup, the backups and the alerts, which all need systemd.
setup_data = \
	%D%/alerts.sh \
	%D%/arguments.sh \
	%D%/caddy.sh \
	%D%/conf.awk \
	%D%/machines.sh \
	%D%/repositories.sh \
	%D%/restore.sh \
	%D%/rotation.sh \
	%D%/settings.sh \
	%D%/sharing.sh \
	deploy/Caddyfile
setupdir = $(pkgdatadir)/setup
EXTRA_DIST += %D%/backup.sh %D%/jsl-setup.sh %D%/notifier.sh $(setup_data)
CLEANFILES += %D%/jsl-setup

%D%/jsl-setup: %D%/jsl-setup.sh Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(fill_in) $< >$@

if HAVE_SYSTEMD
sbin_SCRIPTS = %D%/jsl-setup
setup_SCRIPTS = %D%/backup.sh %D%/notifier.sh
setup_DATA = $(setup_data)
endif
