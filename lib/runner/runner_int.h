/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_INT_H
#define JSL_RUNNER_INT_H

/*
 * What the parts of the runner share. Calls go in one direction: runner and instance ->
 * job -> vm. Reports go back through the jsl_runner__job_… and jsl_runner__vm_… functions
 * below, which only record an event and wake the schedule. Only the work event
 * (schedule.c) decides what happens, and it calls the application last. So no object is
 * freed while a function still uses it. An instance has an event of its own for its
 * callbacks.
 */

#include <event2/event.h>
#include <event2/event_struct.h>
#include <sys/types.h>

#include <jsl/instance.h>
#include <jsl/runner.h>

#include "base/clock.h"
#include "base/list.h"
#include "base/sized.h"
#include "runner/cds/archives.h"
#include "runner/files/bundle.h"
#include "runner/files/collect.h"
#include "runner/files/feed.h"
#include "runner/files/files.h"
#include "runner/files/stage.h"
#include "runner/files/tempdir.h"
#include "runner/files/upload.h"
#include "runner/grading/checker.h"
#include "runner/grading/comparator.h"
#include "runner/host/classpath.h"
#include "runner/host/jdk.h"
#include "runner/job/classes.h"
#include "runner/job/junit.h"
#include "runner/job/live.h"
#include "runner/jvm/command.h"
#include "runner/jvm/vm_frame.h"
#include "runner/network/relay.h"
#include "runner/network/sockets.h"
#include "runner/result/mask.h"
#include "runner/result/result.h"
#include "runner/result/tests.h"
#include "runner/sandbox/cgroup.h"
#include "runner/sandbox/child.h"

#define JSL_RUNNER__NO_TIMEOUT UINT32_MAX
/* Time for a JVM to become ready: if a job waits for it, and if none does. */
#define JSL_RUNNER__START_MS   30000
#define JSL_RUNNER__WARM_UP_MS 300000
/* Time for jsl-box to end a JVM; then for a killed process to end. */
#define JSL_RUNNER__GRACE_MS 2000
#define JSL_RUNNER__REAP_MS  10000
/* A disk that is silent for so long counts as broken. */
#define JSL_RUNNER__SILENCE_MS 60000

#define JSL_RUNNER__COMPILER_JOBS     2000 /* then a new compiler replaces it */
#define JSL_RUNNER__COMPILERS_MAX     4
#define JSL_RUNNER__JAR_COMPILERS_MAX 4	     /* with the jars of jobs, that stay warm */
#define JSL_RUNNER__JAR_COMPILER_MS   600000 /* such a one waits for its next job */
#define JSL_RUNNER__POOL_MAX	      4
#define JSL_RUNNER__COMPILER_MB_MIN   64 /* the smallest heap with which it starts */
#define JSL_RUNNER__RUN_MB_MIN	      16
#define JSL_RUNNER__TRIES_MAX	      2 /* of a job whose JVM was lost */
#define JSL_RUNNER__STARTS_MAX	      3 /* failed in a row, for one job or of one kind */
#define JSL_RUNNER__BACKOFF_MS	      250 /* after a failed start; doubles each time */
#define JSL_RUNNER__BACKOFF_MAX_MS    10000
#define JSL_RUNNER__SETUP_TEXT_MAX    4096
#define JSL_RUNNER__LAYERS_MAX	      20
#define JSL_RUNNER__FILTER_LAYER      "system-call-filter"
#define JSL_RUNNER__NO_BWRAP	      "bubblewrap is not installed"

struct evbuffer;
struct jsl_runner__vm;

/** The command `jsl-box MODE PATH [OPTION]`. */
struct jsl_runner__helper {
	const char *mode, *path, *option;
};

/** Reads a descriptor into a buffer until its end. */
struct jsl_runner__stream {
	struct jsl_runner__vm *vm;
	int fd; /* -1: closed */
	struct event ev;
	struct evbuffer *buf;
	struct jsl_runner__mask_cursor cursor;
};

enum jsl_runner__vm_state {
	JSL_VM_STARTING,
	JSL_VM_READY,
	JSL_VM_BUSY,
	JSL_VM_STOPPING, /* was asked to end; has no job, or the result is settled */
	JSL_VM_ENDED	 /* all streams are closed; only bwrap has not ended yet */
};

/** The state of a run JVM that is an instance; see vm_serve.c. */
struct jsl_runner__service {
	struct jsl_box_gauges *gauges; /* mapped; NULL: the JVM is no instance */
	bool idle;		       /* it has had no call for a while */
	bool freezes;		       /* while it is idle */
	uint64_t owner, share;
	double part;			 /* of its owner's share */
	uint32_t weight;		 /* as its control group has it */
	struct jsl_runner__cgroup group; /* in r->cpu_groups */
};

/** The destinations of a JVM; see vm_network.c. */
struct jsl_runner__outbound {
	struct jsl_runner__route *routes; /* NULL: it has none */
	size_t n_routes;
	struct jsl_runner__relay *relay; /* NULL: the listeners have not come yet */
};

/** A JVM in a box. */
struct jsl_runner__vm {
	struct jsl_list link; /* in r->vms */
	struct jsl_runner *r;
	struct jsl_runner__profile profile;
	enum jsl_runner__vm_state state;
	bool background;   /* at a low priority */
	bool start_failed; /* start_failed() has dealt with it */
	bool was_ready;	   /* it was ready at least once */
	bool outdated;	   /* its JDK was replaced after its start */
	bool rehearsed;	   /* it has loaded what most programs need, or is loading it */
	bool archived;	   /* it maps a class archive */
	bool frames_bad;   /* it sent a malformed frame; later frames are ignored */
	struct jsl_runner_job *job; /* the job that it works for; borrowed; NULL: none */
	uint32_t served;
	struct jsl_runner__child child;
	struct jsl_runner__cgroup group;
	pid_t box_pid;	       /* jsl-box, leader of its session; 0: not known yet */
	struct event ended_ev; /* the pidfd */
	int control;
	struct event control_ev;
	int classes_fd;	  /* see JSL_BOX_FD_CLASSES; -1: it has a job, or compiles */
	int stdin_fd;	  /* a pipe, which programs can open by its name in /proc */
	int stdin_reader; /* its other end: while it is open, writing raises no SIGPIPE */
	struct event stdin_ev;
	struct evbuffer *to_vm;
	struct jsl_runner__feed *input; /* refills to_vm; NULL: all is there */
	bool close_stdin;		/* as soon as it has everything */
	bool stdout_held;		/* see jsl_runner__vm_hold_stdout() */
	struct jsl_runner__stream frames, out, err, setup;
	struct event timer;
	uint64_t started_us, busy_us;	/* CLOCK_BOOTTIME */
	struct jsl_runner__facts facts; /* how it ended */
	struct jsl_runner__service service;
	struct jsl_runner__outbound outbound;
};

enum jsl_runner__job_state {
	JSL_JOB_WAITING,   /* for a slot */
	JSL_JOB_GATHERING, /* its stored files and its bundle */
	JSL_JOB_TO_COMPILE,
	JSL_JOB_COMPILING,
	JSL_JOB_TO_RUN,
	JSL_JOB_RUNNING,
	JSL_JOB_COMPARING, /* its JVM has ended; the verdict about its output is due */
	JSL_JOB_STORING,   /* its collected files; it has its status */
	JSL_JOB_DONE
};

struct jsl_runner_job {
	struct jsl_list link; /* in r->waiting, r->active, r->serving or r->finished */
	struct jsl_runner *r;
	struct jsl_instance *instance; /* its owner; NULL: a usual job, in a slot */
	enum jsl_runner__job_state state;
	struct jsl_limits limits;	   /* of this job */
	uint32_t stack_mb;		   /* of each thread */
	const struct jsl_runner__jdk *jdk; /* NULL: the default JDK */
	jsl_runner_done_fn done;
	void *arg;
	struct jsl_runner__vm *vm; /* the JVM that works for this job; borrowed */
	uint32_t tries;		   /* JVMs lost while they ran this job */
	uint32_t failed_starts;	   /* starts of JVMs that this job waited for */
	bool missed;		   /* no JVM was ready for it */
	struct evbuffer *sources;  /* fields of the compile frame */
	struct evbuffer *classes;  /* the CLASS fields of the compiler */
	struct evbuffer *program;  /* fields of the run frame */
	struct jsl_runner__classes_key key; /* of its classes */
	bool compile_only, compiled;
	bool has_sources; /* or support; without them it needs no compiler */
	bool takes_calls; /* it is a handler or a server */
	bool is_server, try_start;
	bool junit;
	struct jsl_runner__tests tests;
	struct jsl_runner__files files;
	struct jsl_runner__sockets sockets;
	uint64_t network_id; /* see jsl_runner__profile */
	bool has_input_file;
	struct jsl_runner__bundle *bundle; /* NULL: no archive and no jars */
	bool asked_bundle;		   /* to be unpacked or checked */
	bool opens;    /* it is the opener of its bundle, and has no slot */
	bool judges;   /* it is the checker of another job, and uses its slot */
	bool in_task;  /* it works in the task root */
	bool checks;   /* compile_only with an archive: a run JVM does that */
	bool follows;  /* it waits for another job that compiles the same sources */
	bool followed; /* such a compilation has ended; it waits for no other */
	size_t files_len;
	char *input; /* the contents of the files, then the standard input */
	size_t input_len;
	const char *input_path, *expected_path; /* borrowed; NULL: no such file */
	uint64_t input_size;
	struct jsl_runner__verdict verdict;
	struct jsl_runner__collection collection;
	struct jsl_runner__handover *handover; /* NULL: the application gets no files */
	struct jsl_runner__checker *checker;   /* NULL: none */
	enum jsl_runner__cuts cuts;
	struct jsl_runner__output output; /* of the last try */
	struct jsl_runner__mask *mask;	  /* NULL: it has no value to hide */
	struct jsl_runner__live live;
	uint64_t disk_failures_before; /* of the runner, when the job was made */
	bool blames_worker; /* although its status is that of a program; see fault.c */
	struct jsl_runner__result result;
};

/**
 * Whether the runner is fit: it can start the JVMs that usual jobs need, those of the
 * default JDK with the runner's own limits.
 *
 * After JSL_RUNNER__STARTS_MAX failed starts in a row of one kind the runner is unfit; if
 * bubblewrap is missing, at once. It is fit again when a JVM of each failed kind is
 * ready. JVMs that one job requests, with another JDK or lower limits, do not count.
 */
struct jsl_runner__fitness {
	void (*fn)(void *arg, bool fit, const char *why); /* NULL: no callback */
	void *arg;
	uint32_t failed[2]; /* failed starts in a row, of compilers and of run JVMs */
	bool unfit;	    /* as the callback was last told */
};

struct jsl_runner {
	struct event_base *base; /* borrowed */
	struct jsl_log log;
	uint32_t slots;
	struct jsl_limits limits;
	uint32_t stack_mb; /* the highest that a job may ask for */
	struct jsl_runner__host host;
	bool drop; /* change to uid and gid before a box is built */
	uid_t uid;
	gid_t gid;
	bool can_background;
	enum jsl_runner__pid_ns pid_ns; /* of boxes; see vm_spawn.c */
	bool loopback;			/* see jsl_runner_opts */
	uint64_t last_network_id;
	bool warm;
	struct event work;	/* the schedule */
	struct event retry;	/* a failed start may be repeated */
	uint32_t backoff_ms;	/* 0: the last start succeeded */
	uint64_t not_before_us; /* no start in the background before this time */
	bool lost;		/* a JVM was killed from outside during a job */
	struct jsl_list vms, waiting, active, finished;
	uint32_t n_active;     /* jobs that have a slot */
	struct jsl_list feeds; /* whose processes have not been collected */
	struct jsl_list instances;
	struct jsl_list serving; /* the jobs of instances that have started */
	struct jsl_runner__classes classes;
	struct jsl_runner__archives archives;
	struct jsl_runner__source source;
	struct jsl_runner__sink sink;
	struct jsl_runner__bundles bundles;
	struct jsl_runner__shelf shelf;
	struct jsl_runner__network network;
	struct jsl_runner__cgroups groups;
	struct jsl_runner__cgroups cpu_groups; /* see jsl_runner__cgroups_claim_cpu() */
	bool cpu_claimed;
	struct event reweigh; /* the instances that are awake have changed */
	const char *layers[JSL_RUNNER__LAYERS_MAX]; /* the names of the layers that boxes
						       have */
	size_t n_layers;
	bool *gone; /* set if the runner is freed in a callback */
	struct jsl_runner_stats stats;
	struct jsl_runner__fitness fitness;
	char failure[384];	   /* of the last failed start */
	const char *apparmor_root; /* see apparmor.h; NULL: "" */
	bool sandbox_failed;	   /* the failure is one of a sandbox layer */
};

/** Something has changed: run the schedule. */
static inline void jsl_runner__kick(struct jsl_runner *r)
{
	event_active(&r->work, EV_TIMEOUT, 0);
}

static inline struct timeval jsl_runner__timeval(uint32_t ms)
{
	return (struct timeval){.tv_sec = ms / 1000, .tv_usec = ms % 1000 * 1000};
}

static inline bool jsl_runner__names_handler(const struct jsl_spec *spec)
{
	return spec->handler != NULL && spec->handler[0] != '\0';
}

static inline bool jsl_runner__takes_calls(const struct jsl_spec *spec)
{
	return jsl_runner__names_handler(spec) || spec->server != 0;
}

/** True if the runner compares the output itself. Otherwise a checker has the file. */
static inline bool jsl_runner__compares(const struct jsl_spec *spec)
{
	return spec->expected_file != NULL && spec->n_checker == 0;
}

/* vm.c */
int jsl_runner__vm_new(struct jsl_runner *r, const struct jsl_runner__profile *profile,
		       bool background);
/** Kill the JVM, and do not wait for its end. */
void jsl_runner__vm_kill(struct jsl_runner__vm *vm);
/** Kill and free the JVM. Waits for its end, which takes milliseconds. */
void jsl_runner__vm_free(struct jsl_runner__vm *vm);
/** Ask the JVM to end. jsl-box reports, then jsl_runner__job_vm_ended() is called. */
void jsl_runner__vm_stop(struct jsl_runner__vm *vm, enum jsl_runner__stop why);
/** Keep a copy of @classes for the job of a run JVM. Returns 0 or -errno. */
int jsl_runner__vm_give_classes(struct jsl_runner__vm *vm, struct evbuffer *classes);
/** Make the JVM busy with @job (NULL for an archiver), and stop it after @wall_ms. */
void jsl_runner__vm_occupy(struct jsl_runner__vm *vm, struct jsl_runner_job *job,
			   uint32_t wall_ms);
/**
 * Give the JVM a job: start the clock and send the content of to_vm. A run JVM gets it
 * when jsl-box has written the classes.
 */
void jsl_runner__vm_go(struct jsl_runner__vm *vm, struct jsl_runner_job *job);
/** Let an idle JVM load the classes that most programs need. It becomes ready again. */
void jsl_runner__vm_rehearse(struct jsl_runner__vm *vm);
/** End a JVM that has started and has no job. */
void jsl_runner__vm_dismiss(struct jsl_runner__vm *vm);
/** The compiler has answered and waits for its next job. */
void jsl_runner__vm_rest(struct jsl_runner__vm *vm);
void jsl_runner__vm_boost(struct jsl_runner__vm *vm);
/** Send a message to jsl-box. */
void jsl_runner__vm_tell(struct jsl_runner__vm *vm, uint32_t type, uint32_t cpu_ms);
/**
 * The same, with @n_fds descriptors (borrowed). Returns 0, also if jsl-box has ended, or
 * -errno.
 */
int jsl_runner__vm_send(struct jsl_runner__vm *vm, const struct jsl_box_message *m,
			const int *fds, size_t n_fds);
/** Give the box the priority that suits the JVM's role. */
void jsl_runner__vm_set_priority(struct jsl_runner__vm *vm);
/** Write to_vm to the JVM. The rest follows when the pipe has room. */
void jsl_runner__vm_write(struct jsl_runner__vm *vm);
/** Let the file @path follow the content of to_vm. Returns 0 or -errno. */
int jsl_runner__vm_give_input(struct jsl_runner__vm *vm, const char *path, uint64_t size);
/** Stop reading its stdout, or go on. A box that has ended is always read. */
void jsl_runner__vm_hold_stdout(struct jsl_runner__vm *vm, bool held);
/** Count the bytes of its input that the JVM has not read. */
size_t jsl_runner__vm_unread(const struct jsl_runner__vm *vm);
/** Handle all frames that the JVM has written so far. Its job may end meanwhile. */
void jsl_runner__vm_catch_up(struct jsl_runner__vm *vm);
/** Add @text to the job's stderr, as if the program had written it. */
void jsl_runner__vm_add_error_output(struct jsl_runner__vm *vm, const char *text);

/* vm_network.c */
/** Copy the destinations from the profile of @vm. Returns 0 or -ENOMEM. */
int jsl_runner__outbound_init(struct jsl_runner__vm *vm);
/** Serve the @n @listeners. Returns 0, and they are taken and set to -1; or -errno. */
int jsl_runner__outbound_open(struct jsl_runner__vm *vm, int *listeners, size_t n);
/** Calling this again does nothing. */
void jsl_runner__outbound_deinit(struct jsl_runner__outbound *o);

/* vm_spawn.c */
/** Open the descriptors of @vm and start its process. Returns 0 or an error. */
int jsl_runner__vm_spawn(struct jsl_runner__vm *vm);

/* vm_serve.c */
/** As jsl_runner__vm_go(), for the job of an instance. Returns 0 or -errno. */
int jsl_runner__vm_serve(struct jsl_runner__vm *vm, struct jsl_runner_job *job,
			 const struct jsl_instance_opts *opts);
/** W7: an idle instance is frozen, unless its sockets forbid that. */
void jsl_runner__vm_set_idle(struct jsl_runner__vm *vm, bool idle);
void jsl_runner__service_deinit(struct jsl_runner__vm *vm);
void jsl_runner__reweigh(evutil_socket_t fd, short what, void *arg);

/* instance.c */
/** Let @vm run the handler. Returns 0 or -errno. */
int jsl_runner__instance_start(struct jsl_instance *i, struct jsl_runner__vm *vm);
/** Take a frame of its JVM. Returns false if the agent cannot have sent it. */
bool jsl_runner__instance_frame(struct jsl_instance *i, uint8_t type,
				struct jsl_runner__reader fields);
/** Its JVM sent a malformed frame: end it. */
void jsl_runner__instance_forged(struct jsl_instance *i);
/** Take @bytes from descriptor 1 or 2 of its JVM. */
void jsl_runner__instance_output(struct jsl_instance *i, enum jsl_instance_stream stream,
				 struct jsl_bytes bytes);
/** Add a line of the runner to its log. */
void jsl_runner__instance_note(struct jsl_instance *i, const char *text);
/** Set the result of its job. Returns 0; -ENOMEM; 1: its box was lost, try again. */
int jsl_runner__instance_vm_ended(struct jsl_instance *i, struct jsl_runner__vm *vm);
/** @r is about to be freed: kill its instances, without callbacks. */
void jsl_runner__instances_detach(struct jsl_runner *r);

/* job.c */
/** The time for the start of a handler that has asked for @asked_ms. */
uint32_t jsl_runner__start_ms(uint32_t asked_ms);
int jsl_runner__job_new(struct jsl_runner_job **ret_job, struct jsl_runner *r,
			const struct jsl_spec *spec);
/** The same for a @spec that needs no check and gets no bundle. @jdk may be NULL. */
int jsl_runner__job_make(struct jsl_runner_job **ret_job, struct jsl_runner *r,
			 const struct jsl_spec *spec, const struct jsl_runner__jdk *jdk);
/** Make the job active. It takes a slot, if it is of a kind that has one. */
void jsl_runner__job_admit(struct jsl_runner_job *job);
/** The job has its files, and goes on to a compiler or to a run JVM. */
void jsl_runner__job_gathered(struct jsl_runner_job *job);
void jsl_runner__job_free(struct jsl_runner_job *job);
/** Add a u32 to the frame that starts the program. Returns 0 or -ENOMEM. */
int jsl_runner__job_put_number(struct jsl_runner_job *job, uint8_t tag, uint32_t number);
/** Make the profile of the JVM of @kind that the job needs. */
void jsl_runner__job_profile(const struct jsl_runner_job *job, enum jsl_runner__kind kind,
			     struct jsl_runner__profile *ret_profile);
/**
 * If the sources were compiled before, use the classes in the cache. If another job is
 * about to put them there, set job->follows.
 */
void jsl_runner__job_recall(struct jsl_runner_job *job);
int jsl_runner__job_compile(struct jsl_runner_job *job, struct jsl_runner__vm *vm);
int jsl_runner__job_run(struct jsl_runner_job *job, struct jsl_runner__vm *vm);
/** The instance of @job has started, so the schedule needs the job no longer. */
void jsl_runner__job_serves(struct jsl_runner_job *job);
/** True if the job counts in n_active. */
bool jsl_runner__job_has_slot(const struct jsl_runner_job *job);
void jsl_runner__job_frame(struct jsl_runner_job *job, uint8_t type,
			   struct jsl_runner__reader fields);
void jsl_runner__job_vm_ended(struct jsl_runner_job *job, struct jsl_runner__vm *vm);
void jsl_runner__job_finish(struct jsl_runner_job *job, enum jsl_status status);
/** Finish the job with @text as its message. */
void jsl_runner__job_fail(struct jsl_runner_job *job, enum jsl_status status,
			  const char *text);

/* job_sockets.c */
/** Finish the job if it asks for sockets that the operator does not allow. */
void jsl_runner__job_check_sockets(struct jsl_runner_job *job);
/** List the layers of isolation that the job's box has. Returns their number. */
size_t jsl_runner__job_layers(const struct jsl_runner_job *job,
			      const char *ret_layers[JSL_RUNNER__LAYERS_MAX]);

/* gather.c */
/** Note the stored files, or the bundle, that the job needs. Return 0 or an error. */
int jsl_runner__gather_files(struct jsl_runner_job *job, const struct jsl_spec *spec);
int jsl_runner__gather_bundle(struct jsl_runner_job *job, const struct jsl_spec *spec);
/** Ask for them. The job goes on when all have come, and ends if one cannot be had. */
void jsl_runner__gather(struct jsl_runner_job *job);
/** Release them. Calling this again does nothing. */
void jsl_runner__gather_deinit(struct jsl_runner_job *job);

/* schedule.c */
void jsl_runner__work(evutil_socket_t fd, short what, void *arg);

/* start.c */
/**
 * Look whether @jdk or one of its jars was replaced by an upgrade. If so, JVMs of the old
 * version end as soon as they are idle, and its archive is not finished.
 */
void jsl_runner__refresh_jdk(struct jsl_runner *r, struct jsl_runner__jdk *jdk);
/** Start a JVM that no job waits for. Does nothing for a while after a failed start. */
void jsl_runner__start_background(struct jsl_runner *r,
				  const struct jsl_runner__profile *p);
/** Start a JVM that @job waits for. If this fails at once, the job ends. */
void jsl_runner__start_for(struct jsl_runner *r, struct jsl_runner_job *job,
			   const struct jsl_runner__profile *p);
/**
 * Start @helper outside a sandbox, with the rights of the runner. @in and @out are its
 * standard input and output (borrowed), or -1. Returns as jsl_runner__child_spawn().
 */
int jsl_runner__start_helper(const struct jsl_runner *r,
			     struct jsl_runner__child *ret_child,
			     const struct jsl_runner__helper *helper, int in, int out);
void jsl_runner__retry(evutil_socket_t fd, short what, void *arg);
/**
 * A JVM ended before it served a job. @layer of the sandbox failed because of @text; if
 * @layer is NULL, the reason is in the output of the set-up.
 */
void jsl_runner__start_failed(struct jsl_runner *r, struct jsl_runner__vm *vm,
			      const char *layer, const char *text);

/** The runner begins unfit if bubblewrap is missing. */
void jsl_runner__fit_init(struct jsl_runner *r, const struct jsl_runner_opts *opts);

/** A JVM of profile @p has started, or could not be started. */
void jsl_runner__fit_note(struct jsl_runner *r, const struct jsl_runner__profile *p,
			  bool started);

bool jsl_runner__fit_is(const struct jsl_runner *r);

/**
 * Call back if the fitness has changed. Returns false if the callback freed the runner.
 */
bool jsl_runner__fit_tell(struct jsl_runner *r);

/** While the runner is unfit: try to start one JVM of a failed kind. */
void jsl_runner__fit_try(struct jsl_runner *r);

#endif
