# The disk driver for Ceph RBD. Its root service needs systemd, whose units are in systemd/.
rbd_modules = \
	%D%/jsl_rbd/__init__.py \
	%D%/jsl_rbd/__main__.py \
	%D%/jsl_rbd/device.py \
	%D%/jsl_rbd/image.py \
	%D%/jsl_rbd/request.py \
	%D%/jsl_rbd/system.py \
	%D%/jsl_rbd/verbs.py
EXTRA_DIST += %D%/rbd_driver.py $(rbd_modules)
CLEANFILES += %D%/rbd

%D%/rbd: %D%/rbd_driver.py
	$(AM_V_GEN)$(MKDIR_P) $(@D) && cp $< $@

if HAVE_SYSTEMD
diskdriversdir = $(pkglibexecdir)/disk-drivers
diskdrivers_SCRIPTS = %D%/rbd
rbdmodulesdir = $(pkgdatadir)/disk-rbd/jsl_rbd
rbdmodules_DATA = $(rbd_modules)
endif
