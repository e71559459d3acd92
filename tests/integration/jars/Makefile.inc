# Archives, jars and stored files in a runner without a cluster.
check_PROGRAMS += %D%/driver
%C%_driver_CFLAGS = $(AM_CFLAGS) $(JANSSON_CFLAGS)
%C%_driver_LDADD = $(LDADD) $(JANSSON_LIBS) $(EVENT_LIBS)
EXTRA_DIST += %D%/app
