/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BOX_H
#define JSL_BOX_H

/*
 * The parts of jsl-box: its options, and the steps before, beside and after java. A step
 * before java that fails ends the process through box_die().
 */

#include <dirent.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "box_proto.h"

enum { BOX_WATCH_MS = 50 }; /* interval of the memory checks during a job */

struct box_opts {
	bool sandbox; /* false: isolation "none" */
	bool own_dir; /* without a sandbox: new directories below /tmp */
	bool native;  /* programs may execute their own files */
	bool sockets; /* the loopback is up, and the filter allows TCP and UDP */
	bool server;  /* with sockets: SO_LINGER is ignored (W13); SCHED_BATCH */
	/*
	 * The filter allows more, and java gets the job's variables. Options of the JVM
	 * can run submitted code before the job arrives, so the limits apply from the
	 * start.
	 */
	bool application;
	bool twin;	  /* java may start a twin, to hibernate */
	const char *dir;  /* the working directory; NULL: the usual one */
	const char *view; /* java gets a writable view of this tree; NULL: none */
	const char *pin;  /* see box_pin(); NULL: no such directory */
	bool sealed;	  /* the view only provides the place of the volume */
	bool syncs;	  /* the filter passes fsync and its relatives to jsl-box */
	/* Its place: absolute in a sandbox, and otherwise relative. NULL: it has none. */
	const char *volume;
	const char *volume_source; /* only without a sandbox: its directory */
	uint64_t reserve_bytes;	   /* of the volume's disk */
	uint64_t disk_bytes;	   /* of /tmp */
	uint64_t inodes;
	uint64_t processes; /* includes the threads of the JVM itself */
	uint64_t files;	    /* only for an application, or a server with streams */
	uint64_t data_bytes;
	uint64_t rss_bytes; /* of all processes together */
	long cores;
	const char *listen[JSL_BOX_LISTENERS_MAX]; /* "ADDRESS:PORT" */
	size_t n_listen;
	char **command; /* NULL-terminated, [0] is java */
};

/** Send @m to the runner. */
void box_send(const struct jsl_box_message *m);

/**
 * Receive a message of the runner without waiting. *@ret_fd is its descriptor (given),
 * or -1. Returns as recv() does.
 */
ssize_t box_receive(struct jsl_box_message *ret_m, int *ret_fd);

/** Report that @layer failed, and exit. */
void box_die(const char *layer, int err) __attribute__((noreturn));

/**
 * Set up what java inherits: its directories, limits, and no privileges. Returns a
 * descriptor that can write to the directory of the classes, or -1 in the mode "none".
 */
int box_set_up(const struct box_opts *o);

/**
 * In a sandbox: cover the read-only mount o->view with a writable view of it. /tmp must
 * be empty, and mounted with @flags. This needs CAP_SYS_ADMIN and CAP_DAC_OVERRIDE.
 */
void box_mount_view(const struct box_opts *o, unsigned long flags);

/**
 * Let @dir keep showing the files that it has now, even if they are replaced outside the
 * sandbox. If that fails, @dir stays as it is. This needs CAP_SYS_ADMIN.
 */
void box_pin(const char *dir);

/** Mount files with o->rss_bytes at JSL_BOX_CGROUP. This needs CAP_SYS_ADMIN. */
void box_show_memory_limit(const struct box_opts *o);

/** True if the next two functions apply to this box. They need CAP_CHECKPOINT_RESTORE. */
bool box_chooses_ids(const struct box_opts *o);
/** Choose the ID of the next process, and then those of its threads and children. */
void box_choose_process_id(void);
void box_choose_thread_ids(void);

/** Without a sandbox: copy o->view into the working directory. */
void box_copy_view(const struct box_opts *o);

/** Set up the network namespace of a sandbox, and give its listeners to the runner. This
 * needs CAP_NET_ADMIN. */
void box_set_up_network(const struct box_opts *o);

/** Let the agent of a server connect from private addresses. It needs CAP_NET_ADMIN. */
void box_add_client_routes(void);

/** Deliver TCP connections to @port at any address to the sandbox's own listener. */
void box_route_port(uint16_t port);

/** Count all sockets of the namespace, also closed ones. Returns false with errno. */
bool box_count_sockets(uint64_t *ret_n);

/** The environment of java, which ends with NULL. It lives as long as the process. */
char *const *box_environment(const struct box_opts *o);

/** Give @java (0: this process) its final limits, which it cannot raise. */
void box_fix_limits(const struct box_opts *o, pid_t java,
		    const struct jsl_box_room *room);

/** Write a file into @dir for each CLASS field in the file @from. Returns 0 or -errno. */
int box_write_classes(int from, int dir);

/**
 * Start java. In a sandbox it runs behind the filter, and *@ret_listener receives its
 * denied calls; otherwise it is -1. @ranges (borrowed) becomes JSL_BOX_RANGES_FD, unless
 * it is -1.
 */
pid_t box_start(const struct box_opts *o, int ranges, int *ret_listener);

/**
 * Load the filter for this process and its children: calls outside the table are denied.
 * o->sockets, o->application and o->volume each add a table. Returns 0 with a descriptor
 * that receives the denied calls, or -errno.
 */
int box_filter_load(const struct box_opts *o, int *ret_listener);

/** A system call that waits for the decision of jsl-box. */
struct box_call {
	int listener;
	uint64_t id;
	pid_t thread;
	int nr;
	int args[3];   /* the first three, which the caller can no longer change */
	uint64_t path; /* of openat: its address in the caller */
};

/** Take the call that waits. Returns false if its caller has ended. */
bool box_filter_take(int listener, struct box_call *ret_call);

/** Let @call fail with the errno @err. */
void box_filter_fail(const struct box_call *call, int err);

/** Let the kernel execute @call. */
void box_filter_continue(const struct box_call *call);

/** Let @call return a copy of @fd (borrowed). @flags is O_CLOEXEC or 0. */
void box_filter_return_fd(const struct box_call *call, int fd, int flags);

/** Write the name of a system call, or its number if it has none. */
void box_filter_name(int nr, char *name, size_t size);

struct box_denial_set {
	struct {
		int nr;
		char command[JSL_BOX_NAME_SIZE];
	} of[JSL_BOX_DENIED_MAX];
	size_t n;
};

/** The denied system calls of a job. It starts as all zeros. */
struct box_denials {
	struct box_denial_set calls, commands; /* that have been reported */
	char last[JSL_BOX_NAME_SIZE];	       /* "": none */
};

/** Tell the runner about @call if it is new. Returns the errno for the caller. */
int box_denials_report(struct box_denials *d, const struct box_opts *o,
		       const struct box_call *call, bool in_job);

/**
 * Add up the memory and the CPU time of all processes but this one; without a sandbox,
 * of @java alone. Returns false, with errno, if the processes cannot be seen.
 */
bool box_measure(const struct box_opts *o, pid_t java, struct jsl_box_usage *ret_usage);

struct box_process {
	pid_t pid;
	bool is_java;
	bool borrows_memory; /* from java, where that memory is counted */
};

/** Adds one process to @sum. A process that has ended meanwhile counts as nothing. */
typedef void (*box_add_fn)(const struct box_process *p, void *sum);

/** Call @add for the processes of box_measure(). Returns as that function does. */
bool box_add_all(const struct box_opts *o, pid_t java, box_add_fn add, void *sum);

/** Read the start of a file of the process @pid. The text is empty after an error. */
void box_read_proc(pid_t pid, const char *file, char *text, size_t size);

/** Returns the next process or thread in @dir other than jsl-box, or 0 at its end. */
pid_t box_next_id(DIR *dir);

/** Count the lines of a file in /proc that contain @word, but no more than @max. */
uint32_t box_count_lines(const char *path, const char *word, uint32_t max);

/** Add up the pages that these processes share with no other box. */
uint64_t box_private_bytes(const struct box_opts *o, pid_t java);

/** The state of @thread as in proc(5), such as 'R' for runnable; 'X' if it is gone. */
char box_thread_state(pid_t thread);

/** True if both processes have one address space. A failure also sets errno. */
bool box_shares_memory(pid_t a, pid_t b);

/** The living processes of a sandbox beside java and jsl-box. */
struct box_census {
	pid_t twin; /* a child of jsl-box with one thread and java's memory; 0: none */
	bool twin_runs;
	bool has_others;
};

/** Returns false, with an empty census, if the processes cannot be seen. */
bool box_take_census(const struct box_opts *o, pid_t java, struct box_census *ret_census);

/** Tell the runner that an application has reached @limit, unless it knows already. */
void box_report_limit(enum jsl_box_limit limit);

/** Report the limits of /tmp if it has become full since the last check. */
void box_check_disk(void);

/** Report the limits that an application with @threads has reached at this moment. */
void box_check_limits(const struct box_opts *o, pid_t java, uint64_t threads);

/** If @call may wait for a file lock, decide it and return true. */
bool box_locks_serve(const struct box_call *call);

/** True if the sandbox has more than JSL_BOX_LOCKS_MAX locks. This takes milliseconds. */
bool box_has_too_many_locks(void);

/** If @call syncs a file, let it continue and return true. @gauges may be NULL. */
bool box_syncs_serve(const struct box_call *call, struct jsl_box_gauges *gauges);

/** The inotify instances of an application. */
struct box_watchers {
	int open;	  /* an epoll set of those that the application still holds */
	uint32_t granted; /* by the runner */
	bool is_asking;	  /* for @call; take no other call meanwhile */
	struct box_call call;
	uint64_t next_request_us;
};

/** Set the kernel's limit for watches. This needs CAP_SYS_RESOURCE. */
void box_limit_watches(void);
void box_watchers_init(struct box_watchers *w);

/** If @call creates an inotify instance, take it over and return true. */
bool box_watchers_serve(struct box_watchers *w, const struct box_call *call,
			uint64_t now_us);

/** The runner has responded to JSL_BOX_WANTS_WATCHER. */
void box_watchers_resume(struct box_watchers *w, bool granted);

/**
 * Put the JIT compilers ahead of the other threads. The box needs a CPU weight of its
 * own, or else it would also lose CPU time to other processes.
 */
void box_favor_jit(const struct box_opts *o);

/** One measurement of the CPU time of a box. */
struct box_look {
	uint64_t now_us;
	uint64_t cpu_us; /* of all processes that the box has had, and of jsl-box */
	uint64_t living_cpu_us; /* as box_measure() reports it */
};

enum { BOX_SAMPLE_MS = 25, BOX_BUSY_THREADS = 16 };

struct box_busy_thread {
	pid_t id;	  /* 0: none */
	uint64_t seen_us; /* when it was last runnable */
};

/** The need of a start for processors. */
struct box_demand {
	struct jsl_box_gauges *gauges; /* NULL: the box is not starting */
	pid_t java;
	uint64_t cores;
	DIR *processes, *threads; /* where the search continues; either may be NULL */
	struct box_busy_thread busy[BOX_BUSY_THREADS];
	uint64_t sampled_us, cpu_base_us, runnable_us;
	uint64_t wanted_us; /* the CPU time that an idle machine would have given it */
};

void box_demand_init(struct box_demand *d, const struct box_opts *o, pid_t java,
		     struct jsl_box_gauges *gauges, const struct box_look *look);

/** Take a sample if one is due. This clears d->gauges when the start is over. */
void box_demand_sample(struct box_demand *d, uint64_t now_us);

/** Compare the samples with the CPU time that the box has received. */
void box_demand_compare(struct box_demand *d, const struct box_look *look);

/** Map the runner's file @fd (taken). */
struct jsl_box_gauges *box_map_gauges(int fd);

struct box_instance {
	struct jsl_box_gauges *gauges; /* NULL: the box is no instance */
	uint64_t cpu_limit_us;
	uint64_t ends;	      /* the gauge at the last look */
	struct box_look mark; /* the CPU time counts from here */
	bool has_woken;	      /* since the last look */
	bool is_paused;	      /* a thaw takes effect only when the pause ends */
	int frozen_look_ms;   /* the pause before the next look; 0: not frozen */
	uint64_t frozen_cpu_us, seen_cpu_us; /* at the freeze, and at the last look */
};

/** Move @java into the control group of @procs (taken). */
void box_join_group(int procs, pid_t java);

/** Make the box an instance. @gauges is the descriptor of SERVE (taken). */
void box_instance_init(struct box_instance *in, int gauges, uint32_t cpu_ms);
void box_instance_freeze(struct box_instance *in, const struct box_opts *o, pid_t java);
void box_instance_thaw(struct box_instance *in, const struct box_opts *o, pid_t java);
void box_instance_gauge_memory(struct box_instance *in, const struct box_opts *o,
			       pid_t java);
void box_instance_gauge_cpu(struct box_instance *in, const struct box_look *look);

/** Update the gauges. Returns the limit that the instance has reached, if any. */
enum jsl_box_hit box_instance_look(struct box_instance *in, const struct box_opts *o,
				   pid_t java, const struct box_look *look);

/** The pipe to the twin, and the progress of its work. */
struct box_drop {
	int reader, writer; /* -1: none */
	int err;	    /* the errno for which a twin cannot be recognized, or 0 */
	int ranges;	    /* the file of DROP; -1: nothing is left to send */
	off_t sent_bytes;
	uint64_t kept_bytes; /* the private pages that no drop frees */
};

void box_drop_init(struct box_drop *d, const struct box_opts *o);

/** Call this while the twin is stopped. @ranges is taken. Returns false on failure. */
bool box_drop_begin(struct box_drop *d, pid_t java, int ranges);

/** Send further ranges if the pipe accepts them. Returns false on failure. */
bool box_drop_send(struct box_drop *d);

/** True if all ranges were sent, and their memory is free. */
bool box_drop_is_complete(const struct box_drop *d, pid_t java);

enum box_phase {
	BOX_AWAKE,
	BOX_STOPPING,
	BOX_REFUSED,   /* it cannot hibernate, and is frozen as in W7 */
	BOX_SUSPENDED, /* before or after the drop */
	BOX_DROPPING,
	BOX_RESUMING /* until the next box_sleep_step() */
};

/** The hibernation of an instance. */
struct box_sleep {
	const struct box_opts *opts;
	struct box_instance *instance;
	pid_t java;
	pid_t twin; /* 0: none is known, or it has exited */
	enum box_phase phase;
	bool java_is_stopped; /* all of its threads */
	bool must_stay_stopped;
	enum jsl_box_hit hit; /* for which the caller must kill java */
	uint64_t deadline_us; /* of STOPPING or DROPPING */
	uint64_t cpu_base_us; /* at the first look of a drop; 0: before that look */
	uint64_t cpu_allowed_us;
	struct box_drop drop;
};

/* The runner's messages. Call box_sleep_step() after each of them. @ranges is taken. */
void box_sleep_suspend(struct box_sleep *s, uint64_t now_us);
void box_sleep_drop(struct box_sleep *s, int ranges, uint64_t now_us);
void box_sleep_resume(struct box_sleep *s);

/** waitpid() has reported that @child has stopped, continued or ended. */
void box_sleep_notice(struct box_sleep *s, pid_t child, int status);

/** This replaces box_instance_look() during a drop. */
enum jsl_box_hit box_sleep_look(struct box_sleep *s, const struct box_look *look);

/** Continue after all reports of waitpid(). */
void box_sleep_step(struct box_sleep *s, uint64_t now_us);

enum { BOX_PAUSES_MAX = 32 };

/** The pauses of an instance. It starts as all zeros. */
struct box_pause {
	uint32_t serial;  /* of the last PAUSE */
	int look_ms;	  /* between two looks at the threads; 0: no response is due */
	uint64_t look_us; /* the time of the next look */
	uint64_t n;	  /* pauses that have ended */
	struct {
		uint64_t from_us, to_us; /* CLOCK_MONOTONIC */
	} recent[BOX_PAUSES_MAX];
};

/* The runner's messages. @classes is the result of box_set_up(). */
void box_pause_begin(struct box_pause *p, const struct box_sleep *s, uint32_t serial);
void box_pause_end(struct box_pause *p, const struct box_sleep *s, int classes);

/** Stop the processes, and respond when that is done. Repeat this after p->look_ms. */
void box_pause_step(struct box_pause *p, const struct box_sleep *s, uint64_t now_us);

/** Create the missing directories above @path, in a tree that has no links. */
void box_make_parents(const char *path);

/** In a sandbox: move the volume to its place, after /tmp and the view are mounted. */
void box_mount_volume(const struct box_opts *o);

/** Without a sandbox: link the volume into the empty working directory. */
void box_link_volume(const struct box_opts *o);

/** The checks of a volume. */
struct box_volume {
	int fd;		  /* -1: the box has no volume */
	uint64_t scan_us; /* the time of the next search for deleted files */
	bool is_low;	  /* the free space is below the reserve; since then: */
	uint64_t most_free_bytes, taken_bytes;
	uint64_t written_bytes; /* by all processes, at the last check */
};

/** Call this after box_set_up(), and before java starts. */
void box_volume_init(struct box_volume *v, const struct box_opts *o);

/** True if the box keeps writing although the free space is below the reserve. */
bool box_volume_takes_reserve(struct box_volume *v, const struct box_opts *o, pid_t java);

/** Update the gauge of the deleted files, if that is due. The box must be an instance. */
void box_volume_gauge(struct box_volume *v, const struct box_sleep *sleep,
		      uint64_t now_us);

/** Tell the keeper which process it has to wait for. */
void box_greet_keeper(void);

/** Be the keeper of a volume. Returns the exit status. */
int box_keep(void);

/**
 * Open the files that the file @names lists, below the working directory. No process of
 * the program may be left. Sets m->found, and returns the number of @ret_fds (given).
 */
size_t box_collect(const struct box_opts *o, int names, struct jsl_box_message *m,
		   int ret_fds[JSL_BOX_COLLECT_MAX]);

/** Copy the file @path to standard output. Returns the exit status. */
int box_feed(const char *path);

/**
 * Copy standard input to the new file @path, and leave @reserve_bytes of its disk free.
 * Returns the exit status.
 */
int box_spool(const char *path, const char *reserve_bytes);

/** True if the file system of @fd has this many free @bytes, or does not tell. */
bool box_has_room(int fd, uint64_t bytes);

/** See hold.c. @limits is "RESERVE-BYTES,MAX-BYTES". Returns the exit status. */
int box_hold(const char *dir, const char *limits);

#define BOX_CAPTURE_PARTS 65 /* the main file, and a segment for each dumping thread */

/** The heap dump or profile of an instance; see capture.c. */
struct box_capture {
	int classes; /* borrowed */
	uint32_t id; /* 0: there is none, and the members below are not valid */
	int holder;  /* a socket to `jsl-box hold` */
	char pipe[JSL_BOX_NAME_SIZE];
};

/** Show @request to the agent. Only a new request has a @holder (taken). */
void box_capture_publish(struct box_capture *c, const struct jsl_box_capture *request,
			 int holder);

/** Remove the files of the capture, if there is one. */
void box_capture_end(struct box_capture *c);

/** Returns false unless @call is openat, which gets its response here. */
bool box_capture_serve(const struct box_capture *c, const struct box_call *call);

/** Remove the unpacked archives in @path that have no lock. Returns the exit status. */
int box_sweep(const char *path);

/** Print the fingerprint of two directory trees. Returns the exit status. */
int box_fingerprint(const char *first, const char *second);

#define BOX_DEPTH_MAX 100 /* of an unpacked tree; above that of ZipTree.java */

/** Returns NULL if @name in @parent is no directory. It follows no link. */
DIR *box_open_dir(int parent, const char *name);

/** Kill all processes that java left behind. The caller reaps them. */
void box_kill_rest(const struct box_opts *o);

/** Remove the directory of box_opts.own_dir, if there is one. */
void box_remove_dir(void);

#endif
