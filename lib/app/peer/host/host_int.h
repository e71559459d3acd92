/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_HOST_HOST_INT_H
#define JSL_PEER_HOST_HOST_INT_H

/*
 * The parts of the host. Each event goes to the pool, and host__act() then carries out
 * the pool's actions. The host has a version while the pool has its code, and an instance
 * from the pool's START to the runner's on_end.
 */

#include <jsl/instance.h>
#include <jsl/request.h>

#include "app/functions/model/message.h"
#include "app/functions/model/placement.h"
#include "app/functions/pool/pool.h"
#include "app/functions/records.h"
#include "app/logs/logs.h"
#include "app/peer/disks/disks.h"
#include "app/peer/host/diagnosis.h"
#include "app/peer/host/host.h"
#include "app/peer/host/machine.h"
#include "app/peer/host/memo_file.h"
#include "app/peer/host/transcript.h"
#include "app/peer/volumes/volumes.h"
#include "base/map.h"
#include "base/util.h"

struct event;

/* Beyond enum jsl_pool_stop: the ends of instances that the pool has not ordered. */
enum { HOST_END_START_FAILED = JSL_POOL_STOP_END, HOST_END_WAKE_FAILED, HOST_ENDS };

/* The outcomes of a hibernation. */
enum { HOST_SLEEPING, HOST_FROZEN, HOST_SLEEPS };

/* The states of a call when its client leaves. */
enum { HOST_WAS_WAITING, HOST_WAS_RUNNING, HOST_ABANDONED_STATES };

#define HOST_WAKE_BOUNDS 9 /* of the histogram of wake times */

/** How a streamed response has ended. */
enum host_stream_end {
	HOST_STREAM_COMPLETE,
	HOST_STREAM_CANCELLED, /* by its client or its gateway */
	HOST_STREAM_CUT,       /* by the pool */
	HOST_STREAM_TIMEOUT,
	HOST_STREAM_FAILED,
	HOST_STREAM_ENDS
};

struct host_version {
	struct jsl_map_node node; /* by its number */
	struct jsl_record *record;
	struct jsl_logs_key log_key;
	bool has_log_key;
	struct jsl_blob *code;			   /* an encoded spec, or NULL */
	struct jsl_version_settings settings;	   /* for new instances */
	char volume_path[JSL_VOLUME_PATH_MAX + 1]; /* likewise; "": it has no volume */
	uint32_t volume_mb;
	uint64_t volume_disk;

	/* Why its last instance has failed. The texts may be NULL. */
	enum jsl_status status;
	char *message, *detail;
	bool lacks_volume;

	uint64_t origin; /* of a command: the number of the version whose code it runs */
	/* Only a candidate has these (W14). */
	uint64_t rollout;
	struct jsl_blob *failure; /* the encoded result of its first failed start */
};

/** All members are 0 while the instance is awake. */
struct host_sleep {
	bool is_early, only_freezes; /* as the pool has ordered it */
	bool was_frozen; /* further failures to write the image are not reported */
	uint64_t waking_since_us;
};

/** All members are 0 for an instance without a volume. */
struct host_volume {
	struct peer_claim claim;
	struct jsl_spec *spec; /* until the instance is ready */
	uint64_t claimed_us;
	uint64_t disk;	  /* from its claim on */
	bool awaits_disk; /* it claims the volume when that is attached */
	bool has_exited;  /* a command that waits for its admission (V8) */
	bool is_mounted, is_admitted, is_refused;
	char why[PEER_VOLUME_TEXT_MAX]; /* the instance is stopped or refused, or "" */
};

struct host_instance {
	struct jsl_list link;
	struct host *host;
	struct host_version *version;
	struct jsl_pool_instance *pooled;
	struct jsl_instance *jvm;
	struct host_command *command; /* that it runs, or NULL */
	struct jsl_function_log *log; /* NULL: its lines go to `held` */
	struct jsl_logs_tail held;
	uint64_t id, started_us;
	uint64_t capture_id; /* of the request for its heap dump or profile, or 0 */
	bool ready, health_path_fails, is_out_of_memory, is_cut, has_old_jdk;
	struct host_sleep sleep;
	struct host_volume volume;
	struct transcript transcript; /* while it is a candidate */
	enum jsl_pool_stop
		stop; /* JSL_POOL_STOP_DRAINED unless the pool has another reason */
};

#define host_instance_of(it) jsl_container_of(it, struct host_instance, link)

/** The steps of a stop (W16). */
enum host_phase {
	HOST_SERVING,
	HOST_HANDING_OVER, /* it serves until its successors are ready */
	HOST_LINGERING, /* it is the only worker, and serves until its older calls end */
	HOST_FINISHING, /* it refuses calls, and waits for its instances to end */
	HOST_LEFT,
};

/** The steps of a drain (M5), which ends with a resume or a removal. */
enum host_evacuation {
	HOST_STAYING,
	HOST_EVACUATING, /* it keeps its instances until their successors are ready */
	HOST_EVACUATED,	 /* it has no part of any version, except for its volumes */
	HOST_REMOVED,	 /* it refuses all calls */
};

/** The remembered versions that the pool has not got yet (W28). */
struct host_restore {
	struct memo_list list; /* without memos when all are done */
	size_t next;
	uint64_t begin_us; /* 0: the catalog has not been complete yet */
	uint64_t probed,
		request_id; /* the last worker that was asked about the next one */
};

/** The code that a takeover or a move would need (O4). */
struct host_standby {
	struct jsl_catalog_observer observer;
	uint64_t digest;     /* of the disks for which this worker stands by */
	uint64_t drained;    /* a digest of the machines that are drained */
	uint64_t passed;     /* the versions up to this number are done */
	uint64_t number;     /* of the version that is being prepared, or 0 */
	uint64_t request_id; /* for its class list, or 0 */
	uint64_t pause_us;   /* between two passes; 0: no version has been wanted yet */
	uint64_t again_us;   /* 0: the last pass has found none */
	bool awaits_archive; /* for a move */
	struct jsl_instance *jvm;
};

struct host {
	struct daemon_node *owner;
	struct jsl_peer *peer;
	struct jsl_node *node;
	struct jsl_runner *runner;
	struct jsl_store *store;
	struct jsl_catalog *catalog;
	struct jsl_catalog_observer observer;
	struct jsl_pool *pool;
	struct jsl_records *records;
	struct jsl_logs *logs;
	struct peer_volumes *volumes; /* NULL: this worker has none */
	struct peer_disks *disks;     /* likewise */
	struct jsl_catalog_observer log_observer;
	uint64_t memory_bytes;
	uint64_t least_bytes; /* that an instance counts for while it is awake */

	struct jsl_map calls; /* by the id of their request */
	struct jsl_map versions;
	struct jsl_list instances, commands;
	uint64_t last_command; /* a serial number */
	struct jsl_list dump_requests;
	struct jsl_order abandoned_tallies; /* by the number of their version */

	struct diagnosis diagnosis;
	uint64_t diagnose_us; /* the earliest time for its next round */

	/* One timer serves the pool and the deadlines below. UINT64_MAX: never. */
	struct event *timer;
	uint64_t timer_us;
	uint64_t survey_us; /* to compare the pool with the catalog and the members */
	uint64_t
		sample_us; /* to read the memory of instances and the load of the cores */

	enum host_phase phase;
	uint64_t phase_end_us;
	bool has_lingered;
	struct jsl_map handovers; /* of drain.c */
	enum host_evacuation evacuation;
	bool is_unfit;	    /* its runner cannot start JVMs */
	bool declines_jobs; /* because it is drained */

	struct host_standby standby;
	struct host_restore restore;
	struct host_remember *remember;

	uint64_t active_us; /* the last call or start */
	struct machine_ticks ticks;
	uint64_t ticks_us;

	uint64_t starts, ends[HOST_ENDS], answers[JSL_ANSWER_LOST];
	uint64_t stream_ends[HOST_STREAM_ENDS], abandoned[HOST_ABANDONED_STATES];
	uint64_t sleeps[HOST_SLEEPS], wakes[HOST_WAKE_BOUNDS + 1], wakes_us;
};

/** NULL if the code of the version is not here. */
static inline struct host_version *host__version(const struct host *h, uint64_t number)
{
	struct jsl_map_node *node = jsl_map_get(&h->versions, jsl_key_u64(number));

	return node != NULL ? jsl_container_of(node, struct host_version, node) : NULL;
}

/** True if @member is another worker that runs instances, and is not stopping. */
static inline bool host__is_other_worker(const struct host *h,
					 const struct jsl_node_info *member)
{
	return member->id != h->owner->self->id && jsl_placement_can_host(member, NULL) &&
	       !jsl_placement_is_draining(member);
}

static inline struct jsl_arbiter_revision host_revision_of(const struct host_instance *i)
{
	return (struct jsl_arbiter_revision){
		.number = i->command != NULL ? i->version->origin
					     : i->version->settings.number,
		.revision = jsl_pool_instance_info(i->pooled).revision};
}

/* host.c */
/** Carry out the actions of the pool, and set the timer. */
void host__act(struct host *h, uint64_t now_us);
/** Instances are at work, so their memory may change. */
void host__note_activity(struct host *h, uint64_t now_us);

/* abandoned.c */
/** The client of a call of the version @number has left. */
void host__count_abandoned(struct host *h, uint64_t number, bool was_waiting);
/** Write the lines that are due. Returns when to call this again. */
uint64_t host__log_abandoned(struct host *h, uint64_t now_us);
void host__free_abandoned(struct host *h);

/* calls.c */
void host__call(struct host *h, const struct jsl_node_request *request);
/** The reply to a probe (given), or NULL. */
struct jsl_blob *host__probe(struct host *h, const struct jsl_blob *request);
void host__run(struct host *h, uint64_t now_us, const struct jsl_pool_action *a);
void host__reject(struct host *h, const struct jsl_pool_action *a);
/** The on_detach, on_head and on_answer of an instance. */
void host__detached(void *instance, void *tag);
void host__head(void *instance, void *tag, const struct jsl_call_result *head);
void host__answered(void *instance, void *tag, const struct jsl_call_result *result);
void host__free_calls(struct host *h);

/* candidates.c */
/** The pool has moved the instances of the candidate @from to @to. */
void host__move_instances(struct host *h, const struct host_version *from,
			  struct host_version *to);
/** Carry out the REPORT of the candidate @v. */
void host__report(struct host *h, const struct host_version *v);
/** Request a REPORT for each candidate that has new output. */
void host__report_output(struct host *h);
/** Keep @why and the output of the candidate @i for the reports. */
void host__candidate_failed(const struct host_instance *i, const struct jsl_result *why);
/** Tell the leader that this worker cannot take part in @rollout. */
void host__decline(struct host *h, uint64_t rollout, const char *why);

/* commands.c */
/** Run the CommandRequest @query. The reply follows when the command starts. */
void host__take_command(struct host *h, uint64_t request_id, struct jsl_bytes query);
/** Pass on the part of an input that follows @request, whose CommandInput is @query. */
void host__take_input(const struct host *h, const struct jsl_node_request *request,
		      struct jsl_bytes query);
/** The request @request_id was cancelled. It may be any request. */
void host__cancel_command(const struct host *h, uint64_t request_id);
/** True if a command has @volume or waits for it, and is not stopping. */
bool host__has_command(const struct host *h, uint64_t volume);
/** Set i->command if the new instance @i runs one. */
void host__attach_command(struct host_instance *i);
/** Turn the options and the spec of a function into those of @c, which they borrow. */
void host__command_opts(struct host_command *c, struct jsl_instance_opts *opts,
			struct jsl_spec *spec);
bool host__command_is_logged(const struct host_command *c);
void host__command_output(struct host_command *c, enum jsl_instance_stream stream,
			  struct jsl_bytes bytes);
/** The program has exited with @result, which no later event changes. */
void host__command_exited(struct host_command *c, const struct jsl_result *result);
/** The changes of the exited @c may not be stored, so @why replaces its result. */
void host__command_lost(struct host_command *c, const char *why);
/** Its instance is about to be freed. @why counts only without an earlier result. */
void host__command_ended(struct host_command *c, const struct jsl_result *why);
void host__free_commands(struct host *h);

/* inspect.c */
/** The reply to INSTANCES (given), or NULL. */
struct jsl_blob *host__list_instances(const struct host *h, struct jsl_bytes query);
/** Reply to THREADS when the dumps are complete. */
void host__dump_threads(struct host *h, uint64_t request_id, struct jsl_bytes query);
/** Reply to CAPTURE when the file is complete. */
void host__capture(struct host *h, uint64_t request_id, struct jsl_bytes request);
void host__cancel_capture(struct host *h, uint64_t request_id);
/** Call this after the instances have been freed. */
void host__free_dump_requests(struct host *h);

/* drain.c */
void host__begin_drain(struct host *h, uint64_t now_us);
/** Continue the stop, if it has begun. Returns when to call it again, or UINT64_MAX. */
uint64_t host__drain(struct host *h, uint64_t now_us);
/** Returns true while a handover is pending, until h->phase_end_us at most. */
bool host__hand_over(struct host *h, uint64_t now_us);
void host__free_handovers(struct host *h);

/* instances.c */
void host__start(struct host *h, uint64_t now_us, const struct jsl_pool_action *a);
void host__cut(const struct jsl_pool_action *a);
void host__stop(const struct jsl_pool_action *a);
/** The JVM of @i has ended for @why. This frees @i; the caller takes the actions. */
void host__end(struct host_instance *i, uint64_t now_us, const struct jsl_result *why);
/** Tell the pool the memory and the CPU time of each instance, and of an old JDK. */
void host__measure(struct host *h, uint64_t now_us);
void host__free_instances(struct host *h);

/* log.c */
/** Like jsl_logs_key_init(). For a function without an identity, the history stands in.
 */
bool host__log_key(const struct host *h, const char *name, uint64_t owner,
		   uint64_t identity, struct jsl_logs_key *ret_key);
void host__free_logs(struct host *h);
/** Add a note to the log of the version @number. @request_id may be NULL. */
void host__log_version(const struct host *h, uint64_t number, const char *request_id,
		       const char *text);
/** Add the encoded Note of a gateway to the log of its function. */
void host__log_note(const struct host *h, struct jsl_bytes encoded);
/** Likewise for AccessLines. */
void host__log_access(const struct host *h, struct jsl_bytes encoded);
void host__log_init(struct host_instance *i);
void host__log_deinit(struct host_instance *i);
/** Send the held and all further lines of @i to the log of its committed version. */
void host__log_attach(struct host_instance *i);
/** The text that host__log_event() logs. */
struct jsl_bytes host__log_text(const char *prefix, const char *message,
				const char *detail, char ret_text[JSL_LOGS_TEXT_MAX]);
/** The on_log of an instance. */
void host__log_output(void *instance, enum jsl_instance_stream stream,
		      const char *request_id, struct jsl_bytes line);
/** Log @prefix and @message, with @detail below them. Only @prefix must not be NULL. */
void host__log_event(struct host_instance *i, Functions__Stream stream,
		     const char *request_id, const char *prefix, const char *message,
		     const char *detail);
/** Add a failed call with its trace to the log of the function. */
void host__log_failure(struct host_instance *i, const char *request_id,
		       const struct jsl_call_result *result);

/* metrics.c */
void host__count_wake(struct host *h, uint64_t wake_us);

/* problems.c */
/** A waiting call of the version @number has timed out, or its client has left. */
void host__note_lost_call(struct host *h, uint64_t now_us, uint64_t number,
			  uint64_t waited_us);
/** @i has ended with @status, which is not the fault of the worker. */
void host__note_end(const struct host_instance *i, uint64_t now_us,
		    enum jsl_status status);
/** Report the problems of functions if that is due. Returns when to call this again. */
uint64_t host__diagnose(struct host *h, uint64_t now_us);

/* remember.c */
/** Write the remembered versions if needed. Returns when to call this again. */
uint64_t host__remember(struct host *h, uint64_t now_us);
/** The worker begins to stop. host__close_memos() writes what it has now. */
void host__remember_last(struct host *h);
void host__close_memos(struct host *h);

/* restore.c */
/** The catalog is complete. */
void host__begin_restore(struct host *h, uint64_t now_us);
/** Continue with the remembered versions. Returns when to call this again. */
uint64_t host__restore(struct host *h, uint64_t now_us);
void host__end_restore(struct host *h);

/* sleep.c */
void host__hibernate(uint64_t now_us, const struct jsl_pool_action *a);
/** See jsl_pool_opts.last_traffic_us. */
uint64_t host__last_traffic_us(void *arg);
void host__wake(uint64_t now_us, const struct jsl_pool_action *a);
/** Log the event, and tell the pool. The caller then takes its actions. */
void host__asleep(struct host_instance *i, uint64_t now_us,
		  const struct jsl_sleep_info *info);
void host__awake(struct host_instance *i, uint64_t now_us);

/* standby.c */
void host__init_standby(struct host *h);
/** Begin to prepare the next version, if there is one. */
uint64_t host__stand_by(struct host *h, uint64_t now_us);
/** For peer_volumes_callbacks. */
bool host__is_preparing(void *arg, uint64_t volume_id);
/** The reply to CLASS_LIST (given), or NULL. */
struct jsl_blob *host__class_list(const struct host *h, struct jsl_bytes query);
void host__free_standby(struct host *h);

/* streams.c */
/** Let the retired @i begin its shutdown hooks as soon as it has only WebSockets. */
void host__stop_with_websockets(struct host_instance *i);
/** Close the endless streams of @i until @kept streams are left. */
void host__shed(struct host_instance *i, uint32_t kept, const char *why);
void host__abort_streams(struct host_instance *i);

/* timer.c */
/** Make the timer fire at @at_us at the latest. */
void host__schedule(struct host *h, uint64_t at_us);

/* versions.c */
/** Begin to follow the catalog. */
void host__observe(struct host *h);
/** The settings of @e on this worker. Returns 0; -ENOMEM. */
int host__find_settings(const struct host *h, const Store__Endpoint *e,
			struct jsl_version_settings *ret);
/** Options without callbacks and a volume. They borrow @spec, which gets the limits. */
struct jsl_instance_opts host__instance_opts(const struct jsl_version_settings *settings,
					     struct jsl_spec *spec);
/** Describe the version @number to the pool, if the catalog has it. */
void host__introduce(struct host *h, uint64_t now_us, uint64_t number);
/** Describe all versions that the pool has or that have a minimum. */
void host__survey(struct host *h, uint64_t now_us);
/** Add the command @number, with the settings of @e and its @code. Returns 0; -ENOMEM. */
int host__load_command(struct host *h, uint64_t number, const Store__Endpoint *e,
		       struct jsl_blob *code);
void host__forget(struct host *h, uint64_t number);
/** The reply to COUNTS (given), or NULL. */
struct jsl_blob *host__counts(struct host *h, struct jsl_bytes query);
void host__free_versions(struct host *h);

/* evacuation.c */
/** Follows the record of this machine. Returns when to call it again. */
uint64_t host__evacuate(struct host *h, uint64_t now_us);
/** Tells the leader about the memory and the instances. */
void host__report_load(struct host *h, uint64_t now_us);

/* volumes.c */
extern const struct peer_volumes_callbacks host__volume_callbacks;
extern const struct peer_disks_callbacks host__disk_callbacks;
/** The on_needs_volume of an instance. */
void host__claim_volume(void *instance);
/** V4. True if the nested call @m may come from the start that it would wait for. */
bool host__delays_own_start(const struct host *h, const struct jsl_message_call *m);

#endif
