# On a real event loop, loopback only.
c_tests += \
	%D%/test_busy_poll \
	%D%/test_failover \
	%D%/test_journal_disk \
	%D%/test_memory \
	%D%/test_node_base \
	%D%/test_node_flood \
	%D%/test_node_call \
	%D%/test_node_fork \
	%D%/test_node_links \
	%D%/test_node_listen \
	%D%/test_node_members \
	%D%/test_node_names \
	%D%/test_node_opts \
	%D%/test_node_quorum \
	%D%/test_node_requests \
	%D%/test_node_streams \
	%D%/test_node_restore \
	%D%/test_node_service \
	%D%/test_node_snapshot \
	%D%/test_node_view \
	%D%/test_node_work \
	%D%/test_node_write \
	%D%/test_record \
	%D%/test_stream \
	%D%/test_tcp \
	%D%/test_tcp_life \
	%D%/test_tcp_strange \
	%D%/test_tcp_tls \
	%D%/test_udp
EXTRA_DIST += %D%/free_addr.h %D%/loop.h %D%/node_ends.h %D%/remove_dir.h \
	%D%/tcp_ends.h %D%/tls_ends.h
%C%_test_tcp_strange_CFLAGS = $(AM_CFLAGS) $(CRYPTO_CFLAGS)
%C%_test_tcp_strange_LDADD = $(LDADD) $(CRYPTO_LIBS)
%C%_test_tcp_tls_CFLAGS = $(AM_CFLAGS) $(CRYPTO_CFLAGS)
%C%_test_tcp_tls_LDADD = $(LDADD) $(CRYPTO_LIBS)
%C%_test_memory_LDFLAGS = $(AM_LDFLAGS) $(WRAP_MALLOC)
%C%_test_record_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=nanosleep
%C%_test_node_snapshot_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=malloc
%C%_test_node_streams_SOURCES = %D%/test_node_streams.c $(stream_ends)
c_tests += %D%/test_node_token
%C%_test_node_token_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=jsl_node__datagram_send
c_tests += %D%/test_node_member_info
c_tests += %D%/test_node_advice
%C%_test_node_advice_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
c_tests += %D%/test_node_dispatch
%C%_test_node_dispatch_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=event_base_new_with_config
%C%_test_node_work_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=jsl_io_busy_poll_heard
# Real nodes whose state is in a fake database, or in memory.
state_fixture = %D%/state_fixture.c %D%/state_fixture.h %D%/fake_state.c \
	%D%/fake_state.h $(fake_clock)
c_tests += %D%/test_node_backup %D%/test_node_copy %D%/test_node_database \
	%D%/test_node_fail %D%/test_node_recover %D%/test_node_replica
%C%_test_node_backup_SOURCES = %D%/test_node_backup.c $(state_fixture)
%C%_test_node_copy_SOURCES = %D%/test_node_copy.c $(state_fixture)
%C%_test_node_database_SOURCES = %D%/test_node_database.c $(state_fixture)
%C%_test_node_fail_SOURCES = %D%/test_node_fail.c $(state_fixture)
%C%_test_node_recover_SOURCES = %D%/test_node_recover.c $(state_fixture)
%C%_test_node_replica_SOURCES = %D%/test_node_replica.c $(state_fixture)
c_tests += %D%/test_http %D%/test_monitoring %D%/test_http_slow %D%/test_http_smuggle \
	%D%/test_http_pump %D%/test_http_stream %D%/test_https %D%/test_notify
EXTRA_DIST += %D%/http_client.h %D%/http_server.h
%C%_test_http_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_test_http_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_test_monitoring_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_test_monitoring_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_test_http_slow_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_test_http_slow_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_test_notify_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_test_https_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS) $(CRYPTO_CFLAGS)
%C%_test_https_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD) $(CRYPTO_LIBS)
%C%_test_http_pump_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_test_http_pump_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_test_http_stream_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_test_http_stream_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_test_http_smuggle_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_test_http_smuggle_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
c_tests += %D%/test_gateway %D%/test_gateway_flight %D%/test_gateway_idempotency \
	%D%/test_gateway_request %D%/test_gateway_voters
c_tests += %D%/test_backup_route %D%/test_exchange %D%/test_health %D%/test_run
EXTRA_DIST += %D%/fake_cluster.h %D%/gateway_fixture.h %D%/scripted_leader.h
%C%_test_backup_route_SOURCES = %D%/test_backup_route.c $(fake_clock)
%C%_test_backup_route_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_exchange_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
c_tests += %D%/test_volume_routes
%C%_test_volume_routes_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
c_tests += %D%/test_function_logs
%C%_test_function_logs_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
%C%_test_function_logs_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=write,--wrap=jsl_disk_measure_dir
c_tests += %D%/test_file
%C%_test_file_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=fsync,--wrap=renameat
c_tests += %D%/test_disk
%C%_test_disk_LDADD = lib/app/disk/libjsl-disk.la $(LDADD)
%C%_test_disk_LDFLAGS = $(AM_LDFLAGS) \
	-Wl,--wrap=fsync,--wrap=rename,--wrap=sync_file_range
c_tests += %D%/test_node_ports %D%/test_relay_copy %D%/test_relay_dial %D%/test_relay_service
%C%_test_node_ports_LDADD = lib/app/peer/libjsl-peer.la lib/app/daemon/libjsl-daemon.la $(LDADD)
relay_fixture = %D%/relay_fixture.c %D%/relay_fixture.h
relay_ldflags = $(AM_LDFLAGS) -Wl,--wrap=epoll_ctl,--wrap=event_add
%C%_test_relay_copy_SOURCES = %D%/test_relay_copy.c $(relay_fixture)
%C%_test_relay_copy_LDFLAGS = $(relay_ldflags)
%C%_test_relay_dial_SOURCES = %D%/test_relay_dial.c $(relay_fixture)
%C%_test_relay_dial_LDFLAGS = $(relay_ldflags)
c_tests += %D%/test_relay_resolver
%C%_test_relay_resolver_SOURCES = %D%/test_relay_resolver.c $(relay_fixture)
%C%_test_relay_resolver_LDFLAGS = $(relay_ldflags) -Wl,--wrap=jsl_io_route
%C%_test_relay_service_SOURCES = %D%/test_relay_service.c $(relay_fixture)
%C%_test_relay_service_LDFLAGS = $(relay_ldflags)
c_tests += %D%/test_neighbours
c_tests += %D%/test_invoker
%C%_test_invoker_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_neighbours_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_run_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
c_tests += %D%/test_run_events
%C%_test_run_events_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_health_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_gateway_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_test_gateway_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_gateway_flight_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_test_gateway_flight_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_gateway_idempotency_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_test_gateway_idempotency_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_gateway_request_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_test_gateway_request_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_gateway_voters_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_test_gateway_voters_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
runner_fixture = %D%/runner_fixture.c %D%/runner_fixture.h
runner_processes = $(runner_fixture) %D%/processes.h
c_tests += %D%/test_runner %D%/test_runner_again %D%/test_runner_apparmor \
	%D%/test_runner_box \
	%D%/test_runner_calls %D%/test_runner_cgroup %D%/test_runner_denied \
	%D%/test_runner_fit \
	%D%/test_runner_hostile \
	%D%/test_runner_killed %D%/test_runner_left %D%/test_runner_life \
	%D%/test_runner_limits \
	%D%/test_runner_starved
# Class archives, and settings that most installations leave alone.
c_tests += %D%/test_runner_archive %D%/test_runner_archive_bad \
	%D%/test_runner_archive_more %D%/test_runner_classpath %D%/test_runner_jdks \
	%D%/test_runner_collect \
	%D%/test_runner_data \
	%D%/test_runner_hostile_handlers \
	%D%/test_runner_instance_idle %D%/test_runner_instance_limits \
	%D%/test_runner_preview %D%/test_runner_stacks %D%/test_runner_upgrade
%C%_test_runner_SOURCES = %D%/test_runner.c $(runner_fixture)
%C%_test_runner_again_SOURCES = %D%/test_runner_again.c $(runner_fixture)
%C%_test_runner_apparmor_SOURCES = %D%/test_runner_apparmor.c %D%/copies.h \
	%D%/fake_bwrap.h $(runner_fixture)
%C%_test_runner_archive_SOURCES = %D%/test_runner_archive.c %D%/archive_place.h \
	%D%/copies.h $(runner_processes)
%C%_test_runner_archive_bad_SOURCES = %D%/test_runner_archive_bad.c %D%/archive_place.h \
	%D%/copies.h $(runner_fixture)
%C%_test_runner_archive_more_SOURCES = %D%/test_runner_archive_more.c \
	%D%/archive_place.h %D%/copies.h $(runner_fixture)
%C%_test_runner_box_SOURCES = %D%/test_runner_box.c %D%/copies.h $(runner_fixture)
%C%_test_runner_calls_SOURCES = %D%/test_runner_calls.c $(runner_fixture)
%C%_test_runner_cgroup_SOURCES = %D%/test_runner_cgroup.c $(runner_processes)
%C%_test_runner_denied_SOURCES = %D%/test_runner_denied.c $(runner_fixture)
%C%_test_runner_fit_SOURCES = %D%/test_runner_fit.c %D%/copies.h $(runner_processes)
runner_hostile = %D%/hostile.c %D%/hostile.h $(runner_processes)
%C%_test_runner_hostile_SOURCES = %D%/test_runner_hostile.c $(runner_hostile)
%C%_test_runner_hostile_LDADD = lib/app/client/libjsl-client.la $(LDADD)
%C%_test_runner_hostile_handlers_SOURCES = %D%/test_runner_hostile_handlers.c $(runner_hostile)
%C%_test_runner_hostile_handlers_LDADD = lib/app/client/libjsl-client.la $(LDADD)
# Runs in a box in the place of java: it has nothing of ours in it.
check_PROGRAMS += %D%/calls
%C%_calls_CFLAGS = $(JSL_CFLAGS)
%C%_calls_LDFLAGS =
%C%_calls_LDADD =
%C%_test_runner_jdks_SOURCES = %D%/test_runner_jdks.c $(runner_fixture)
%C%_test_runner_killed_SOURCES = %D%/test_runner_killed.c $(runner_processes)
%C%_test_runner_left_SOURCES = %D%/test_runner_left.c %D%/copies.h \
	%D%/fake_bwrap.h $(runner_processes)
%C%_test_runner_life_SOURCES = %D%/test_runner_life.c $(runner_processes)
%C%_test_runner_limits_SOURCES = %D%/test_runner_limits.c $(runner_fixture)
%C%_test_runner_starved_SOURCES = %D%/test_runner_starved.c %D%/copies.h \
	$(runner_processes)
%C%_test_runner_upgrade_SOURCES = %D%/test_runner_upgrade.c \
	%D%/archive_place.h %D%/copies.h $(runner_processes)
# Files between nodes, and the cache of a worker.
c_tests += %D%/test_transfer
%C%_test_transfer_SOURCES = %D%/test_transfer.c %D%/transfer_world.c %D%/transfer_world.h \
	$(fake_clock)
%C%_test_transfer_LDADD = lib/app/daemon/libjsl-daemon.la $(LDADD)
# What programs get from the configuration and from the machine.
c_tests += %D%/test_runner_home
%C%_test_runner_classpath_SOURCES = %D%/test_runner_classpath.c $(runner_fixture)
%C%_test_runner_home_SOURCES = %D%/test_runner_home.c $(runner_fixture)
%C%_test_runner_preview_SOURCES = %D%/test_runner_preview.c $(runner_fixture)
%C%_test_runner_stacks_SOURCES = %D%/test_runner_stacks.c $(runner_fixture)
# The main class, files, compiling alone, and live output.
instance_fixture = %D%/instance_fixture.c %D%/instance_fixture.h $(runner_processes)
c_tests += %D%/test_runner_instance
%C%_test_runner_instance_SOURCES = %D%/test_runner_instance.c $(instance_fixture)
%C%_test_runner_instance_idle_SOURCES = %D%/test_runner_instance_idle.c $(instance_fixture)
%C%_test_runner_instance_limits_SOURCES = %D%/test_runner_instance_limits.c \
	$(instance_fixture)
c_tests += %D%/test_runner_instance_life %D%/test_runner_servers
%C%_test_runner_instance_life_SOURCES = %D%/test_runner_instance_life.c $(instance_fixture)
%C%_test_runner_servers_SOURCES = %D%/test_runner_servers.c $(instance_fixture)
c_tests += %D%/test_runner_app_archive
%C%_test_runner_app_archive_SOURCES = %D%/test_runner_app_archive.c $(fake_clock)
c_tests += %D%/test_runner_sleep
%C%_test_runner_sleep_SOURCES = %D%/test_runner_sleep.c $(instance_fixture) $(fake_clock)
c_tests += %D%/test_runner_capture
%C%_test_runner_capture_SOURCES = %D%/test_runner_capture.c $(instance_fixture) $(fake_clock)
c_tests += %D%/test_runner_starts
%C%_test_runner_starts_SOURCES = %D%/test_runner_starts.c $(instance_fixture)
c_tests += %D%/test_runner_streaming
%C%_test_runner_streaming_SOURCES = %D%/test_runner_streaming.c $(instance_fixture)
volume_fixture = %D%/volume_fixture.h %D%/remove_dir.h $(instance_fixture)
c_tests += %D%/test_runner_pause %D%/test_runner_volume %D%/test_runner_volume_limits \
	%D%/test_runner_volume_places
%C%_test_runner_pause_SOURCES = %D%/test_runner_pause.c $(volume_fixture)
%C%_test_runner_volume_SOURCES = %D%/test_runner_volume.c $(volume_fixture)
%C%_test_runner_volume_limits_SOURCES = %D%/test_runner_volume_limits.c $(volume_fixture)
%C%_test_runner_volume_places_SOURCES = %D%/test_runner_volume_places.c $(volume_fixture)
c_tests += %D%/test_runner_uptime
%C%_test_runner_uptime_SOURCES = %D%/test_runner_uptime.c $(instance_fixture) $(fake_clock)
c_tests += %D%/test_runner_image
%C%_test_runner_image_SOURCES = %D%/test_runner_image.c $(fake_clock)
task_fixture = %D%/task_fixture.c %D%/task_fixture.h $(runner_processes)
c_tests += %D%/test_volume_archives %D%/test_volume_mirror %D%/test_volume_snapshots \
	%D%/test_volume_tasks
%C%_test_volume_snapshots_SOURCES = %D%/test_volume_snapshots.c $(task_fixture)
%C%_test_volume_archives_SOURCES = %D%/test_volume_archives.c $(task_fixture)
%C%_test_volume_mirror_SOURCES = %D%/test_volume_mirror.c $(task_fixture)
%C%_test_volume_tasks_SOURCES = %D%/test_volume_tasks.c $(task_fixture)
c_tests += %D%/test_runner_owner
%C%_test_runner_owner_SOURCES = %D%/test_runner_owner.c $(instance_fixture) $(fake_clock)
# Timeouts of a minute or longer; tests/timers.txt lists them.
c_tests += %D%/test_files_log %D%/test_gateway_timeouts %D%/test_runner_timeouts %D%/test_timer
%C%_test_files_log_SOURCES = %D%/test_files_log.c $(fake_clock)
%C%_test_files_log_LDADD = lib/app/peer/libjsl-peer.la $(LDADD)
%C%_test_gateway_timeouts_SOURCES = %D%/test_gateway_timeouts.c %D%/transfer_world.c $(fake_clock)
%C%_test_gateway_timeouts_LDADD = lib/app/gateway/libjsl-gateway.la $(LDADD)
%C%_test_runner_timeouts_SOURCES = %D%/test_runner_timeouts.c $(instance_fixture) $(fake_clock)
%C%_test_timer_SOURCES = %D%/test_timer.c $(fake_clock)

c_tests += %D%/test_runner_live %D%/test_runner_spec
%C%_test_runner_live_SOURCES = %D%/test_runner_live.c $(runner_processes)
%C%_test_runner_collect_SOURCES = %D%/test_runner_collect.c $(runner_processes)
%C%_test_runner_data_SOURCES = %D%/test_runner_data.c $(runner_processes)
%C%_test_runner_spec_SOURCES = %D%/test_runner_spec.c $(runner_processes)
c_tests += %D%/test_runner_twin
%C%_test_runner_twin_SOURCES = %D%/test_runner_twin.c $(instance_fixture)
# JVMs load it in place of jsl-twin.so. The twin's stack is too small for lazy binding.
check_PROGRAMS += %D%/bad_twin.so
%C%_bad_twin_so_SOURCES = %D%/bad_twin.c $(lib_runner_jsl_twin_so_SOURCES)
%C%_bad_twin_so_CFLAGS = $(lib_runner_jsl_twin_so_CFLAGS)
%C%_bad_twin_so_LDADD =
%C%_bad_twin_so_LINK = $(lib_runner_jsl_twin_so_LINK) -Wl,--wrap=clone,-z,now
# Stored files from the application.
c_tests += %D%/test_runner_files
%C%_test_runner_files_SOURCES = %D%/test_runner_files.c $(runner_fixture)
# Sandboxes with sockets.
sockets_fixture = %D%/sockets_fixture.h $(instance_fixture)
c_tests += %D%/test_runner_application
%C%_test_runner_application_SOURCES = %D%/test_runner_application.c $(sockets_fixture)
c_tests += %D%/test_runner_loopback
%C%_test_runner_loopback_SOURCES = %D%/test_runner_loopback.c $(sockets_fixture)
c_tests += %D%/test_runner_hostile_sockets %D%/test_runner_network
%C%_test_runner_hostile_sockets_SOURCES = %D%/test_runner_hostile_sockets.c $(sockets_fixture)
%C%_test_runner_network_SOURCES = %D%/test_runner_network.c $(sockets_fixture)
