# Archives, jars and stored files in a runner without a cluster.
check_PROGRAMS += %D%/driver
%C%_driver_CFLAGS = $(AM_CFLAGS) $(JANSSON_CFLAGS)
%C%_driver_LDADD = $(LDADD) $(JANSSON_LIBS) $(EVENT_LIBS)
integration_tests += %D%/quick.sh
long_tests += %D%/layouts.sh %D%/builds.sh %D%/hostile.sh %D%/surroundings.sh
EXTRA_DIST += %D%/quick.sh %D%/builds.sh %D%/hostile.sh %D%/surroundings.sh %D%/run.sh \
	%D%/jar_runner.py %D%/jar_tests.py %D%/layouts.sh %D%/layout_tests.py %D%/zips.py %D%/app
