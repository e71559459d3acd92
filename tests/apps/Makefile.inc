# Real applications, which Maven builds with libraries from Maven Central.
long_tests += %D%/custom_domain.py %D%/quick.sh %D%/quiet.sh %D%/smoke.sh %D%/zero_downtime.py
EXTRA_DIST += %D%/comparison.py %D%/compatibility.py %D%/harness.py %D%/library_rows.py \
	%D%/maven.py %D%/mock_server.py %D%/quick.sh %D%/server_rows.py
long_tests += %D%/jbang_source.py
EXTRA_DIST += %D%/jbang_source.py
EXTRA_DIST += %D%/ktor %D%/libraries %D%/micronaut %D%/quarkus %D%/tomcat %D%/vertx %D%/webflux \
	%D%/wiremock

EXTRA_DIST += %D%/lambda-zip %D%/quiet.py %D%/quiet.sh %D%/smoke.sh %D%/zero_downtime.py
EXTRA_DIST += %D%/lambda_http.py %D%/lambda_rows.py %D%/lambda_runtime.py %D%/lambdas
EXTRA_DIST += %D%/custom_domain.mjs %D%/custom_domain.py %D%/mcp %D%/mcp_session.mjs %D%/npm.py \
	%D%/init_rows.py %D%/stream_rows.py
