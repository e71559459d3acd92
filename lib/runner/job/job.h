/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JOB_JOB_H
#define JSL_RUNNER_JOB_JOB_H

/*
 * A job and its life cycle. The scheduler moves a job through its steps, each of which
 * has its own module: spec, gather, compile, and then the run that its type starts. A job
 * keeps everything that a second attempt needs until it is done.
 *
 * No function here calls the job's callback. A finished job waits in a list until the
 * scheduler delivers it, so a job is never freed while one of its steps uses it.
 */

#include "runner/files/bundle.h"
#include "runner/files/collect.h"
#include "runner/files/files.h"
#include "runner/files/upload.h"
#include "runner/job/classes.h"
#include "runner/job/live.h"
#include "runner/jvm/cpu_share.h"
#include "runner/jvm/launch.h"
#include "runner/network/sockets.h"
#include "runner/pool/pool.h"
#include "runner/result/mask.h"
#include "runner/result/result.h"
#include "runner/result/tests.h"

enum jsl_runner__job_state {
	JSL_JOB_WAITING,   /* for a slot */
	JSL_JOB_GATHERING, /* its stored files and its bundle */
	JSL_JOB_TO_COMPILE,
	JSL_JOB_COMPILING,
	JSL_JOB_TO_RUN,
	JSL_JOB_RUNNING,
	JSL_JOB_GRADING, /* its JVM has ended; its grader has not finished */
	JSL_JOB_STORING, /* its collected files; it has its status */
	JSL_JOB_DONE
};

/** What a job does with its run JVM. */
struct jsl_runner__job_type {
	bool takes_slot; /* such jobs also count in the statistics */
	uint8_t frame;	 /* the type of the first frame to the JVM */
	/** Acquire the ready @jvm and start the run. Returns 0 or -errno. */
	int (*start)(struct jsl_runner_job *job, struct jsl_runner__pooled *jvm);
	/** Optional: a pass of the scheduler has left the job waiting for its run JVM. */
	void (*on_wait)(struct jsl_runner_job *job);
	/** Optional: takes the fields of the agent's report instead of the result. */
	void (*on_field)(struct jsl_runner_job *job, const struct jsl_runner__field *f);
};

/** A grader judges the output of a program. A job has at most one. */
struct jsl_runner__grader_ops {
	/** Optional: the program starts. Returns 0 or -errno. */
	int (*start)(void *grader);
	/**
	 * The program has written @bytes to stdout, and the result has room for the first
	 * @kept. The grader may hold stdout or stop the JVM on behalf of the job.
	 */
	void (*add)(void *grader, struct jsl_bytes bytes, size_t kept);
	/** The JVM was lost, so the program will run again. */
	void (*reset)(void *grader);
	/** The job has its own result. Amend it and finish the job, now or later. */
	void (*grade)(void *grader);
	void (*destroy)(void *grader);
};

/** The state that a job has only while it has a JVM. Otherwise it is all zero. */
struct jsl_runner__attempt {
	struct jsl_runner__pooled *pooled;
	struct jsl_runner__vm *vm;
	struct jsl_runner__facts facts;
	struct jsl_box_gauges *gauges;	  /* only with try_start */
	struct jsl_runner__cpu_share cpu; /* of a program */
	uint32_t diagnosed;		  /* one bit for each note of diagnosis.c */
	struct jsl_runner__mask_cursor cursors[JSL_STREAMS];
	struct evbuffer *printed[JSL_STREAMS]; /* the output that the result will have */
	struct jsl_runner__feed *input; /* the rest of standard input; NULL: none */
};

struct jsl_runner_job {
	struct jsl_list link; /* in a list of @jobs, or in none */
	struct jsl_runner__jobs *jobs;
	struct jsl_runner__host *host;
	const struct jsl_runner__job_type *type;
	enum jsl_runner__job_state state;
	struct jsl_limits limits;	   /* of this job */
	uint32_t stack_mb;		   /* of each thread */
	const struct jsl_runner__jdk *jdk; /* NULL: the default JDK */
	uint64_t owner, share;		   /* see jsl_spec */
	jsl_runner_done_fn done;
	void *arg;
	struct jsl_runner__attempt attempt;
	uint32_t tries;			    /* JVMs lost while they ran this job */
	uint32_t failed_starts;		    /* starts of JVMs that this job waited for */
	bool missed;			    /* no JVM was ready for it */
	struct evbuffer *sources;	    /* fields of the compile frame */
	struct evbuffer *classes;	    /* the CLASS fields of the compiler */
	struct evbuffer *program;	    /* fields of the run frame */
	struct jsl_runner__classes_key key; /* of its classes */
	bool compile_only, compiled;
	bool has_sources; /* or support; without them it needs no compiler */
	bool takes_calls; /* it is a handler or a server */
	bool logs_stdout; /* although it takes no calls */
	bool is_server, try_start;
	bool may_exit;	   /* see jsl_spec.may_exit */
	char *health_path; /* for messages, with its port if that is set; NULL: none */
	uint32_t start_ms; /* of an instance or try_start; otherwise 0 */
	bool junit, only_samples;
	struct jsl_runner__tests tests;
	struct jsl_runner__files files;
	struct jsl_runner__sockets sockets;
	uint64_t network_id;		   /* see jsl_runner__profile */
	struct jsl_runner__launch *launch; /* NULL: it has the program profile */
	char *refusal;	      /* why it may not run on this worker; NULL: it may */
	uint32_t concurrency; /* calls that its limits allow for; 0: none */
	uint32_t streams;     /* the same for the detached calls of a server */
	bool hibernates;
	struct jsl_runner__app_archive *app_archive; /* NULL: none */
	enum jsl_runner__sharing sharing;  /* LISTS: it can; BUILDS: it is an archiver */
	struct jsl_runner__volume *volume; /* NULL: none */
	bool is_paused;			   /* no run JVM is started for it */
	bool has_input_file;
	struct jsl_runner__bundle *bundle; /* NULL: no archive and no jars */
	bool asked_bundle;		   /* to be unpacked or checked */
	bool unpacks;			   /* it fills its bundle */
	bool in_task;			   /* it works in the task root */
	bool checks;   /* compile_only with an archive: a run JVM does that */
	bool follows;  /* it waits for another job that compiles the same sources */
	bool followed; /* such a compilation has ended; it waits for no other */
	size_t files_len;
	char *input; /* the contents of the files, then the standard input */
	size_t input_len;
	const char *input_path, *expected_path; /* borrowed; NULL: no such file */
	uint64_t input_size;
	struct jsl_runner__collection collection;
	struct jsl_runner__upload *upload; /* NULL: the application gets no files */
	const struct jsl_runner__grader_ops *grader_ops;
	void *grader; /* owned; NULL: none */
	enum jsl_runner__cuts cuts;
	struct jsl_runner__output output; /* of the last try */
	struct jsl_runner__mask *mask;	  /* NULL: it has no value to hide */
	struct jsl_runner__live live;
	uint64_t disk_failures_before; /* of the runner, when the job was made */
	bool blames_worker; /* although its status is that of a program (Q16) */
	struct jsl_runner__result result;
};

/** The state of the one archiver that runs; see archiver.h. */
struct jsl_runner__archiving {
	bool is_running;
	uint32_t edition; /* of the JDK */
	struct jsl_runner__app_name name;
	struct jsl_runner__app_writer file;
	int err; /* of that file */
};

/** All jobs of a runner, and the lower layers that they use (borrowed). */
struct jsl_runner__jobs {
	struct jsl_runner__host *host;
	struct jsl_runner__pool *pool;
	struct jsl_runner__source *source;
	struct jsl_runner__bundles *bundles;
	struct jsl_runner__tempdirs *dirs;
	struct jsl_runner__feeds *feeds;
	struct jsl_runner__classes classes;
	struct jsl_runner__cpu_shares shares;
	struct jsl_list waiting, active, finished;
	struct jsl_list archivers; /* that wait for their turn, or have a JVM */
	struct jsl_runner__archiving archiving;
	uint32_t n_active; /* jobs that have a slot */
	bool lost;	   /* a JVM was killed from outside during a job */
	uint64_t last_network_id, last_launch_id, last_volume_id;
};

static inline struct jsl_runner_job *jsl_runner__job_of(const struct jsl_list *link)
{
	return jsl_container_of(link, struct jsl_runner_job, link);
}

void jsl_runner__jobs_init(struct jsl_runner__jobs *jobs, struct jsl_runner__pool *pool,
			   struct jsl_runner__source *source,
			   struct jsl_runner__bundles *bundles, size_t class_cache_bytes);

/** Free all listed jobs, without callbacks. */
void jsl_runner__jobs_deinit(struct jsl_runner__jobs *jobs);

/* ---- the JVMs of a job ---- */

/** Make the profile of the JVM of @kind that the job needs. */
void jsl_runner__job_profile(const struct jsl_runner_job *job, enum jsl_runner__kind kind,
			     struct jsl_runner__profile *ret_profile);

/** True if the job has a compiler or will need one; or if it will need a run JVM. */
bool jsl_runner__job_needs(const struct jsl_runner_job *job, enum jsl_runner__kind kind);

static inline bool jsl_runner__job_awaits_volume(const struct jsl_runner_job *job)
{
	return job->volume != NULL && job->volume->dir == NULL;
}

/** True if the job has a volume, and a process of one of its JVMs may still exist. */
bool jsl_runner__job_volume_is_used(const struct jsl_runner_job *job);

/** Count the active jobs that need a JVM of @p, up to and including @last (NULL: all). */
uint32_t jsl_runner__jobs_demand(const struct jsl_runner__jobs *jobs,
				 const struct jsl_runner__profile *p,
				 const struct jsl_runner_job *last);

/** Begin an attempt: borrow @jvm for the job, and make @arg its owner. */
void jsl_runner__job_acquire(struct jsl_runner_job *job, struct jsl_runner__pooled *jvm,
			     const struct jsl_runner__vm_ops *ops, void *arg);

/** End the attempt of a job whose compiler has responded. */
void jsl_runner__job_release(struct jsl_runner_job *job);

/**
 * End the attempt from the owner's on_exit. @rc is 0 if the job has its result, 1 if the
 * JVM was lost and the job should try again, or a negative error.
 */
void jsl_runner__job_vm_ended(struct jsl_runner_job *job, int rc);

/** List the layers of isolation that the job's box has. Returns their number. */
size_t jsl_runner__job_layers(const struct jsl_runner_job *job,
			      const char *ret_layers[JSL_RUNNER__LAYERS_MAX]);

/* ---- the life cycle ---- */

/** Make the job active. It fails if it needs something that is not allowed. */
void jsl_runner__job_admit(struct jsl_runner_job *job);

/** The job keeps its JVM indefinitely: it leaves the lists and is never tried again. */
void jsl_runner__job_unschedule(struct jsl_runner_job *job);

/** The job has its result, which its grader may change. With @err it has no message. */
void jsl_runner__job_conclude(struct jsl_runner_job *job, int err);

/** Drop the job's JVM and grader, upload its files, and queue it for delivery. */
void jsl_runner__job_finish(struct jsl_runner_job *job, enum jsl_status status);

/** Finish the job with @text as its message. */
void jsl_runner__job_fail(struct jsl_runner_job *job, enum jsl_status status,
			  const char *text);

/** Let the job pass its collected files to @sink at its end. Returns 0 or -ENOMEM. */
int jsl_runner__job_upload_to(struct jsl_runner_job *job,
			      const struct jsl_runner__sink *sink, uint64_t owner);

/** Release its stored files, bundle and volume. A finished job then needs no runner. */
void jsl_runner__job_drop_files(struct jsl_runner_job *job);

/** Free the job in any state, without a callback. */
void jsl_runner__job_cancel(struct jsl_runner_job *job);

/** The same for a job without a slot. It does not wake the scheduler. */
void jsl_runner__job_free(struct jsl_runner_job *job);

#endif
