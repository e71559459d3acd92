# With --enable-fuzz (and CC=clang) each target is a libFuzzer program, run by hand:
#   tests/fuzz/fuzz_frame -max_len=4096 DIR $(srcdir)/tests/fuzz/corpus/fuzz_frame
# Without, make check replays the corpus.
fuzz_targets = \
	%D%/fuzz_conf \
	%D%/fuzz_datagram \
	%D%/fuzz_form \
	%D%/fuzz_frame \
	%D%/fuzz_job_request \
	%D%/fuzz_queue \
	%D%/fuzz_record \
	%D%/fuzz_result \
	%D%/fuzz_schedule \
	%D%/fuzz_seal \
	%D%/fuzz_spec \
	%D%/fuzz_step
check_PROGRAMS += $(fuzz_targets)
EXTRA_DIST += %D%/fuzz.h %D%/replay.c %D%/round_trip.h %D%/corpus

if ENABLE_FUZZ
fuzz_ldflags = -fsanitize=fuzzer
fuzz_replay =
else
fuzz_ldflags =
fuzz_replay = %D%/replay.c
fuzz_tests += $(fuzz_targets)
endif

%C%_fuzz_conf_SOURCES = %D%/fuzz_conf.c $(fuzz_replay)
%C%_fuzz_conf_CPPFLAGS = $(AM_CPPFLAGS) -DFUZZ_TARGET='"fuzz_conf"'
%C%_fuzz_conf_LDFLAGS = $(AM_LDFLAGS) $(fuzz_ldflags)
%C%_fuzz_conf_LDADD = lib/service/libjsl-service.la $(LDADD)
%C%_fuzz_datagram_SOURCES = %D%/fuzz_datagram.c $(fuzz_replay)
%C%_fuzz_datagram_CPPFLAGS = $(AM_CPPFLAGS) -DFUZZ_TARGET='"fuzz_datagram"'
%C%_fuzz_datagram_LDFLAGS = $(AM_LDFLAGS) $(fuzz_ldflags)
%C%_fuzz_form_SOURCES = %D%/fuzz_form.c $(fuzz_replay)
%C%_fuzz_form_CPPFLAGS = $(AM_CPPFLAGS) -DFUZZ_TARGET='"fuzz_form"'
%C%_fuzz_form_LDFLAGS = $(AM_LDFLAGS) $(fuzz_ldflags)
%C%_fuzz_form_LDADD = lib/gateway/libjsl-gateway.la $(LDADD)
%C%_fuzz_frame_SOURCES = %D%/fuzz_frame.c $(fuzz_replay)
%C%_fuzz_frame_CPPFLAGS = $(AM_CPPFLAGS) -DFUZZ_TARGET='"fuzz_frame"'
%C%_fuzz_frame_LDFLAGS = $(AM_LDFLAGS) $(fuzz_ldflags)
%C%_fuzz_job_request_SOURCES = %D%/fuzz_job_request.c $(fuzz_replay)
%C%_fuzz_job_request_CPPFLAGS = $(AM_CPPFLAGS) -DFUZZ_TARGET='"fuzz_job_request"'
%C%_fuzz_job_request_LDFLAGS = $(AM_LDFLAGS) $(fuzz_ldflags)
%C%_fuzz_job_request_LDADD = lib/gateway/libjsl-gateway.la $(LDADD)
%C%_fuzz_queue_SOURCES = %D%/fuzz_queue.c $(fuzz_replay)
%C%_fuzz_queue_CPPFLAGS = $(AM_CPPFLAGS) -DFUZZ_TARGET='"fuzz_queue"'
%C%_fuzz_queue_LDFLAGS = $(AM_LDFLAGS) $(fuzz_ldflags)
%C%_fuzz_record_SOURCES = %D%/fuzz_record.c $(fuzz_replay)
%C%_fuzz_record_CPPFLAGS = $(AM_CPPFLAGS) -DFUZZ_TARGET='"fuzz_record"'
%C%_fuzz_record_LDFLAGS = $(AM_LDFLAGS) $(fuzz_ldflags)
%C%_fuzz_result_SOURCES = %D%/fuzz_result.c $(fuzz_replay)
%C%_fuzz_result_CPPFLAGS = $(AM_CPPFLAGS) -DFUZZ_TARGET='"fuzz_result"'
%C%_fuzz_result_LDFLAGS = $(AM_LDFLAGS) $(fuzz_ldflags)
%C%_fuzz_schedule_SOURCES = %D%/fuzz_schedule.c $(fuzz_replay) \
	$(election_world)
%C%_fuzz_schedule_CPPFLAGS = $(AM_CPPFLAGS) -DFUZZ_TARGET='"fuzz_schedule"'
%C%_fuzz_schedule_LDFLAGS = $(AM_LDFLAGS) $(fuzz_ldflags)
%C%_fuzz_seal_SOURCES = %D%/fuzz_seal.c $(fuzz_replay)
%C%_fuzz_seal_CPPFLAGS = $(AM_CPPFLAGS) -DFUZZ_TARGET='"fuzz_seal"'
%C%_fuzz_seal_LDFLAGS = $(AM_LDFLAGS) $(fuzz_ldflags)
%C%_fuzz_spec_SOURCES = %D%/fuzz_spec.c $(fuzz_replay)
%C%_fuzz_spec_CPPFLAGS = $(AM_CPPFLAGS) -DFUZZ_TARGET='"fuzz_spec"'
%C%_fuzz_spec_LDFLAGS = $(AM_LDFLAGS) $(fuzz_ldflags)
%C%_fuzz_step_SOURCES = %D%/fuzz_step.c $(fuzz_replay)
%C%_fuzz_step_CPPFLAGS = $(AM_CPPFLAGS) -DFUZZ_TARGET='"fuzz_step"'
%C%_fuzz_step_LDFLAGS = $(AM_LDFLAGS) $(fuzz_ldflags)
