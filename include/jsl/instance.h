/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_INSTANCE_H
#define JSL_INSTANCE_H

/**
 * @file
 * An instance is a JVM in a sandbox that keeps one handler loaded and answers many HTTP
 * calls. The runner compiles the handler, starts it and enforces its limits:
 *
 *	new -> on_ready -> call, on_answer, ... -> on_draining -> on_end -> free
 *
 * An instance takes no slot of its runner. After a second without a call it is frozen, as
 * soon as its handler has returned, and the next call wakes it. Servers and instances
 * with jsl_spec.network are not frozen. Each call gets exactly one on_answer, before
 * on_end. on_health and on_degraded are called only while the instance takes calls.
 *
 * The body of a request or a response can be a stream (jsl/stream.h). A call with a
 * streamed response gets on_head first, and on_answer after both of its streams:
 *
 *	call -> on_detach (only for a server) -> on_head -> on_answer
 *
 * To cancel such a call, release the response's stream or fail the request's.
 *
 * An idle instance can hibernate: its JVM is stopped, and its memory moves into an
 * encrypted image on disk. on_end may come at any point of this sequence:
 *
 *	hibernate -> on_asleep -> wake -> on_awake
 *
 * An instance belongs to the thread of its runner. Callbacks come from the loop, never
 * from inside a call. They may call any function of the runner and its instances.
 */

#include <stdbool.h>

#include <jsl/api.h>
#include <jsl/blob.h>
#include <jsl/job.h>
#include <jsl/runner.h>

#ifdef __cplusplus
extern "C" {
#endif

#define JSL_INSTANCE_CONCURRENCY_MAX 256    /**< Most calls that run at once. */
#define JSL_INSTANCE_AHEAD_MAX	     32	    /**< Most calls that wait in an instance. */
#define JSL_INSTANCE_AHEAD_MS	     20	    /**< How long such a call waits, in ms. */
#define JSL_INSTANCE_START_MS_MAX    600000 /**< Most time for a start, in ms. */
#define JSL_INSTANCE_LINE_MAX	     8192   /**< Most bytes of a line of output. */

/** A start that has to wait for processors may take this many times its start_ms. */
#define JSL_INSTANCE_START_FACTOR 3

/** The reason that on_degraded gets if the heap or the metaspace is exhausted. */
#define JSL_INSTANCE_OUT_OF_MEMORY "it has run out of memory"

#define JSL_THREAD_DUMP_BYTES_MAX (1u << 20) /**< Most bytes of a thread dump. */
#define JSL_THREAD_DUMP_MS	  5000	     /**< The timeout of a thread dump, in ms. */

#define JSL_CAPTURE_SECONDS_MAX 300   /**< The longest profile. */
#define JSL_CAPTURE_STALL_MS	30000 /**< A stream that is not read for so long fails. */
#define JSL_CAPTURES_MAX	4 /**< Most captures of an owner, with their streams. */

#define JSL_CAPTURE_STACKS_BYTES_MAX (16u << 20) /**< Most bytes of collapsed stacks. */

#define JSL_CALL_BYTES_MAX	(64u << 20) /**< Most bytes of all parts of a call. */
#define JSL_CALL_REQUEST_ID_MAX 128	    /**< Most bytes of a request's id. */
#define JSL_ANSWER_BODY_MAX	(6u << 20)  /**< Most bytes of an answer's body. */
#define JSL_ANSWER_HEADERS_MAX	(64u << 10) /**< Most bytes of an answer's headers. */

#define JSL_INSTANCE_STREAMS	 2048  /**< The default of max_streams. */
#define JSL_INSTANCE_STREAMS_MAX 65536 /**< The highest max_streams. */

/** Stream an open text/event-stream, and a response beyond JSL_ANSWER_BODY_MAX. */
#define JSL_CALL_MAY_STREAM 1u
/** Also stream any response that is flushed before it is complete. */
#define JSL_CALL_FLUSH 2u
/**
 * The call is a checked WebSocket handshake, and has a stream. A server gets it with the
 * headers Upgrade and Connection, and may respond with 101.
 */
#define JSL_CALL_WEBSOCKET 4u

struct jsl_stream;

/** One HTTP request for a handler. All pointers are borrowed. */
struct jsl_call {
	const char *method; /**< Such as "GET". */
	const char *target; /**< "/PATH" or "/PATH?QUERY", as the client sent it. */
	/** Names and values in turn, each with a NUL at its end. */
	struct jsl_bytes headers;
	struct jsl_bytes body;	/**< The whole body. */
	const char *request_id; /**< Marks the output of this call; may be NULL. */
	/**
	 * Replaces body, or has the client's bytes after a 101; may be NULL. A known
	 * length is in the header Content-Length. The instance takes a reference until
	 * on_answer, and reads nothing unless the call starts.
	 */
	struct jsl_stream *stream;
	uint32_t flags; /**< JSL_CALL_MAY_STREAM and the others. They require on_head. */
	/**
	 * After on_head, the call fails if no byte moves in either direction for this
	 * long, in ms. Before that, wall_ms counts from the last progress of the
	 * request's stream. cpu_ms does not apply to the instance meanwhile. With 0,
	 * wall_ms, cpu_ms and JSL_ANSWER_BODY_MAX bound the whole call, and it is never
	 * detached.
	 */
	uint32_t stream_idle_ms;
};

/**
 * The outcome of a call. All pointers are borrowed. Later versions may add fields at the
 * end.
 */
struct jsl_call_result {
	/**
	 * JSL_STATUS_OK: the handler answered. JSL_STATUS_TIME_LIMIT: the call reached
	 * wall_ms or cpu_ms. Any other status names the reason of a failure.
	 */
	enum jsl_status status;
	/**
	 * False if the handler never saw the call, so that it can go to another instance.
	 * The status is then JSL_STATUS_CANCELLED.
	 */
	bool started;
	uint32_t code; /**< The HTTP status from 100 to 999; 0 after a failure. */
	/**
	 * Pairs as in struct jsl_call. The handler chose their bytes: check them before
	 * they go into an HTTP answer.
	 */
	struct jsl_bytes headers;
	struct jsl_bytes body; /**< At most JSL_ANSWER_BODY_MAX bytes. */
	const char *message;   /**< The cause of a failure in one line, or "". */
	const char *detail;    /**< The stack trace, or "". Only for the owner's eyes. */
	uint64_t run_us;       /**< Time from the start of the call to its end, in µs. */
	/** The body in on_head, and otherwise NULL. Take a reference to keep it. */
	struct jsl_stream *stream;
	/** The response was an event stream, and has failed because of max_streams. */
	bool exceeds_max_streams;
};

/** The sources of an instance's log. */
enum jsl_instance_stream {
	JSL_INSTANCE_STDOUT = 1, /**< The handler's standard output. */
	JSL_INSTANCE_STDERR,	 /**< The handler's standard error. */
	JSL_INSTANCE_NOTE /**< A remark of the runner, such as on dropped output. */
};

/** The outcome of jsl_instance_hibernate(). Later versions may add fields at the end. */
struct jsl_sleep_info {
	/** The size of the image. 0: the instance is only frozen, and keeps its memory.
	 */
	uint64_t image_bytes;
	uint64_t duration_us; /**< Time since jsl_instance_hibernate(), in µs. */
	const char *why; /**< Why there is no image, in one line (borrowed), or "". */
	/** There is no image, but a higher limit or a later attempt may succeed. */
	bool may_retry;
};

/** The files that jsl_instance_capture() can produce. */
enum jsl_capture_kind {
	JSL_CAPTURE_HEAP_DUMP = 1, /**< The reachable objects in the HPROF format. */
	JSL_CAPTURE_PROFILE,	   /**< A recording of Java Flight Recorder. */
	JSL_CAPTURE_STACKS /**< Its samples as lines like "root;caller;method 17". */
};

/** The outcome of jsl_instance_capture(). Later versions may add fields at the end. */
struct jsl_capture {
	/**
	 * 0; -EREMOTEIO: see message; -ETIMEDOUT; -ESHUTDOWN: the JVM has ended;
	 * -EHOSTDOWN: it hibernates; -EFBIG: the file is too large; or an error of the
	 * runner's disk.
	 */
	int err;
	const char *message; /**< The JVM's reason in one line (borrowed), or "". */
	/**
	 * The file, or NULL after an error. Borrowed: take a reference to keep it. It may
	 * outlive the instance. The function can forge its bytes, and nothing is masked.
	 */
	struct jsl_stream *stream;
	uint64_t bytes; /**< The length of the stream. */
};

/** The options of an instance. Start from JSL_INSTANCE_OPTS_INIT. */
struct jsl_instance_opts {
	size_t size; /**< Set by JSL_INSTANCE_OPTS_INIT. */
	/**
	 * The program, with jsl_spec.handler or jsl_spec.server set (copied). Its wall_ms
	 * bounds each call. Its cpu_ms bounds the CPU time between two ends of calls. Its
	 * input, input_file, expected_file and output_kb have no effect.
	 */
	const struct jsl_spec *spec;
	size_t spec_size; /**< Set by JSL_INSTANCE_OPTS_INIT. */
	size_t call_size; /**< Set by JSL_INSTANCE_OPTS_INIT. */
	/** Calls that run at once, at most JSL_INSTANCE_CONCURRENCY_MAX; 0: 1. */
	uint32_t concurrency;
	/**
	 * Time until the handler's constructor has returned or the server is ready, in
	 * ms; 0: a minute. The runner lowers it to JSL_INSTANCE_START_MS_MAX. The time in
	 * which the start waits for a processor is added; see JSL_INSTANCE_START_FACTOR.
	 */
	uint32_t start_ms;
	/**
	 * Any number that stands for the owner. With control groups, the busy owners
	 * share the CPU time of all instances and jobs by their shares.
	 */
	uint64_t owner;
	uint64_t share; /**< The owner's weight among the owners; 0: 1. */
	void *arg;	/**< Passed to the callbacks; borrowed. */
	/** The instance takes calls now. It is not called if the start fails. */
	void (*on_ready)(void *arg);
	/** A call has ended. tag is that of jsl_instance_call(). Not NULL. */
	void (*on_answer)(void *arg, void *tag, const struct jsl_call_result *result);
	/**
	 * A ready instance takes no more calls, and on_end follows when its calls have
	 * ended. This comes before the on_answer of the call that caused it. It is not
	 * called after jsl_instance_stop(). May be NULL.
	 */
	void (*on_draining)(void *arg);
	/**
	 * The handler has printed a line. It comes without its newline, and may have any
	 * bytes. Longer lines come in pieces of JSL_INSTANCE_LINE_MAX. request_id is NULL
	 * if the call is unknown. Of a flood only the beginning comes, and then a note.
	 * May be NULL.
	 */
	void (*on_log)(void *arg, enum jsl_instance_stream stream, const char *request_id,
		       struct jsl_bytes line);
	/**
	 * The instance has ended; this is the last callback. The status of why is
	 * JSL_STATUS_OK after jsl_instance_stop(). Otherwise status, message and detail
	 * name the cause, such as a compile error. Not NULL.
	 */
	void (*on_end)(void *arg, const struct jsl_result *why);
	/**
	 * jsl_spec.health_path has failed three times in a row, or has succeeded again.
	 * It is checked every two seconds, and an instance is healthy when it becomes
	 * ready. why (borrowed) is like "GET /health returned 503". May be NULL.
	 */
	void (*on_health)(void *arg, bool healthy, const char *why);
	/**
	 * The instance should be replaced, but takes calls until it is stopped. why
	 * (borrowed) is like "its temporary disk is full". This is called at most once.
	 * A handler's stuck call still counts against the concurrency. With a volume, it
	 * is also called when the health path has not responded for a minute. May be
	 * NULL, and then timeouts drain the instance, while other causes have no effect.
	 */
	void (*on_degraded)(void *arg, const char *why);
	/**
	 * A streamed response begins. head has the code, the headers (with Content-Length
	 * if that is known) and the stream. The later on_answer has no headers and no
	 * body. Its status is JSL_STATUS_CANCELLED if the caller has ended a stream
	 * early. May be NULL.
	 */
	void (*on_head)(void *arg, void *tag, const struct jsl_call_result *head);
	/**
	 * A server's call counts against max_streams from now on, and no longer against
	 * the concurrency. This happens at its head, or after a second of its upload. May
	 * be NULL.
	 */
	void (*on_detach)(void *arg, void *tag);
	/**
	 * The most detached calls and handshakes, up to JSL_INSTANCE_STREAMS_MAX; 0:
	 * JSL_INSTANCE_STREAMS. Beyond it a handshake is refused, an event stream fails,
	 * and any other response keeps its place and its wall_ms.
	 */
	uint64_t max_streams;
	/**
	 * Not 0: allow jsl_instance_hibernate(). Such an instance never gets a JVM that
	 * was started in advance.
	 */
	uint64_t hibernate;
	/**
	 * The instance is sleeping or frozen, and jsl_instance_memory() is up to date.
	 * info is borrowed for the call. May be NULL.
	 */
	void (*on_asleep)(void *arg, const struct jsl_sleep_info *info);
	/**
	 * The instance takes calls again after jsl_instance_wake(), and
	 * jsl_instance_memory() is up to date. May be NULL.
	 */
	void (*on_awake)(void *arg);
	/**
	 * Not 0: the start tests a new deployment, so a server that stays idle on another
	 * port fails early, unless start_ms is above its default. A server with a volume
	 * and without a health path is then ready when it is idle, or after two seconds.
	 */
	uint64_t is_candidate;
	/**
	 * Where the instance sees a persistent directory (copied), or NULL. The path is
	 * absolute, or relative to the working directory; see jsl_volume_check_path().
	 * Without a sandbox, an absolute path ends the instance with JSL_STATUS_SECURITY.
	 */
	const char *volume_path;
	/**
	 * The code of an instance with a volume_path is compiled and unpacked. Its JVM
	 * starts only after jsl_instance_mount(), and start_ms does not count until then.
	 * Not NULL if volume_path is set.
	 */
	void (*on_needs_volume)(void *arg);
	/**
	 * Not 0: the instance works without calls, so it is never idle or frozen, and
	 * only share limits its CPU time. The spec may then be a plain program, which
	 * takes no calls. It is ready when it has lived for a few seconds, and any exit
	 * is a failure.
	 */
	uint64_t background;
	/**
	 * Not 0: the instance runs jsl_spec.main, or else the program's usual entry
	 * point, once. It has the sandbox of the handler or server that the spec
	 * describes, works in the background, and is ready at once. on_log gets all of
	 * its output, in pieces instead of lines, and only its standard error is masked.
	 * If the program exits by itself, on_end gets its exit_code; otherwise that is
	 * -1.
	 */
	uint64_t is_command;
	/** Not 0: on_log gets the output of a command in lines, and all of it is masked.
	 */
	uint64_t is_logged;
	/**
	 * The standard input of a command (borrowed: the instance takes a reference), or
	 * NULL for an empty one. If the stream fails, the program does not see its end,
	 * and the instance is terminated with JSL_STATUS_CANCELLED.
	 */
	struct jsl_stream *input;
	/**
	 * Not 0, with is_command: the JVM only looks for the entry point. The instance
	 * then ends with JSL_STATUS_OK, or with the failure that the command would have.
	 * It gets no volume, so it passes any class if its class path leads to
	 * volume_path.
	 */
	uint64_t only_checks;
};

/** A directory for jsl_instance_mount(). Start from JSL_INSTANCE_VOLUME_INIT. */
struct jsl_instance_volume {
	size_t size; /**< Set by JSL_INSTANCE_VOLUME_INIT. */
	/** The absolute path of a directory from jsl_volume_make_dir() (copied). */
	const char *dir;
	/**
	 * The instance is terminated if it keeps writing to the directory while its file
	 * system has less free space than this, in bytes. It may take about 16 MB more,
	 * and then ends with JSL_STATUS_DISK_LIMIT.
	 */
	uint64_t reserve_bytes;
	/**
	 * A descriptor (borrowed for the call), or -1. A process outside the sandbox
	 * keeps a duplicate until the sandbox's processes are gone, even if the runner is
	 * killed. So a flock(2) on it lasts as long as they can write. on_end comes after
	 * that.
	 */
	int64_t lock_fd;
};

/** Defaults. Set dir as well. */
#define JSL_INSTANCE_VOLUME_INIT JSL_OPTS(jsl_instance_volume, JSL_SET(lock_fd, -1))

/** Default options. Set spec and the callbacks as well. */
#define JSL_INSTANCE_OPTS_INIT                                                   \
	JSL_OPTS(jsl_instance_opts, JSL_SET(spec_size, sizeof(struct jsl_spec)), \
		 JSL_SET(call_size, sizeof(struct jsl_call)))

/** An opaque instance. */
struct jsl_instance;

/**
 * Starts an instance. Then on_ready or on_end is called.
 *
 * @param[out] ret_i the instance (given: free it with jsl_instance_free(), also after
 *                   on_end)
 * @param r          the runner. If it is freed first, the instance is killed without a
 *                   callback, and can only be freed
 * @param opts       borrowed for the call
 * @return 0; an error of jsl_runner_run(); -EINVAL: an option is missing or out of range,
 * or the spec is a plain program without background or is_command, or has compile_only or
 * try_start
 */
JSL_API int jsl_instance_new(struct jsl_instance **ret_i, struct jsl_runner *r,
			     const struct jsl_instance_opts *opts);

/**
 * Kills an instance if it still lives, and frees it. No callback follows.
 *
 * @param i the instance (taken), or NULL
 */
JSL_API void jsl_instance_free(struct jsl_instance *i);

/**
 * Gives an instance its volume after on_needs_volume, and starts its JVM.
 *
 * @param i      the instance
 * @param volume borrowed for the call
 * @return 0; -EINVAL: the instance is not waiting for a volume, or dir is not absolute;
 * -ESHUTDOWN: it has been stopped or has failed; #JSL_E_HEADERS: volume has a field that
 * this library does not know; -ENOMEM; an error of dup(2)
 */
JSL_API int jsl_instance_mount(struct jsl_instance *i,
			       const struct jsl_instance_volume *volume);

/**
 * Stops all processes of an instance until jsl_instance_unpause(), so that its files do
 * not change. This works in any state, and does not wake a sleeping instance. Calls,
 * wakes, hibernations and a stop are accepted meanwhile, and proceed afterwards. The
 * pause counts against none of the instance's timeouts. jsl_instance_kill() still works.
 *
 * @param i    the instance
 * @param done called once when no process is running or inside a write, unless
 *             jsl_instance_unpause() or on_end comes first. Submitted code can delay
 *             this for ever, so the caller needs a timeout. Not NULL
 * @param arg  passed to done
 * @return 0; -EALREADY: a pause has been requested; -ESHUTDOWN: the instance has ended
 */
JSL_API int jsl_instance_pause(struct jsl_instance *i, void (*done)(void *arg),
			       void *arg);

/**
 * Ends or cancels a pause. In any other state this does nothing.
 *
 * @param i the instance
 */
JSL_API void jsl_instance_unpause(struct jsl_instance *i);

/**
 * Stops or resumes reading the output of a command, which blocks when its pipes are full.
 * on_log may still get what has been read, and gets the rest when the JVM has ended. For
 * other instances this does nothing.
 *
 * @param i       the instance
 * @param is_held true to stop reading
 */
JSL_API void jsl_instance_hold_output(struct jsl_instance *i, bool is_held);

/**
 * Returns the size of the files on the volume that are deleted, but that the instance
 * still has open or mapped. This makes no system call. The number is a few seconds old.
 * A file that is only mapped counts up to the end of its mapped part.
 *
 * @param i the instance
 * @return bytes
 */
JSL_API uint64_t jsl_instance_unlinked_bytes(const struct jsl_instance *i);

/**
 * Tells whether an instance has synced a file in its temporary directories, as an
 * embedded database does. Such data is lost with the instance. This also works after the
 * end.
 *
 * @param i the instance
 * @return always false for an instance with a volume, and without a sandbox
 */
JSL_API bool jsl_instance_has_synced(const struct jsl_instance *i);

/**
 * Suspends a starting instance: its processes are stopped, and start_ms does not count.
 * If it has no JVM yet, it is still compiled and unpacked, and stops when it gets the
 * JVM. An instance that has just become ready resumes by itself, and on_ready is called
 * as usual. In any other state this does nothing.
 *
 * @param i the instance
 */
JSL_API void jsl_instance_suspend_start(struct jsl_instance *i);

/**
 * Continues a suspended start. In any other state this does nothing.
 *
 * @param i the instance
 */
JSL_API void jsl_instance_resume_start(struct jsl_instance *i);

/**
 * Returns the time of the start in which at least one thread was running or waiting for a
 * processor. Threads are sampled every 25 ms, and all the time before the instance has a
 * JVM counts. The number does not grow during a suspension, a pause or the wait for a
 * volume, or after the start.
 *
 * @param i the instance
 * @return µs
 */
JSL_API uint64_t jsl_instance_runnable_us(const struct jsl_instance *i);

/**
 * Tells whether the JVM has started with the class archive of its application; see
 * jsl_runner_opts.class_archives_mb.
 *
 * @param i the instance
 * @return false also before the instance has a JVM
 */
JSL_API bool jsl_instance_has_class_archive(const struct jsl_instance *i);

#define JSL_CLASS_LIST_NAME_SIZE 48 /**< For the name of a class list, with its NUL. */

/**
 * Names the list of classes from which the runner could build the archive of the
 * instance's application. Another runner that has started the application, with the same
 * version of the JDK, can provide it: see jsl_runner_class_list().
 *
 * @param i             the instance, which need not have a JVM
 * @param[out] ret_name the name
 * @return false if the runner has the list already, or does not want one
 */
JSL_API bool jsl_instance_lacks_class_list(const struct jsl_instance *i,
					   char ret_name[JSL_CLASS_LIST_NAME_SIZE]);

/**
 * Reads a class list for another runner.
 *
 * @param r             the runner
 * @param name          from jsl_instance_lacks_class_list() (borrowed)
 * @param[out] ret_list the list (given)
 * @return 0; -ENOENT: the runner has no such list; -ENOMEM; an error of the disk
 */
JSL_API int jsl_runner_class_list(const struct jsl_runner *r, const char *name,
				  struct jsl_blob **ret_list);

/**
 * Builds the archive of the instance's application from the list of another runner,
 * unless the list is no longer lacking. The build precedes those that are waiting, and
 * continues if the instance is freed. A failure is only logged.
 *
 * @param i    the instance
 * @param list from jsl_runner_class_list() (borrowed)
 */
JSL_API void jsl_instance_add_class_list(struct jsl_instance *i,
					 const struct jsl_blob *list);

/**
 * Tells whether the runner is building the archive of the instance's application.
 *
 * @param i the instance, which need not have a JVM
 * @return true while the build is waiting or running
 */
JSL_API bool jsl_instance_class_archive_is_pending(const struct jsl_instance *i);

/**
 * Gives a call to a ready instance. The calls of one pass of the loop reach the JVM in
 * one write.
 *
 * Up to JSL_INSTANCE_AHEAD_MAX calls beyond the concurrency may wait inside the JVM,
 * which so needs no wake-up between two calls. Their wall_ms counts from their real
 * start. A call that has waited there for JSL_INSTANCE_AHEAD_MS comes back as not
 * started. So send calls ahead only while calls are short.
 *
 * @param i    the instance
 * @param call the call (copied)
 * @param tag  passed to on_answer
 * @return 0, or an error, and then on_answer is not called:
 *  - -EAGAIN: the instance is not ready or not awake yet, or has no room for another
 *    call or handshake;
 *  - -ESHUTDOWN: it drains or has ended; the callback that says so may still be due;
 *  - -EINVAL: method or target is missing, the headers are not pairs, or the stream and
 *    the flags do not suit the call, or the instance never takes calls;
 *  - #JSL_E_LIMIT: the call or the request's id is too large;
 *  - #JSL_E_HEADERS: the call has a field that this library does not know;
 *  - -ENOMEM
 */
JSL_API int jsl_instance_call(struct jsl_instance *i, const struct jsl_call *call,
			      void *tag);

/**
 * Lets an instance finish its calls and end. It takes no new calls, and on_end follows.
 * A handler that has responded may still return within wall_ms. Then the shutdown hooks
 * of a ready instance have jsl_spec.shutdown_ms. Calling this again, or after on_end,
 * does nothing.
 *
 * An instance that hibernates is woken for its hooks, so it needs its memory again.
 * Neither on_asleep nor on_awake follows.
 *
 * @param i the instance
 */
JSL_API void jsl_instance_stop(struct jsl_instance *i);

/**
 * Terminates an instance in any state, without waking it and without shutdown hooks. Its
 * calls end with JSL_STATUS_CANCELLED, and on_end follows as after jsl_instance_stop().
 * Calling this again, or after on_end, does nothing.
 *
 * @param i the instance
 */
JSL_API void jsl_instance_kill(struct jsl_instance *i);

/**
 * Lets an idle instance hibernate, and then calls on_asleep. The JVM may collect garbage
 * and is stopped, its outbound connections are reset, and its memory moves into an image.
 * Timers and health checks pause. If the image cannot be written, the instance stays
 * frozen, and calling this again makes another attempt.
 *
 * An instance that cannot hibernate, for example because it has a child process, stops
 * normally: on_log gets a note with the reason, and on_draining and on_end follow with
 * JSL_STATUS_OK.
 *
 * @param i               the instance
 * @param max_image_bytes the size limit of the image; 0: only freeze the instance
 * @return 0, or an error, and then on_asleep is not called:
 *  - -EINVAL: jsl_instance_opts.hibernate is not set;
 *  - -EAGAIN: the instance is not ready yet, or on_awake is still due;
 *  - -EBUSY: it has calls or streams;
 *  - -EALREADY: it has an image, or on_asleep is still due;
 *  - -ESHUTDOWN: it drains or has ended
 */
JSL_API int jsl_instance_hibernate(struct jsl_instance *i, uint64_t max_image_bytes);

/**
 * Tells whether a hibernation no longer waits for the function's code: its JVM is being
 * stopped, or its memory is being saved or released.
 *
 * @param i the instance
 * @return false before these steps, and when the instance is sleeping or frozen
 */
JSL_API bool jsl_instance_is_saving(const struct jsl_instance *i);

/**
 * Wakes an instance at any time after jsl_instance_hibernate(). A hibernation that has
 * not released any memory yet is cancelled. on_awake follows, or on_end if the memory
 * cannot be restored. on_asleep is no longer called.
 *
 * @param i the instance
 * @return 0; -EALREADY: it is awake or waking; -ESHUTDOWN: it drains or has ended
 */
JSL_API int jsl_instance_wake(struct jsl_instance *i);

/**
 * Ends all streamed calls of an instance with JSL_STATUS_CANCELLED, and also those that
 * begin to stream later. Use it after jsl_instance_stop(), which waits for open streams.
 *
 * @param i   the instance
 * @param why the message of their results (copied, and cut to 127 bytes)
 */
JSL_API void jsl_instance_abort_streams(struct jsl_instance *i, const char *why);

/**
 * Ends the oldest event streams and WebSockets with JSL_STATUS_CANCELLED, until at most
 * keep streamed calls are open. Downloads and uploads count as open, but are never ended.
 * A call that has been ended no longer counts, even if its on_answer is still due.
 *
 * @param i    the instance
 * @param keep the number of streams that may stay open
 * @param why  the message of their results (copied)
 * @return the number of streams that were ended
 */
JSL_API uint32_t jsl_instance_shed_streams(struct jsl_instance *i, uint32_t keep,
					   const char *why);

/**
 * Keeps the youngest WebSockets open for the shutdown hooks, so that the server can send
 * its close frames. They are exempt from jsl_instance_abort_streams() and
 * jsl_instance_shed_streams(), and jsl_instance_stop() does not wait for them. Those that
 * are still open after half of jsl_spec.shutdown_ms end with JSL_STATUS_CANCELLED.
 *
 * @param i   the instance
 * @param max the number of such WebSockets, which is initially 0
 */
JSL_API void jsl_instance_spare_websockets(struct jsl_instance *i, uint32_t max);

/**
 * Returns the max_streams that is in effect, from on_ready on. It is lower than the
 * option if this process's hard limit of open files or the sandbox's ports do not
 * suffice.
 *
 * @param i the instance
 * @return streams; 0 for a handler, and without on_head
 */
JSL_API uint32_t jsl_instance_max_streams(const struct jsl_instance *i);

/**
 * Returns the memory that an instance really uses: the private pages of its processes,
 * its classes and its files. This makes no system call. The number is 50 ms old at most.
 *
 * @param i the instance
 * @return bytes; 0 before it has a JVM, and after its end
 */
JSL_API uint64_t jsl_instance_memory(const struct jsl_instance *i);

/**
 * Returns the highest jsl_instance_memory() so far, also after the end.
 *
 * @param i the instance
 * @return bytes
 */
JSL_API uint64_t jsl_instance_peak_memory(const struct jsl_instance *i);

/**
 * Returns the CPU time that an instance has used so far, also after the end. This makes
 * no system call. The number is 50 ms old at most.
 *
 * @param i the instance
 * @return µs; 0 before it has a JVM
 */
JSL_API uint64_t jsl_instance_cpu_us(const struct jsl_instance *i);

/**
 * Returns when an outbound connection of an instance last sent or received data. Use it
 * to postpone jsl_instance_hibernate(), which resets these connections.
 *
 * @param i the instance
 * @return µs of CLOCK_BOOTTIME; 0 if there was no traffic, or the instance has ended
 */
JSL_API uint64_t jsl_instance_last_traffic_us(const struct jsl_instance *i);

/**
 * Returns a warning about the start of an instance, from on_ready on: the server has not
 * responded to jsl_spec.http_probe, or the volume hides deployed files. on_log gets each
 * warning as a note.
 *
 * @param i the instance
 * @return one line (borrowed, valid until the instance is freed), or NULL
 */
JSL_API const char *jsl_instance_warning(const struct jsl_instance *i);

/**
 * Tells whether the JDK of an instance has been replaced since its JVM started. The
 * instance should then be replaced too. In a sandbox it keeps the old files of the JDK's
 * lib directory meanwhile. The runner looks at each JDK at most once a second for this.
 *
 * @param i the instance
 * @return false before it has a JVM, and after its end
 */
JSL_API bool jsl_instance_is_outdated(struct jsl_instance *i);

/**
 * Requests a thread dump in the format of jstack, which includes deadlocks. The instance
 * may be starting, idle, busy or stopping. Requests that overlap share one dump.
 *
 * @param i    the instance
 * @param done called once, before on_end, unless the instance or its runner is freed
 *             first. err is 0, -ETIMEDOUT after JSL_THREAD_DUMP_MS, or -ESHUTDOWN if the
 *             JVM has ended. dump (borrowed) is masked as the log is, and has at most
 *             JSL_THREAD_DUMP_BYTES_MAX bytes, which need not be valid UTF-8
 * @param arg  passed to done
 * @return 0, or an error, and then done is not called:
 *  - -EAGAIN: the instance has no JVM yet, or its start is suspended;
 *  - -ESHUTDOWN: its JVM has ended;
 *  - -EHOSTDOWN: it hibernates, and a thread dump does not wake it;
 *  - -EBUSY: too many requests are waiting;
 *  - -ENOTSUP: it is a command, whose output would get the dump;
 *  - -ENOMEM
 */
JSL_API int jsl_instance_threads(struct jsl_instance *i,
				 void (*done)(void *arg, int err, struct jsl_bytes dump),
				 void *arg);

/**
 * Returns the used part of an instance's heap, which includes garbage. The JVM reports it
 * about twice a second while it runs.
 *
 * @param i the instance
 * @return bytes; 0 before the first report, and after the end
 */
JSL_API uint64_t jsl_instance_heap_used(const struct jsl_instance *i);

/**
 * Returns the size limit of an instance's heap.
 *
 * @param i the instance
 * @return bytes; 0 before it has a JVM, and after its end
 */
JSL_API uint64_t jsl_instance_heap_max(const struct jsl_instance *i);

/**
 * Takes a heap dump or a profile of a ready instance, which may be idle or busy. The file
 * is kept in jsl_runner_opts.unpack_dir until it has been read. cpu_ms does not apply
 * during a capture. A heap dump counts against no timeout, and a stop waits for it.
 *
 * @param i       the instance
 * @param kind    the file to produce
 * @param seconds 0 for a heap dump; otherwise from 1 to JSL_CAPTURE_SECONDS_MAX
 * @param done    called once, before on_end, unless the capture is cancelled, or the
 *                instance or its runner is freed first. result is borrowed for the call
 * @param arg     passed to done
 * @return 0, or an error, and then done is not called:
 *  - -EINVAL: kind or seconds is out of range, or done is NULL;
 *  - -ENOTSUP: the instance is a command;
 *  - -EAGAIN: the instance is not ready yet;
 *  - -ESHUTDOWN: it drains or has ended;
 *  - -EHOSTDOWN: it hibernates, and a capture does not wake it;
 *  - -ESTALE: a profile could crash it, because its JDK has been replaced;
 *  - -EBUSY: its JVM is working on another capture;
 *  - -EUSERS: its owner has JSL_CAPTURES_MAX captures in this runner;
 *  - -ENOMEM, or an error of creating a directory or a process
 */
JSL_API int
jsl_instance_capture(struct jsl_instance *i, enum jsl_capture_kind kind, uint32_t seconds,
		     void (*done)(void *arg, const struct jsl_capture *result),
		     void *arg);

/**
 * Cancels the capture of an instance, if its callback has not been called yet. The JVM
 * completes a heap dump that it has begun, and the runner discards it.
 *
 * @param i the instance
 */
JSL_API void jsl_instance_cancel_capture(struct jsl_instance *i);

#ifdef __cplusplus
}
#endif

#endif
