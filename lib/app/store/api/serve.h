/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_SERVE_H
#define JSL_STORE_API_SERVE_H

/*
 * Carries out the RPCs of gateways. Each serve function replies to its waiter, parks it,
 * or appends a command for it.
 *
 * S1. An RPC that changes the state gets its reply only after its command is applied. Any
 * RPC may come twice; the repetition has the same reply and no further effect.
 *
 * S4. A job or call takes the fields that it lacks from a version of its function. The
 * leader fixes that version, the limits and the times in the job. So applying a command
 * needs no configuration and no clock.
 *
 * S14. An API key sees only its own jobs, and those of its students (S32). The key is
 * checked each time that an RPC is served, so a deleted key reads nothing more. The reply
 * with a new secret waits until each gateway has confirmed it, or for 2 s.
 *
 * S24, S25. Each request that names a function passes jsl_store__plan(), which checks its
 * access and its privacy. It also checks that the caller has the files that it names
 * (S26).
 *
 * S13. A list looks at a bounded number of jobs. With `since` it follows end_seq, and
 * tells the reader if a job after its mark is gone.
 *
 * S18. A backup is a snapshot that belongs to one RPC. It is one state, whatever is
 * applied while its pieces are sent. A repeated RPC begins a new backup. While
 * a KEEP_FILES is open, the leader unlists no file.
 */

#include "app/store/leader/rpc.h"
#include "app/store/model/plan.h"
#include "app/store/model/settings.h"
#include "app/store/state/endpoint.h"

/* ---- dispatch.c ---- */

/** Takes @rpc. It is served by the next jsl_store__serve_woken(). */
void jsl_store__take_rpc(struct jsl_store *s, struct jsl_store_node *from,
			 Store__RpcRequest *rpc);
void jsl_store__serve_woken(struct jsl_store *s);
/** Drops the RPCs of a gateway that has lost its link. It will repeat them. */
void jsl_store__drop_waiters(struct jsl_store *s, struct jsl_store_node *of);

/* ---- jobs.c ---- */

/** SUBMIT, and the kinds of calls. */
void jsl_store__serve_new(struct jsl_store *s, struct jsl_store_waiter *w);
/** WATCH_CALL. */
void jsl_store__serve_call(struct jsl_store *s, struct jsl_store_waiter *w);
/** The RPCs about one stored job. */
void jsl_store__serve_job(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_find(struct jsl_store *s, struct jsl_store_waiter *w);

/* ---- lists.c ---- */

void jsl_store__serve_list(struct jsl_store *s, struct jsl_store_waiter *w);
/** Replies when the jobs that it has cancelled have ended. */
void jsl_store__serve_cancel_many(struct jsl_store *s, struct jsl_store_waiter *w);

/* ---- functions.c ---- */

/** PUT_FUNCTION and DEPLOY. */
void jsl_store__serve_put_function(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_delete_function(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_functions(struct jsl_store *s, struct jsl_store_waiter *w);

/** The version with @alias, which may be NULL, or else @version. NULL: @w is refused. */
const struct jsl_state_version *
jsl_store__find_version(struct jsl_store *s, struct jsl_store_waiter *w, const char *name,
			uint64_t version, const char *alias);

/** Completes @own by its function. If that fails, refuses @w and returns false. */
bool jsl_store__plan(struct jsl_store *s, struct jsl_store_waiter *w,
		     const Store__Request *own, struct jsl_plan *ret_plan,
		     const struct jsl_state_version **ret_function);
/** True if the caller of @w may see no trace and no log of @v (S25). */
bool jsl_store__gets_answer_only(const struct jsl_store *s,
				 const struct jsl_store_waiter *w,
				 const struct jsl_state_version *v);

/**
 * Gives @plan, the trial of a new version, what that version will get (S28). @base is the
 * function that it copies, or NULL. The plan points into @ret_settings. If the version
 * cannot be stored, refuses @w and returns false.
 */
bool jsl_store__grant_trial(struct jsl_store *s, struct jsl_store_waiter *w,
			    struct jsl_plan *plan, const struct jsl_state_version *base,
			    struct jsl_settings *ret_settings);

/* A view with its parts. It points into itself and into the state. */
struct jsl_store_function_view {
	Store__FunctionView view;
	struct jsl_endpoint endpoint;
	Store__Alias *aliases[JSL_STORE_ALIASES_MAX];
	char *env[JSL_SPEC_VARIABLES_MAX];
};

/** Fills @draft with @v as the caller of @w may see it, and returns its view. */
Store__FunctionView *jsl_store__function_view(struct jsl_store_function_view *draft,
					      const struct jsl_store *s,
					      const struct jsl_store_waiter *w,
					      const struct jsl_state_version *v);

/* ---- owners.c ---- */

/** The owner of the function of @w after it has stored @r. NULL: @w is refused. */
const struct jsl_state_owner *jsl_store__future_owner(struct jsl_store *s,
						      struct jsl_store_waiter *w,
						      const Store__Request *r);
/**
 * True if the deployment @c stores or hides material that other keys are not meant to
 * read (S37). @request is its unpacked request, and @base the version that it copies, or
 * NULL.
 */
bool jsl_store__is_confidential(const struct jsl_state *st, const Store__Command *c,
				const Store__Request *request,
				const struct jsl_state_version *base);
/** Refuses such a deployment, because the function belongs to @owner. */
void jsl_store__refuse_conflict(struct jsl_store *s, struct jsl_store_waiter *w,
				const struct jsl_state_owner *owner);
/** Refuses @w, and says why its caller may not change the function that it names. */
void jsl_store__refuse_change(struct jsl_store *s, struct jsl_store_waiter *w);
/** Refuses @w because the API key of its function's @owner is deleted. */
void jsl_store__refuse_orphan(struct jsl_store *s, struct jsl_store_waiter *w,
			      const struct jsl_state_owner *owner);

/* ---- assignments.c ---- */

/** False if the caller of @w is a student who may not use @v with @own; refuses @w. */
bool jsl_store__check_student(struct jsl_store *s, struct jsl_store_waiter *w,
			      const Store__Request *own,
			      const struct jsl_state_version *v);
/** Sends @reply, with the samples of @v if the caller may see them. @v may be NULL. */
void jsl_store__reply_with_samples(struct jsl_store *s, struct jsl_store_waiter *w,
				   const struct jsl_state_version *v,
				   Store__RpcReply reply);

/* ---- aliases.c ---- */

void jsl_store__serve_put_alias(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_delete_alias(struct jsl_store *s, struct jsl_store_waiter *w);

/* ---- rows.c ---- */

void jsl_store__serve_rows(struct jsl_store *s, struct jsl_store_waiter *w);

/* ---- keys.c ---- */

/** The RPCs about API keys, and ABOUT. */
void jsl_store__serve_catalog(struct jsl_store *s, struct jsl_store_waiter *w);
/** S17: refuses @w and returns false if a voter may not know a field of @message. */
bool jsl_store__check_format(struct jsl_store *s, struct jsl_store_waiter *w,
			     const ProtobufCMessage *message);
/** Likewise for the fields of format 2, which their numbers do not identify. */
bool jsl_store__has_format_0_3(struct jsl_store *s, struct jsl_store_waiter *w);
/** Appends @c, which may grow the catalog by @cost bytes. @w waits for the commit. */
void jsl_store__append_for(struct jsl_store *s, struct jsl_store_waiter *w,
			   Store__Command *c, uint64_t cost);
/** Replies after the command of @w has been applied. */
void jsl_store__reply_effect(struct jsl_store *s, struct jsl_store_waiter *w,
			     const struct jsl_state_effect *e);
/** Sends the reply w->held when the gateways have its change (W1). */
void jsl_store__serve_held(struct jsl_store *s, struct jsl_store_waiter *w);
/**
 * Call this when a gateway may have lost its link without noticing. New keys and
 * changes of functions then wait for it.
 */
void jsl_store__expect_stale_keys(struct jsl_store *s);
/** When the first waiter in `for_gateways` must be served again; UINT64_MAX: never. */
uint64_t jsl_store__held_due(const struct jsl_store *s);

/* ---- files.c ---- */

void jsl_store__serve_add_file(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_file_info(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__reply_file(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_state_file *f);

/* ---- backup.c ---- */

void jsl_store__serve_backup(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_keep_files(struct jsl_store *s, struct jsl_store_waiter *w);
/** Ends the BACKUP or KEEP_FILES of @w, if it is one. Its gateway @will_repeat it. */
void jsl_store__drop_backup(struct jsl_store *s, struct jsl_store_waiter *w,
			    bool will_repeat);

#endif
