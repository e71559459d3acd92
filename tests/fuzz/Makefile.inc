# With --enable-fuzz (and CC=clang) each target is a libFuzzer program; make fuzz builds and runs
# them (run.sh). Otherwise make check replays the corpus.
fuzz_targets = \
	%D%/fuzz_accept \
	%D%/fuzz_answers \
	%D%/fuzz_archive_end \
	%D%/fuzz_aws \
	%D%/fuzz_backup \
	%D%/fuzz_call \
	%D%/fuzz_call_http \
	%D%/fuzz_case_file \
	%D%/fuzz_challenge \
	%D%/fuzz_class_list \
	%D%/fuzz_compare \
	%D%/fuzz_conf \
	%D%/fuzz_crontab \
	%D%/fuzz_datagram \
	%D%/fuzz_destination \
	%D%/fuzz_directives \
	%D%/fuzz_dns \
	%D%/fuzz_dotenv \
	%D%/fuzz_driver \
	%D%/fuzz_project_file \
	%D%/fuzz_encoding \
	%D%/fuzz_enrollment \
	%D%/fuzz_events \
	%D%/fuzz_form \
	%D%/fuzz_manifest \
	%D%/fuzz_frame \
	%D%/fuzz_gateway \
	%D%/fuzz_http \
	%D%/fuzz_init \
	%D%/fuzz_instance \
	%D%/fuzz_invitation \
	%D%/fuzz_job_request \
	%D%/fuzz_journal \
	%D%/fuzz_journal_files \
	%D%/fuzz_judgement \
	%D%/fuzz_junit_xml \
	%D%/fuzz_mask \
	%D%/fuzz_mcp \
	%D%/fuzz_meta \
	%D%/fuzz_queue \
	%D%/fuzz_record \
	%D%/fuzz_log_file \
	%D%/fuzz_records \
	%D%/fuzz_request \
	%D%/fuzz_result \
	%D%/fuzz_results \
	%D%/fuzz_schedule \
	%D%/fuzz_seal \
	%D%/fuzz_spec \
	%D%/fuzz_state \
	%D%/fuzz_step \
	%D%/fuzz_store \
	%D%/fuzz_task_files \
	%D%/fuzz_tests \
	%D%/fuzz_transfer \
	%D%/fuzz_volume_path \
	%D%/fuzz_voters \
	%D%/fuzz_zone
c_tests += $(fuzz_targets)
EXTRA_DIST += %D%/fuzz.h %D%/round_trip.h %D%/corpus
# The agent is Java, and has a fuzzer of its own.
EXTRA_DIST += %D%/agent

fuzz_rows = %D%/rows.c %D%/rows.h
fuzz_leader = %D%/store_leader.c %D%/store_leader.h
fuzz_client = %D%/client_world.c %D%/client_world.h
# client_world.c replaces the parts of jsl-client that use the network.

if ENABLE_FUZZ
fuzz_ldflags = -fsanitize=fuzzer
fuzz_rows += %D%/mutate_rows.c
fuzz_replay =
never_run = --without %D%/fuzz_
else
fuzz_ldflags =
fuzz_replay = %D%/replay.c
endif

$(fuzz_targets): private AM_LDFLAGS += $(fuzz_ldflags)

%C%_fuzz_accept_SOURCES = %D%/fuzz_accept.c $(fuzz_replay)
%C%_fuzz_accept_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_fuzz_answers_SOURCES = %D%/fuzz_answers.c $(fuzz_replay) $(fuzz_client)
%C%_fuzz_answers_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_fuzz_archive_end_SOURCES = %D%/fuzz_archive_end.c $(fuzz_replay)
%C%_fuzz_archive_end_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_fuzz_aws_SOURCES = %D%/fuzz_aws.c $(fuzz_replay)
%C%_fuzz_aws_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_fuzz_backup_SOURCES = %D%/fuzz_backup.c $(fuzz_replay) $(fuzz_rows) $(fuzz_leader)
%C%_fuzz_backup_LDADD = $(store_ldadd)
%C%_fuzz_call_SOURCES = %D%/fuzz_call.c $(fuzz_replay)
%C%_fuzz_call_LDADD = lib/app/functions/libjsl-functions.la $(LDADD)
%C%_fuzz_call_http_SOURCES = %D%/fuzz_call_http.c $(fuzz_replay)
%C%_fuzz_call_http_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_fuzz_case_file_SOURCES = %D%/fuzz_case_file.c $(fuzz_replay)
%C%_fuzz_case_file_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_fuzz_challenge_SOURCES = %D%/fuzz_challenge.c $(fuzz_replay)
%C%_fuzz_challenge_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_fuzz_class_list_SOURCES = %D%/fuzz_class_list.c $(fuzz_replay)
%C%_fuzz_class_list_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_fuzz_compare_SOURCES = %D%/fuzz_compare.c $(plain_compare) $(fuzz_replay)
%C%_fuzz_judgement_SOURCES = %D%/fuzz_judgement.c $(fuzz_replay)
%C%_fuzz_conf_SOURCES = %D%/fuzz_conf.c $(fuzz_replay)
%C%_fuzz_conf_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_fuzz_crontab_SOURCES = %D%/fuzz_crontab.c $(fuzz_replay)
%C%_fuzz_crontab_LDADD = lib/app/store/libjsl-store.la $(LDADD)
%C%_fuzz_zone_SOURCES = %D%/fuzz_zone.c $(fuzz_replay)
%C%_fuzz_zone_LDADD = lib/app/store/libjsl-store.la $(LDADD)
%C%_fuzz_datagram_SOURCES = %D%/fuzz_datagram.c $(fuzz_replay)
%C%_fuzz_destination_SOURCES = %D%/fuzz_destination.c $(fuzz_replay)
%C%_fuzz_dns_SOURCES = %D%/fuzz_dns.c $(fuzz_replay)
%C%_fuzz_driver_SOURCES = %D%/fuzz_driver.c $(fuzz_replay)
%C%_fuzz_driver_LDADD = lib/app/peer/libjsl-peer.la $(LDADD)
%C%_fuzz_encoding_SOURCES = %D%/fuzz_encoding.c $(fuzz_replay)
%C%_fuzz_encoding_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_fuzz_project_file_SOURCES = %D%/fuzz_project_file.c $(fuzz_replay)
%C%_fuzz_project_file_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_fuzz_directives_SOURCES = %D%/fuzz_directives.c $(fuzz_replay)
%C%_fuzz_directives_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_fuzz_dotenv_SOURCES = %D%/fuzz_dotenv.c $(fuzz_replay)
%C%_fuzz_dotenv_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_fuzz_manifest_SOURCES = %D%/fuzz_manifest.c $(fuzz_replay)
%C%_fuzz_manifest_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_fuzz_task_files_SOURCES = %D%/fuzz_task_files.c $(fuzz_replay)
%C%_fuzz_task_files_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_fuzz_enrollment_SOURCES = %D%/fuzz_enrollment.c $(fuzz_replay)
%C%_fuzz_enrollment_LDADD = lib/app/peer/libjsl-peer.la lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_fuzz_events_SOURCES = %D%/fuzz_events.c $(fuzz_replay)
%C%_fuzz_events_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_fuzz_init_SOURCES = %D%/fuzz_init.c $(fuzz_replay)
%C%_fuzz_init_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_fuzz_form_SOURCES = %D%/fuzz_form.c $(fuzz_replay)
%C%_fuzz_form_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_fuzz_frame_SOURCES = %D%/fuzz_frame.c $(fuzz_replay)
%C%_fuzz_gateway_SOURCES = %D%/fuzz_gateway.c $(fuzz_replay) $(fuzz_rows) $(fuzz_leader) \
	%D%/http_answers.c %D%/http_answers.h
%C%_fuzz_gateway_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_fuzz_http_SOURCES = %D%/fuzz_http.c $(fuzz_replay) %D%/http_answers.c %D%/http_answers.h
%C%_fuzz_http_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_fuzz_instance_SOURCES = %D%/fuzz_instance.c $(fuzz_replay) $(fake_agent)
%C%_fuzz_invitation_SOURCES = %D%/fuzz_invitation.c $(fuzz_replay)
%C%_fuzz_invitation_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_fuzz_job_request_SOURCES = %D%/fuzz_job_request.c $(fuzz_replay)
%C%_fuzz_job_request_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_fuzz_journal_SOURCES = %D%/fuzz_journal.c $(fuzz_replay) $(fuzz_rows)
%C%_fuzz_journal_files_SOURCES = %D%/fuzz_journal_files.c $(fuzz_replay) $(fuzz_rows)
%C%_fuzz_junit_xml_SOURCES = %D%/fuzz_junit_xml.c $(fuzz_replay)
%C%_fuzz_junit_xml_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_fuzz_mask_SOURCES = %D%/fuzz_mask.c $(fuzz_replay)
%C%_fuzz_mcp_SOURCES = %D%/fuzz_mcp.c $(fuzz_replay) $(fuzz_client)
%C%_fuzz_mcp_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_fuzz_meta_SOURCES = %D%/fuzz_meta.c $(fuzz_replay)
%C%_fuzz_queue_SOURCES = %D%/fuzz_queue.c $(fuzz_replay)
%C%_fuzz_record_SOURCES = %D%/fuzz_record.c $(fuzz_replay)
%C%_fuzz_log_file_SOURCES = %D%/fuzz_log_file.c $(fuzz_replay)
%C%_fuzz_log_file_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_fuzz_records_SOURCES = %D%/fuzz_records.c $(fuzz_replay)
%C%_fuzz_records_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_fuzz_request_SOURCES = %D%/fuzz_request.c $(stream_ends) $(fuzz_replay)
%C%_fuzz_result_SOURCES = %D%/fuzz_result.c $(fuzz_replay)
%C%_fuzz_results_SOURCES = %D%/fuzz_results.c $(fuzz_replay)
%C%_fuzz_schedule_SOURCES = %D%/fuzz_schedule.c $(fuzz_replay) $(election_world)
%C%_fuzz_seal_SOURCES = %D%/fuzz_seal.c $(fuzz_replay)
%C%_fuzz_spec_SOURCES = %D%/fuzz_spec.c $(fuzz_replay)
%C%_fuzz_state_SOURCES = %D%/fuzz_state.c $(fuzz_replay) $(fuzz_rows)
%C%_fuzz_state_LDADD = $(store_ldadd)
%C%_fuzz_step_SOURCES = %D%/fuzz_step.c $(fuzz_replay)
%C%_fuzz_store_SOURCES = %D%/fuzz_store.c $(fuzz_replay) $(fuzz_rows) $(fuzz_leader)
%C%_fuzz_store_LDADD = $(store_ldadd)
%C%_fuzz_tests_SOURCES = %D%/fuzz_tests.c $(fuzz_replay)
%C%_fuzz_transfer_SOURCES = %D%/fuzz_transfer.c $(fuzz_replay)
%C%_fuzz_transfer_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_fuzz_volume_path_SOURCES = %D%/fuzz_volume_path.c $(fuzz_replay)
%C%_fuzz_voters_SOURCES = %D%/fuzz_voters.c $(fuzz_replay)
