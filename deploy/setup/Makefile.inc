# jsl-setup, the backups and the alerts, which all need systemd.
setup_data = \
	%D%/alerts.sh \
	%D%/arguments.sh \
	%D%/caddy.sh \
	%D%/conf.awk \
	%D%/dotenv.awk \
	%D%/machines.sh \
	%D%/remote_catalog.sh \
	%D%/repositories.sh \
	%D%/restore.sh \
	%D%/restore_conf.sh \
	%D%/restore_volumes.sh \
	%D%/rotation.sh \
	%D%/settings.sh \
	%D%/sharing.sh \
	deploy/Caddyfile
setup_scripts = %D%/backup.sh %D%/notifier.sh %D%/remote_backup.sh %D%/restic.sh
setupdir = $(pkgdatadir)/setup
EXTRA_DIST += %D%/jsl-setup.sh $(setup_scripts) $(setup_data)
CLEANFILES += %D%/jsl-setup

%D%/jsl-setup: %D%/jsl-setup.sh Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(fill_in) $< >$@

if HAVE_SYSTEMD
sbin_SCRIPTS = %D%/jsl-setup
setup_SCRIPTS = $(setup_scripts)
setup_DATA = $(setup_data)
endif
