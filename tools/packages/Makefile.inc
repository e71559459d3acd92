# The Debian packages: `make deb` leaves them in deb/ of the build tree, made as a build
# daemon makes them, from a tarball and debian/.
debian_files = \
	debian/changelog \
	debian/control \
	debian/copyright \
	debian/jsl-client.docs \
	debian/jsl-client.install \
	debian/jsl-common.README.Debian \
	debian/jsl-common.dirs \
	debian/jsl-common.docs \
	debian/jsl-common.install \
	debian/jsl-common.postinst \
	debian/jsl-common.postrm \
	debian/jsl-common.prerm \
	debian/jsl-disk-rbd.install \
	debian/jsl-disk-rbd.postinst \
	debian/jsl-gateway.default \
	debian/jsl-gateway.install \
	debian/jsl-gateway.lintian-overrides \
	debian/jsl-gateway.postinst \
	debian/jsl-peer.default \
	debian/jsl-peer.install \
	debian/jsl-peer.lintian-overrides \
	debian/jsl-peer.postinst \
	debian/libjsl-dev.docs \
	debian/libjsl-dev.examples \
	debian/libjsl-dev.install \
	debian/libjsl-runner.install \
	debian/libjsl-runner.lintian-overrides \
	debian/libjsl-runner.postrm \
	debian/libjsl-runner.preinst \
	debian/libjsl0.install \
	debian/libjsl0.symbols \
	debian/not-installed \
	debian/rules \
	debian/source/format \
	debian/tests/build \
	debian/tests/cluster \
	debian/tests/control \
	debian/tests/services
EXTRA_DIST += $(debian_files)

deb: distdir
	cd $(srcdir) && . ./tests/lib/build.sh && install_missing && \
		install_extra build-essential debhelper
	rm -rf deb && $(MKDIR_P) deb
	tar $(dist_tar_flags) --exclude=$(distdir)/debian -cJf \
		deb/$(PACKAGE)_$(VERSION).orig.tar.xz $(distdir)
	mv $(distdir) deb
	cd deb/$(distdir) && dpkg-buildpackage -us -uc

# Installs them into a clean system, and upgrades the packages of the previous version there.
# It needs root and some minutes, and is not a part of make check.
check-deb:
	. $(abs_top_srcdir)/tests/lib/build.sh && \
		install_extra debootstrap git iproute2 maven pkg-config procps
	previous=$$($(test_env) $(srcdir)/tools/release/previous.sh --deb) && \
		$(srcdir)/%D%/clean_tree.sh $(CLEAN_TREE_ARGS) deb "$$previous"
.PHONY: deb check-deb
