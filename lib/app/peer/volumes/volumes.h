/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_VOLUMES_VOLUMES_H
#define JSL_PEER_VOLUMES_VOLUMES_H

/*
 * The volumes of a worker (V1 to V7). This connects the arbiter of each volume
 * (lib/app/volumes) to the disk, the runner and the catalog. The host claims a volume for
 * each instance that needs one.
 *
 * A struct peer_volumes stands for one disk. The object for the worker's own directory
 * also passes claims and requests on to those for its open replicated disks. Callbacks
 * come from the loop, never from inside a call.
 */

#include <jsl/instance.h>
#include <jsl/request.h>

#include "app/daemon/daemon.h"
#include "app/store/store.h"
#include "app/volumes/arbiter.h"

#define PEER_VOLUME_TEXT_MAX 640

struct evbuffer;
struct peer_volume;
struct peer_volumes;

/** The host embeds this in its instance, and zeroes it. */
struct peer_claim {
	/* Set by the host, including the public members of `core`. */
	struct jsl_arbiter_claim core;
	struct jsl_instance *jvm;
	uint32_t size_mb; /* of the volume, after the commit of a candidate */

	/* Private. */
	struct peer_volume *volume;
	struct jsl_list link;
};

/** The texts are borrowed, and for the owner of the function. */
struct peer_volumes_callbacks {
	/** The instance starts, but must take no call before on_admit. */
	void (*on_grant)(struct peer_claim *c);
	void (*on_admit)(struct peer_claim *c);
	/** Stop the instance with its hooks, for a release, a command or an import. */
	void (*on_evict)(struct peer_claim *c, const char *why);
	/** Stop the instance, because the volume cannot be used. Its start has failed. */
	void (*on_refuse)(struct peer_claim *c, const char *why);
	/** A line for the output of the instance. */
	void (*on_wait)(struct peer_claim *c, const char *text);
	/** A line for the log of the version @number. */
	void (*on_note)(void *arg, uint64_t number, const char *text);
	/** The version @number may start again, after its volume was unusable. */
	void (*on_reopen)(void *arg, uint64_t number);
	/** The version @number had an instance under the last owner of its disk. */
	void (*on_resume)(void *arg, uint64_t number);
	/** True while the worker prepares the start of the arriving volume's function. */
	bool (*is_preparing)(void *arg, uint64_t volume_id);
	/** Called after any of these, and whenever a problem may have changed. */
	void (*on_change)(void *arg);
};

/**
 * Opens the directory of the volumes. Returns NULL if this worker
 * has no volumes, after a log line unless that is its configuration.
 */
struct peer_volumes *peer_volumes_new(struct daemon_node *owner, const char *data_dir);
/** Call this before the loop runs. All arguments are borrowed. */
void peer_volumes_start(struct peer_volumes *all, struct jsl_store *store,
			struct jsl_runner *runner,
			const struct peer_volumes_callbacks *callbacks, void *arg);
/** Call this after the last claim is dropped, and before the runner is freed. */
void peer_volumes_free(struct peer_volumes *all);

/* ---- replicated disks (O3) ---- */

/** @own (borrowed) is started. Returns NULL without memory. */
struct peer_volumes *peer_volumes_new_on_disk(struct peer_volumes *own,
					      const Store__Disk *disk, uint64_t epoch);
/**
 * Reads the volumes in @dir. It blocks, and may run in another thread while nothing else
 * uses @all. Returns 0; -EMEDIUMTYPE: @dir is not this disk, or not empty although the
 * disk @is_new; -errno.
 */
int peer_volumes_load(struct peer_volumes *all, const char *dir, bool is_new);
/** It blocks too. Returns 0, or -errno if the disk in @dir can no longer be written. */
int peer_volumes_probe(const char *dir, uint64_t *ret_available_bytes);
/** It blocks too. Syncs the disk in @dir, unless the file system is that of @own. */
void peer_volumes_flush(const struct peer_volumes *own, const char *dir);
void peer_volumes_set_space(struct peer_volumes *all, uint64_t available_bytes);
void peer_volumes_open(struct peer_volumes *all);
/** Pauses or resumes the instances. No step begins or continues meanwhile. */
void peer_volumes_pause(struct peer_volumes *all, bool is_paused);
/**
 * Ends all steps and requests for the reason @why. The caller ends the instances.
 * @on_closed is called once, when nothing uses the disk any more.
 */
void peer_volumes_close(struct peer_volumes *all, const char *why,
			void (*on_closed)(void *arg), void *arg);

/* ---- instances ---- */

/** Returns false if this worker does not have the volume @id on @disk. @all may be NULL.
 */
bool peer_volumes_claim(struct peer_volumes *all, uint64_t disk, uint64_t id,
			struct peer_claim *c);
/* The next four do nothing without a claim. */
void peer_claim_ready(struct peer_claim *c);
void peer_claim_adopt(struct peer_claim *c, struct jsl_arbiter_revision revision);
/** The candidate has failed. If its service stays stopped, on_wait gets the reason. */
void peer_claim_fail(struct peer_claim *c);
void peer_claim_drop(struct peer_claim *c);
/** Call this regularly while there are instances, to enforce the sizes (V5). */
void peer_volumes_sample(struct peer_volumes *all, uint64_t now_us);

/* ---- requests of gateways ---- */

/** Replies to @request, whose VolumeRequest is @query. */
void peer_volumes_take(struct peer_volumes *all, const struct jsl_node_request *request,
		       struct jsl_bytes query);
/** The request @id was cancelled. It may be any request. */
void peer_volumes_cancel(struct peer_volumes *all, uint64_t id);

/* ---- monitoring ---- */

struct peer_volume_problem {
	Store__FunctionProblem__Code code;
	bool prevents_starts;
	char text[PEER_VOLUME_TEXT_MAX]; /* continues "NAME@VERSION " */
};

/** Returns false if @volume, which names this worker, has no problem. */
bool peer_volumes_problem(const struct peer_volumes *all, const Store__Volume *volume,
			  struct peer_volume_problem *ret_problem);
/** Likewise for its snapshots. */
bool peer_volumes_snapshot_problem(const struct peer_volumes *all,
				   const Store__Volume *volume,
				   struct peer_volume_problem *ret_problem);
void peer_volumes_metrics(const struct peer_volumes *all, struct evbuffer *out);

#endif
