# One check suite per module.
c_tests += %D%/test_base %D%/test_journal_files %D%/test_journal_flags %D%/test_sized %D%/test_voter_list
c_tests += %D%/test_utf8
%C%_test_utf8_LDADD = lib/base/libjsl-base.la $(LDADD)
c_tests += %D%/test_turns %D%/test_volume_path
c_tests += %D%/test_stream
stream_ends = tests/lib/stream_ends.c tests/lib/stream_ends.h tests/lib/stream_loop.h
c_tests += %D%/test_destination %D%/test_jvm_options %D%/test_reach
c_tests += %D%/test_mask
c_tests += %D%/test_compare
plain_compare = tests/lib/plain_compare.c tests/lib/plain_compare.h
%C%_test_compare_SOURCES = %D%/test_compare.c $(plain_compare)
c_tests += %D%/test_journal_results %D%/test_linear
%C%_test_linear_SOURCES = %D%/test_linear.c tests/sim/linear.c
c_tests += %D%/test_cluster %D%/test_cluster_evidence %D%/test_cluster_fit \
	%D%/test_cluster_meta
EXTRA_DIST += tests/lib/suite.h %D%/cluster_one.h
c_tests += %D%/test_wire_datagram %D%/test_wire_frame %D%/test_wire_job \
	%D%/test_wire_journal %D%/test_wire_replay %D%/test_wire_seal \
	%D%/test_wire_memory
EXTRA_DIST += %D%/seal_ends.h %D%/wire_same.h %D%/wire_samples.h tests/lib/wrap_malloc.h
EXTRA_DIST += tests/lib/whole_backup.h
c_tests += %D%/test_backup_file
%C%_test_backup_file_LDADD = lib/app/store/backup/libjsl-backup.la \
	lib/app/store/libjsl-store.la $(LDADD)
WRAP_MALLOC = -Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc
%C%_test_wire_memory_LDFLAGS = $(AM_LDFLAGS) $(WRAP_MALLOC)
c_tests += %D%/test_election %D%/test_election_admit %D%/test_election_choose \
	%D%/test_election_lease %D%/test_election_lists %D%/test_election_observer \
	%D%/test_election_pace %D%/test_election_promise %D%/test_election_recover
EXTRA_DIST += %D%/test_election.h
c_tests += %D%/test_conf %D%/test_conf_addr %D%/test_conf_secret %D%/test_logfile
%C%_test_conf_addr_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_test_conf_secret_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_test_conf_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_test_logfile_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_test_logfile_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
c_tests += %D%/test_cache %D%/test_encoding %D%/test_form %D%/test_render
c_tests += %D%/test_ledger
%C%_test_ledger_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_test_encoding_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_form_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_cache_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_test_cache_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_render_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS) $(JANSSON_CFLAGS)
%C%_test_render_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
c_tests += %D%/test_queue_keys %D%/test_queue_leader %D%/test_queue_needs \
	%D%/test_queue_progress %D%/test_queue_recover %D%/test_queue_submitter \
	%D%/test_queue_worker
EXTRA_DIST += %D%/test_queue.h %D%/test_queue_leader.h
c_tests += %D%/test_gossip %D%/test_gossip_heard %D%/test_gossip_id_conflict \
	%D%/test_gossip_limits %D%/test_gossip_memory %D%/test_gossip_probe \
	%D%/test_gossip_reconnect %D%/test_gossip_spread %D%/test_gossip_sync
%C%_test_gossip_memory_LDFLAGS = $(AM_LDFLAGS) $(WRAP_MALLOC)
EXTRA_DIST += %D%/gossip_one.h
c_tests += %D%/test_runner_archive %D%/test_runner_archive_key \
	%D%/test_runner_calls %D%/test_runner_cgroup %D%/test_runner_classes \
	%D%/test_runner_frame %D%/test_runner_output %D%/test_runner_result
c_tests += %D%/test_runner_streams %D%/test_sleep_sequence
%C%_test_runner_streams_SOURCES = %D%/test_runner_streams.c $(fake_agent)
c_tests += %D%/test_box_filter %D%/test_runner_judgement %D%/test_runner_sockets \
	%D%/test_runner_dump %D%/test_runner_health %D%/test_runner_tests
%C%_test_runner_health_LDADD = lib/app/store/libjsl-store.la $(LDADD)
%C%_test_box_filter_SOURCES = %D%/test_box_filter.c lib/runner/box/filter.c \
	lib/runner/box/filter_application.c lib/runner/box/filter_refusals.c \
	lib/runner/box/filter_sockets.c lib/runner/box/filter_table.c \
	lib/runner/box/filter_volume.c
%C%_test_box_filter_CFLAGS = $(AM_CFLAGS) $(SECCOMP_CFLAGS)
%C%_test_box_filter_LDADD = $(LDADD) $(SECCOMP_LIBS)
c_tests += %D%/test_box_instance %D%/test_cluster_timeouts
%C%_test_box_instance_SOURCES = %D%/test_box_instance.c lib/runner/box/instance.c
c_tests += %D%/test_runner_start_clock
c_tests += %D%/test_queue_memory
%C%_test_queue_memory_LDFLAGS = $(AM_LDFLAGS) $(WRAP_MALLOC)
%C%_test_wire_seal_CFLAGS = $(AM_CFLAGS) $(CRYPTO_CFLAGS)
%C%_test_wire_seal_LDADD = $(LDADD) $(CRYPTO_LIBS)
c_tests += %D%/test_events %D%/test_request %D%/test_problems
%C%_test_events_LDADD = lib/app/client/libjsl-client.la $(LDADD)
c_tests += %D%/test_calls
%C%_test_calls_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS) $(JANSSON_CFLAGS)
%C%_test_calls_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
c_tests += %D%/test_history
%C%_test_history_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
c_tests += %D%/test_contexts
%C%_test_contexts_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
c_tests += %D%/test_aws
%C%_test_aws_CFLAGS = $(AM_CFLAGS) $(JANSSON_CFLAGS)
%C%_test_aws_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
c_tests += %D%/test_openapi
%C%_test_openapi_CFLAGS = $(AM_CFLAGS) $(JANSSON_CFLAGS)
%C%_test_openapi_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_request_CFLAGS = $(AM_CFLAGS) $(JANSSON_CFLAGS) $(CRYPTO_CFLAGS)
%C%_test_request_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_problems_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
c_tests += %D%/test_store %D%/test_store_backup %D%/test_store_keys %D%/test_store_parts
%C%_test_store_SOURCES = %D%/test_store.c $(store_sim)
%C%_test_store_LDADD = $(store_ldadd)
%C%_test_store_backup_SOURCES = %D%/test_store_backup.c $(store_sim)
%C%_test_store_backup_LDADD = $(store_ldadd)
%C%_test_store_keys_SOURCES = %D%/test_store_keys.c $(store_sim)
%C%_test_store_keys_LDADD = $(store_ldadd)
%C%_test_store_parts_LDADD = $(store_ldadd)
c_tests += %D%/test_store_aliases
%C%_test_store_aliases_SOURCES = %D%/test_store_aliases.c $(store_sim)
%C%_test_store_aliases_LDADD = $(store_ldadd)
c_tests += %D%/test_store_catalog %D%/test_store_functions
%C%_test_store_catalog_SOURCES = %D%/test_store_catalog.c $(store_sim)
%C%_test_store_catalog_LDADD = $(store_ldadd)
%C%_test_store_functions_SOURCES = %D%/test_store_functions.c $(store_sim)
%C%_test_store_functions_LDADD = $(store_ldadd)
c_tests += %D%/test_store_assignments
%C%_test_store_assignments_SOURCES = %D%/test_store_assignments.c $(store_sim)
%C%_test_store_assignments_LDADD = $(store_ldadd)
c_tests += %D%/test_store_applications
%C%_test_store_applications_SOURCES = %D%/test_store_applications.c $(store_sim)
%C%_test_store_applications_LDADD = $(store_ldadd)

c_tests += %D%/test_store_domains
%C%_test_store_domains_SOURCES = %D%/test_store_domains.c $(store_sim)
%C%_test_store_domains_LDADD = $(store_ldadd)

c_tests += %D%/test_store_owners
%C%_test_store_owners_SOURCES = %D%/test_store_owners.c $(store_sim)
%C%_test_store_owners_LDADD = $(store_ldadd)
c_tests += %D%/test_store_grants
%C%_test_store_grants_SOURCES = %D%/test_store_grants.c $(store_sim)
%C%_test_store_grants_LDADD = $(store_ldadd)
c_tests += %D%/test_store_assertions %D%/test_store_named_files
%C%_test_store_named_files_SOURCES = %D%/test_store_named_files.c $(store_sim)
%C%_test_store_named_files_LDADD = $(store_ldadd)
c_tests += %D%/test_store_accounts
%C%_test_store_accounts_SOURCES = %D%/test_store_accounts.c $(store_sim)
%C%_test_store_accounts_LDADD = $(store_ldadd)
c_tests += %D%/test_store_checker
%C%_test_store_checker_SOURCES = %D%/test_store_checker.c $(store_sim)
%C%_test_store_checker_LDADD = $(store_ldadd)
c_tests += %D%/test_store_retries
%C%_test_store_retries_SOURCES = %D%/test_store_retries.c $(store_sim)
%C%_test_store_retries_LDADD = $(store_ldadd)
c_tests += %D%/test_store_rollouts %D%/test_store_updates
%C%_test_store_rollouts_SOURCES = %D%/test_store_rollouts.c $(store_sim)
%C%_test_store_rollouts_LDADD = $(store_ldadd)
%C%_test_store_updates_SOURCES = %D%/test_store_updates.c $(store_sim)
%C%_test_store_updates_LDADD = $(store_ldadd)
c_tests += %D%/test_store_volumes
%C%_test_store_volumes_SOURCES = %D%/test_store_volumes.c $(store_sim)
%C%_test_store_volumes_LDADD = $(store_ldadd)
c_tests += %D%/test_store_rows
%C%_test_store_rows_SOURCES = %D%/test_store_rows.c $(store_sim)
%C%_test_store_rows_LDADD = $(store_ldadd)
c_tests += %D%/test_keeper %D%/test_store_files
%C%_test_keeper_LDADD = $(store_ldadd)
%C%_test_store_files_SOURCES = %D%/test_store_files.c $(uploads_sim)
%C%_test_store_files_LDADD = $(store_ldadd)
c_tests += %D%/test_store_outputs
%C%_test_store_outputs_SOURCES = %D%/test_store_outputs.c $(uploads_sim)
%C%_test_store_outputs_LDADD = $(store_ldadd)
c_tests += %D%/test_store_loopback
%C%_test_store_loopback_SOURCES = %D%/test_store_loopback.c $(store_sim)
%C%_test_store_loopback_LDADD = $(store_ldadd)
%C%_test_store_assertions_SOURCES = %D%/test_store_assertions.c $(store_sim)
%C%_test_store_assertions_LDADD = $(store_ldadd)
c_tests += %D%/test_store_differences
%C%_test_store_differences_SOURCES = %D%/test_store_differences.c $(store_sim)
%C%_test_store_differences_LDADD = $(store_ldadd)
c_tests += %D%/test_machine %D%/test_pool %D%/test_records
EXTRA_DIST += %D%/pool_world.h
%C%_test_machine_LDADD = lib/app/peer/libjsl-peer.la $(LDADD)
c_tests += %D%/test_router %D%/test_router_sleep
%C%_test_router_sleep_LDADD = $(%C%_test_router_LDADD)
%C%_test_router_LDADD = lib/app/functions/libjsl-functions.la $(LDADD)
%C%_test_router_LDFLAGS = $(AM_LDFLAGS) $(WRAP_MALLOC)
%C%_test_pool_LDADD = lib/app/functions/libjsl-functions.la $(LDADD)
%C%_test_records_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
c_tests += %D%/test_pool_replace
%C%_test_pool_replace_LDADD = $(%C%_test_pool_LDADD)
c_tests += %D%/test_pool_sleep
%C%_test_pool_sleep_LDADD = $(%C%_test_pool_LDADD)
c_tests += %D%/test_pool_streams
%C%_test_pool_streams_LDADD = $(%C%_test_pool_LDADD)
c_tests += %D%/test_pool_starts
%C%_test_pool_starts_LDADD = $(%C%_test_pool_LDADD)
c_tests += %D%/test_pool_overload
%C%_test_pool_overload_LDADD = $(%C%_test_pool_LDADD)
c_tests += %D%/test_pool_restore
%C%_test_pool_restore_LDADD = $(%C%_test_pool_LDADD)
c_tests += %D%/test_pool_nested
%C%_test_pool_nested_LDADD = $(%C%_test_pool_LDADD)
c_tests += %D%/test_timestamp
%C%_test_timestamp_LDADD = lib/base/libjsl-base.la $(LDADD)
c_tests += %D%/test_transcript
%C%_test_transcript_LDADD = $(%C%_test_machine_LDADD)
c_tests += %D%/test_transfer
%C%_test_transfer_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
c_tests += %D%/test_accept
%C%_test_accept_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
c_tests += %D%/test_semver
%C%_test_semver_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
c_tests += %D%/test_diagnosis
%C%_test_diagnosis_LDADD = lib/app/peer/libjsl-peer.la $(store_ldadd)
c_tests += %D%/test_store_problems
%C%_test_store_problems_SOURCES = %D%/test_store_problems.c $(store_sim)
%C%_test_store_problems_LDADD = $(store_ldadd)
c_tests += %D%/test_crontab %D%/test_store_schedule
%C%_test_store_schedule_SOURCES = %D%/test_store_schedule.c $(store_sim)
%C%_test_store_schedule_LDADD = $(store_ldadd)
%C%_test_crontab_LDADD = $(store_ldadd)
