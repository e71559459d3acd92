# Sources of lib/runner.
lib_libjsl_internal_la_SOURCES += \
	%D%/runner.c \
	%D%/runner_check.c \
	%D%/runner_int.h \
	%D%/schedule.c \
	%D%/files/bundle.c %D%/files/bundle.h \
	%D%/files/collect.c %D%/files/collect.h \
	%D%/files/feed.c %D%/files/feed.h \
	%D%/files/files.c %D%/files/files.h \
	%D%/files/handover.c %D%/files/handover.h \
	%D%/files/shelf.c %D%/files/shelf.h \
	%D%/files/spool.c %D%/files/spool.h \
	%D%/files/stage.c %D%/files/stage.h \
	%D%/grading/checker.c %D%/grading/checker.h \
	%D%/grading/judgement.c %D%/grading/judgement.h \
	%D%/grading/junit.c %D%/grading/junit.h \
	%D%/grading/tests.c %D%/grading/tests.h \
	%D%/grading/verdict.c %D%/grading/verdict.h \
	%D%/instance/call_frame.c %D%/instance/call_frame.h \
	%D%/instance/calls.c %D%/instance/calls.h \
	%D%/instance/instance.c \
	%D%/instance/lines.c %D%/instance/lines.h \
	%D%/job/classes.c %D%/job/classes.h \
	%D%/job/fault.c \
	%D%/job/gather.c \
	%D%/job/job.c \
	%D%/job/job_sockets.c \
	%D%/job/live.c %D%/job/live.h \
	%D%/job/mask.c %D%/job/mask.h \
	%D%/job/output.c %D%/job/output.h \
	%D%/job/result.c %D%/job/result.h \
	%D%/jvm/archive_file.c %D%/jvm/archive_file.h \
	%D%/jvm/archives.c %D%/jvm/archives.h \
	%D%/jvm/classpath.c %D%/jvm/classpath.h \
	%D%/jvm/command.c %D%/jvm/command.h \
	%D%/jvm/jdk.c %D%/jvm/jdk.h \
	%D%/jvm/jdk_paths.c \
	%D%/jvm/start.c \
	%D%/jvm/vm.c \
	%D%/jvm/vm_frame.c %D%/jvm/vm_frame.h \
	%D%/jvm/vm_network.c \
	%D%/jvm/vm_serve.c \
	%D%/jvm/vm_spawn.c \
	%D%/network/network.c %D%/network/network.h \
	%D%/network/relay.c %D%/network/relay.h \
	%D%/network/relay_copy.c \
	%D%/network/relay_dial.c \
	%D%/network/relay_int.h \
	%D%/network/sockets.c %D%/network/sockets.h \
	%D%/sandbox/apparmor.c %D%/sandbox/apparmor.h \
	%D%/sandbox/cgroup.c %D%/sandbox/cgroup.h \
	%D%/sandbox/child.c %D%/sandbox/child.h \
	%D%/sandbox/pid_ns.c %D%/sandbox/pid_ns.h

# jsl-box is never sanitized: it is pid 1 of a box, and what it links is loaded there.
pkglibexec_PROGRAMS += %D%/jsl-box
%C%_jsl_box_SOURCES = %D%/box/jsl-box.c %D%/box/set_up.c %D%/box/class_files.c \
	%D%/box/feed.c %D%/box/filter.c %D%/box/filter_table.c %D%/box/filter_table.h \
	%D%/box/spool.c \
	%D%/box/instance.c %D%/box/measure.c %D%/box/report.c %D%/box/sweep.c \
	%D%/box/collect.c %D%/box/fingerprint.c lib/base/siphash.c \
	%D%/box/filter_sockets.c %D%/box/network.c %D%/box/box.h %D%/box/box_proto.h
%C%_jsl_box_CFLAGS = $(JSL_CFLAGS) $(SECCOMP_CFLAGS)
%C%_jsl_box_LDFLAGS =
%C%_jsl_box_LDADD = $(SECCOMP_LIBS)

# The agent runs on every JDK from 11 on.
runner_java = \
	%D%/agent/Answer.java %D%/agent/Archiver.java %D%/agent/Call.java \
	%D%/agent/CallReader.java %D%/agent/CallerClass.java %D%/agent/ClassPath.java \
	%D%/agent/Compiler.java %D%/agent/Context.java %D%/agent/Crew.java \
	%D%/agent/Deployment.java %D%/agent/Diagnostics.java %D%/agent/Entry.java \
	%D%/agent/Environment.java %D%/agent/Exchange.java %D%/agent/Failure.java \
	%D%/agent/Frame.java %D%/agent/FrameWriter.java %D%/agent/Handler.java \
	%D%/agent/HandlerClass.java %D%/agent/HandlerJob.java %D%/agent/HandlerKind.java \
	%D%/agent/HandlerName.java %D%/agent/HandlerRehearsal.java \
	%D%/agent/HandlerSearch.java %D%/agent/Hidden.java %D%/agent/HttpEvent.java \
	%D%/agent/HttpResult.java %D%/agent/Instance.java %D%/agent/JobFiles.java \
	%D%/agent/LambdaClient.java %D%/agent/LambdaContext.java \
	%D%/agent/LambdaHandler.java %D%/agent/LambdaLog.java \
	%D%/agent/LambdaMapping.java %D%/agent/LambdaMethod.java \
	%D%/agent/LambdaRehearsal.java %D%/agent/LambdaType.java \
	%D%/agent/LambdaVariables.java %D%/agent/Launch.java %D%/agent/Log.java \
	%D%/agent/Log4j.java %D%/agent/Main.java %D%/agent/MainMethods.java \
	%D%/agent/MainThread.java %D%/agent/MemoryFiles.java %D%/agent/NoHandler.java \
	%D%/agent/Outcome.java %D%/agent/Processors.java %D%/agent/ProgramGroup.java \
	%D%/agent/Rehearsal.java %D%/agent/RequestBody.java \
	%D%/agent/RequestHeaders.java %D%/agent/Runner.java %D%/agent/SourceFile.java \
	%D%/agent/SourceText.java %D%/agent/Tasks.java %D%/agent/Threads.java \
	%D%/agent/Traces.java %D%/agent/WarmUp.java
# Drivers and tests beside the sources of a job.
runner_java += %D%/agent/Support.java %D%/agent/Types.java
# Archives and jars.
runner_java += \
	%D%/agent/Archive.java %D%/agent/ArchiveSearch.java %D%/agent/JarCopy.java \
	%D%/agent/NativeCode.java %D%/agent/Refusal.java %D%/agent/Unpacker.java \
	%D%/agent/UsualClasses.java \
	%D%/agent/Zip.java %D%/agent/ZipItem.java %D%/agent/ZipTree.java
# Servers.
runner_java += \
	%D%/agent/Ascii.java %D%/agent/Redirect.java %D%/agent/Server.java \
	%D%/agent/ServerAnswer.java %D%/agent/ServerClient.java %D%/agent/ServerLink.java \
	%D%/agent/ServerRequest.java %D%/agent/Sockets.java
# JUnit.
runner_java += \
	%D%/agent/Junit4.java %D%/agent/Junit5.java %D%/agent/TestClasses.java \
	%D%/agent/TestFailure.java %D%/agent/TestRehearsal.java \
	%D%/agent/TestReport.java %D%/agent/TestRun.java
# Declarations of the types that these use, so that the build needs no JUnit. They are in
# the package org.junit, which stays out of the jar.
runner_java += \
	%D%/agent/junit4/Category.java %D%/agent/junit4/Description.java \
	%D%/agent/junit4/Failure.java %D%/agent/junit4/Request.java \
	%D%/agent/junit4/RunListener.java %D%/agent/junit4/RunNotifier.java \
	%D%/agent/junit4/Runner.java %D%/agent/junit4/Test.java \
	%D%/agent/junit5/ClassSelector.java %D%/agent/junit5/ClassSource.java \
	%D%/agent/junit5/DiscoverySelector.java \
	%D%/agent/junit5/DiscoverySelectors.java %D%/agent/junit5/EngineFilter.java \
	%D%/agent/junit5/Filter.java %D%/agent/junit5/Launcher.java \
	%D%/agent/junit5/LauncherDiscoveryRequest.java \
	%D%/agent/junit5/LauncherDiscoveryRequestBuilder.java \
	%D%/agent/junit5/LauncherFactory.java %D%/agent/junit5/MethodSource.java \
	%D%/agent/junit5/Test.java %D%/agent/junit5/TestExecutionListener.java \
	%D%/agent/junit5/TestExecutionResult.java %D%/agent/junit5/TestIdentifier.java \
	%D%/agent/junit5/TestPlan.java %D%/agent/junit5/TestSource.java \
	%D%/agent/junit5/TestTag.java
# The types that AWS Lambda gives to its handlers.
runner_java += \
	%D%/agent/aws/Client.java %D%/agent/aws/ClientContext.java \
	%D%/agent/aws/CognitoIdentity.java %D%/agent/aws/Context.java \
	%D%/agent/aws/CustomPojoSerializer.java \
	%D%/agent/aws/LambdaEventSerializers.java %D%/agent/aws/LambdaLogger.java \
	%D%/agent/aws/LambdaRuntime.java %D%/agent/aws/LambdaRuntimeInternal.java \
	%D%/agent/aws/LogFormat.java %D%/agent/aws/LogLevel.java \
	%D%/agent/aws/PojoSerializer.java %D%/agent/aws/RequestHandler.java \
	%D%/agent/aws/RequestStreamHandler.java %D%/agent/aws/S3EventSerializer.java
# JSON for these handlers.
runner_java += \
	%D%/agent/json/AnyCodec.java %D%/agent/json/BeanCodec.java \
	%D%/agent/json/BooleanCodec.java %D%/agent/json/Buffer.java \
	%D%/agent/json/BytesCodec.java %D%/agent/json/Codec.java \
	%D%/agent/json/Codecs.java %D%/agent/json/DateCodec.java \
	%D%/agent/json/EnumCodec.java %D%/agent/json/Events.java \
	%D%/agent/json/JavaType.java %D%/agent/json/Json.java \
	%D%/agent/json/JsonException.java %D%/agent/json/JsonReader.java \
	%D%/agent/json/JsonWriter.java %D%/agent/json/MapCodec.java \
	%D%/agent/json/NumberCodec.java %D%/agent/json/OptionalCodec.java \
	%D%/agent/json/Property.java %D%/agent/json/ScalarCodec.java \
	%D%/agent/json/SequenceCodec.java %D%/agent/json/Serializer.java \
	%D%/agent/json/TextCodec.java %D%/agent/json/TimeCodec.java
EXTRA_DIST += $(runner_java)
pkgdata_DATA += %D%/jsl-agent.jar
CLEANFILES += %D%/jsl-agent.jar

%D%/jsl-agent.jar: $(runner_java)
	$(AM_V_GEN)rm -rf %D%/agent.classes && $(MKDIR_P) %D%/agent.classes && \
	list='$(runner_java)'; for f in $$list; do \
		if test -f $$f; then echo $$f; else echo $(srcdir)/$$f; fi; done | \
	xargs $(JAVAC) --release 11 -Xlint:all -Werror -encoding UTF-8 \
		--limit-modules jdk.compiler,jdk.httpserver \
		-XDstringConcat=inline -d %D%/agent.classes && \
	rm -r %D%/agent.classes/org && \
	$(JAR) --create --file $@ --no-manifest --no-compress -C %D%/agent.classes . && \
	rm -rf %D%/agent.classes
