# Data that is installed with the programs.

# For editors of jsl.json.
nodist_pkgdata_DATA = proto/jsl.schema.json

# What `jsl-client attack` sends.
hostiledir = $(pkgdatadir)/hostile
install-data-local: install-conf install-completions
	$(MKDIR_P) $(DESTDIR)$(hostiledir)
	$(INSTALL_DATA) $(srcdir)/share/hostile/*.java $(DESTDIR)$(hostiledir)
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
EXTRA_DIST += %D%/hostile %D%/completion.bash
