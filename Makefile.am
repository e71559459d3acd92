ACLOCAL_AMFLAGS = -I m4

AM_CPPFLAGS = -I$(top_srcdir)/include -I$(top_builddir)/compat -I$(top_srcdir)/lib -I$(top_builddir)/proto \
	-DJSL_PKGDATADIR='"$(pkgdatadir)"' -DJSL_PKGLIBEXECDIR='"$(pkglibexecdir)"' \
	-DJSL_WRITER='"$(pkglibdir)/jsl-writer"'
AM_CFLAGS   = $(JSL_CFLAGS) $(JSL_SANITIZE)
AM_LDFLAGS  = $(JSL_SANITIZE)

bin_PROGRAMS =
check_PROGRAMS =
noinst_PROGRAMS =
EXTRA_PROGRAMS =
pkglibexec_PROGRAMS =
lib_LTLIBRARIES =
noinst_LTLIBRARIES =
pkgdata_DATA =
dist_man_MANS =
dist_check_SCRIPTS =
BUILT_SOURCES =
CLEANFILES =
SUFFIXES =
EXTRA_DIST = README COPYING NEWS .clang-format .prettierrc.json bootstrap check.sh demo.sh \
	.containerignore deploy/Containerfile deploy/jsl-node.sh deploy/kubernetes/jsl.yaml \
	deploy/kubernetes/kustomization.yaml deploy/kubernetes/privileged/kustomization.yaml \
	deploy/kubernetes/ingress/kustomization.yaml deploy/kubernetes/ingress/ingress.yaml \
	deploy/kubernetes/ingress/gateway.conf deploy/kubernetes/httproute/gateway.conf \
	deploy/kubernetes/httproute/kustomization.yaml deploy/kubernetes/httproute/httproute.yaml \
	deploy/kubernetes/volumes/kustomization.yaml deploy/nginx.conf deploy/prometheus-rules.yml

# make dist gives the same bytes each time: files in one order, of one owner and
# mode, and of the time of the commit, or of the tarball that they came from (which may
# have been unpacked inside of another work tree).
dist_epoch = $${SOURCE_DATE_EPOCH-`test -e $(srcdir)/.git && \
	git -C $(srcdir) log -1 --format=%ct 2>/dev/null || stat -c %Y $(srcdir)/NEWS`}
dist_tar_flags = --format=ustar --sort=name --owner=0 --group=0 --numeric-owner \
	--mode=u+rwX,go+rX,go-w --mtime=@$(dist_epoch)
am__tar = $${TAR-tar} $(dist_tar_flags) -cf - "$$tardir"

include $(srcdir)/include/Makefile.inc
include $(srcdir)/proto/Makefile.inc
include $(srcdir)/tools/schema/Makefile.inc
include $(srcdir)/lib/Makefile.inc
include $(srcdir)/java/Makefile.inc
include $(srcdir)/bin/Makefile.inc
include $(srcdir)/share/Makefile.inc
include $(srcdir)/doc/Makefile.inc
include $(srcdir)/man/Makefile.inc
include $(srcdir)/systemd/Makefile.inc
include $(srcdir)/deploy/setup/Makefile.inc
include $(srcdir)/deploy/disk-rbd/Makefile.inc
include $(srcdir)/tests/Makefile.inc
include $(srcdir)/examples/Makefile.inc
include $(srcdir)/bench/Makefile.inc
include $(srcdir)/tools/packages/Makefile.inc
