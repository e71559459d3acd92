# Tests of the agent in the JVMs.
integration_tests += %D%/agent.sh %D%/flows.sh %D%/lambda.sh
long_tests += %D%/beside.sh %D%/other_jdks.sh
EXTRA_DIST += %D%/agent.sh %D%/other_jdks.sh %D%/homes.sh %D%/frames.py %D%/handlers.py \
	%D%/preview.py %D%/Cases.java %D%/beside.sh %D%/beside.py %D%/Rows.java \
	%D%/servers.py %D%/Scripted.java \
	%D%/flows.sh %D%/flows.py %D%/server_flows.py %D%/handler_flows.py %D%/Bystander.java \
	%D%/Steps.java \
	%D%/lambda.sh %D%/lambdas.py %D%/Lambdas.java %D%/json/table.txt %D%/json/Table.java \
	%D%/json/Types.java %D%/json/DateTime.java %D%/json/S3EventNotification.java \
	%D%/json/SNSEvent.java %D%/json/SQSEvent.java %D%/json/ScheduledEvent.java \
	%D%/json/StreamRecord.java
