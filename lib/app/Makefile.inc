# The parts of the programs. They are no part of libjsl, so that their dependencies stay out of it.
include $(srcdir)/lib/app/files/Makefile.inc
include $(srcdir)/lib/app/ownership/Makefile.inc
include $(srcdir)/lib/app/store/Makefile.inc
include $(srcdir)/lib/app/store/backup/Makefile.inc
include $(srcdir)/lib/app/functions/Makefile.inc
include $(srcdir)/lib/app/volumes/Makefile.inc
include $(srcdir)/lib/app/disk/Makefile.inc
include $(srcdir)/lib/app/logs/Makefile.inc
include $(srcdir)/lib/app/transfer/Makefile.inc
include $(srcdir)/lib/app/sheet/Makefile.inc
include $(srcdir)/lib/app/project/Makefile.inc
include $(srcdir)/lib/app/http/Makefile.inc
include $(srcdir)/lib/app/daemon/Makefile.inc
include $(srcdir)/lib/app/peer/Makefile.inc
include $(srcdir)/lib/app/gateway/Makefile.inc
include $(srcdir)/lib/app/client/Makefile.inc
