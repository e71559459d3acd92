# Tests of the HTTP API for jobs, functions and keys.
unit_tests += %D%/test_job_body %D%/test_problems
io_tests += %D%/test_backup_route %D%/test_exchange %D%/test_health
integration_tests += %D%/browsers.sh %D%/health.sh %D%/routes.sh
# These install packages from npm, so they need the network.
long_tests += %D%/openapi_valid.sh %D%/piston_clients.sh
EXTRA_DIST += %D%/api_client.py %D%/openapi_valid.sh %D%/routes.py %D%/routes.sh \
	%D%/browsers.sh %D%/piston %D%/piston_clients.mjs %D%/piston_clients.sh \
	%D%/health.sh %D%/scripted_leader.h %D%/validator
%C%_test_job_body_CFLAGS = $(AM_CFLAGS) $(JANSSON_CFLAGS) $(CRYPTO_CFLAGS)
%C%_test_job_body_LDADD = lib/gateway/libjsl-gateway.la $(LDADD)
%C%_test_problems_LDADD = lib/service/libjsl-service.la $(LDADD)
%C%_test_health_CFLAGS = $(AM_CFLAGS) $(EVHTTP_CFLAGS)
%C%_test_health_LDADD = lib/gateway/libjsl-gateway.la $(LDADD)
%C%_test_backup_route_CFLAGS = $(AM_CFLAGS) $(EVHTTP_CFLAGS) $(CRYPTO_CFLAGS)
%C%_test_backup_route_LDADD = lib/gateway/libjsl-gateway.la $(LDADD)
%C%_test_exchange_CFLAGS = $(AM_CFLAGS) $(EVHTTP_CFLAGS) $(CRYPTO_CFLAGS)
%C%_test_exchange_LDADD = lib/gateway/libjsl-gateway.la $(LDADD)
