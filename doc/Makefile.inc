# The manual. It is installed with its folders, so that the links between its pages work.
dist_doc_DATA = %D%/README.md %D%/concepts.md %D%/getting-started.md %D%/library.md

docguidesdir = $(docdir)/guides
dist_docguides_DATA = \
	%D%/guides/clones.md \
	%D%/guides/console.md \
	%D%/guides/console.png \
	%D%/guides/diagnostics.md \
	%D%/guides/disks.md \
	%D%/guides/files.md \
	%D%/guides/frameworks.md \
	%D%/guides/functions.md \
	%D%/guides/grading.md \
	%D%/guides/hibernation.md \
	%D%/guides/jobs.md \
	%D%/guides/lambda.md \
	%D%/guides/maven.md \
	%D%/guides/passwords.md \
	%D%/guides/products.md \
	%D%/guides/projects.md \
	%D%/guides/releases.md \
	%D%/guides/secrets.md \
	%D%/guides/services.md \
	%D%/guides/streams.md \
	%D%/guides/background.md \
	%D%/guides/volumes.md

docoperationsdir = $(docdir)/operations
dist_docoperations_DATA = \
	%D%/operations/api-keys.md \
	%D%/operations/backups.md \
	%D%/operations/cluster.md \
	%D%/operations/install.md \
	%D%/operations/kubernetes.md \
	%D%/operations/monitoring.md \
	%D%/operations/production.md \
	%D%/operations/recovery.md \
	%D%/operations/security.md \
	%D%/operations/sizing.md \
	%D%/operations/troubleshooting.md \
	%D%/operations/upgrading.md \
	%D%/operations/written-list.md

docreferencedir = $(docdir)/reference
dist_docreference_DATA = \
	%D%/reference/api-keys.md \
	%D%/reference/benchmarks.md \
	%D%/reference/cluster.md \
	%D%/reference/disk-drivers.md \
	%D%/reference/disks.md \
	%D%/reference/fields.md \
	%D%/reference/files.md \
	%D%/reference/functions.md \
	%D%/reference/releases.md \
	%D%/reference/volumes.md \
	%D%/reference/grading.md \
	%D%/reference/http.md \
	%D%/reference/java-runtime.md \
	%D%/reference/jobs.md \
	%D%/reference/lambda.md \
	%D%/reference/limits.md \
	%D%/reference/monitoring.md \
	%D%/reference/piston.md \
	%D%/reference/project-file.md

docinternalsdir = $(docdir)/internals
dist_docinternals_DATA = \
	%D%/internals/architecture.md \
	%D%/internals/architecture.svg \
	%D%/internals/contributing.md \
	%D%/internals/platforms.md \
	%D%/internals/proofs.md \
	%D%/internals/protocols.md \
	%D%/internals/releasing.md \
	%D%/internals/sandbox.md \
	%D%/internals/testing.md

docprotocolsdir = $(docinternalsdir)/protocols
dist_docprotocols_DATA = \
	%D%/internals/protocols/deployments.md \
	%D%/internals/protocols/disks.md \
	%D%/internals/protocols/election.md \
	%D%/internals/protocols/files.md \
	%D%/internals/protocols/functions.md \
	%D%/internals/protocols/grading.md \
	%D%/internals/protocols/hibernation.md \
	%D%/internals/protocols/journal.md \
	%D%/internals/protocols/machines.md \
	%D%/internals/protocols/membership.md \
	%D%/internals/protocols/queue.md \
	%D%/internals/protocols/requests.md \
	%D%/internals/protocols/store.md \
	%D%/internals/protocols/streams.md \
	%D%/internals/protocols/volumes.md

EXTRA_DIST += %D%/Doxyfile %D%/internals/architecture.dot %D%/mainpage.dox

# The API reference of the library.
doc:
	$(MKDIR_P) %D%
	cd $(srcdir) && { cat %D%/Doxyfile; \
		echo 'OUTPUT_DIRECTORY = "$(abs_top_builddir)/%D%"'; } | doxygen -
	@echo 'made %D%/html/index.html'
# Every view of the web console, and the picture in its guide.
screenshots: all
	@$(test_env) $(srcdir)/tests/integration/page/screenshots.sh $(abs_top_builddir)/%D%/screenshots
	@$(test_env) $(srcdir)/tests/apps/readme.py $(abs_top_srcdir)/%D%/guides/console.png
mostlyclean-local:
	rm -rf %D%/html %D%/screenshots
.PHONY: doc screenshots
