/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_INSTANCE_FIXTURE_H
#define JSL_TESTS_INSTANCE_FIXTURE_H

/*
 * An instance on the runner of a fixture, with a copy of all that its callbacks got.
 */

#include <jsl/instance.h>

#include "runner_fixture.h"

/**
 * A handler H with @members. @body may use the exchange `x` and its `path`, and sets the
 * text `answer`.
 */
#define HANDLER_WITH(members, body)                                              \
	"import com.sun.net.httpserver.*; import java.io.*; import java.util.*;" \
	"import java.nio.file.*;"                                                \
	"public class H implements HttpHandler {" members                        \
	"public void handle(HttpExchange x) throws IOException {"                \
	"String path = x.getRequestURI().getPath(), answer = \"fine\";"          \
	"try {" body "} catch (InterruptedException e) { throw new Error(e); }"  \
	"byte[] bytes = answer.getBytes();"                                      \
	"x.sendResponseHeaders(200, bytes.length);"                              \
	"try (OutputStream out = x.getResponseBody()) { out.write(bytes); } } }"

/** The statements @code, for calls of the path @name. */
#define AT(name, code) "if (path.equals(\"" name "\")) {" code "}"
#define HANDLER(body)  HANDLER_WITH("", AT("/hang", "Thread.sleep(1000000);") body)

struct answer {
	int n; /* callbacks; never more than one */
	bool after_draining;
	struct jsl_call_result result; /* use only its numbers */
	char message[256], detail[1024], headers[256], body[2048];
};

struct instance {
	struct fixture *f;
	struct jsl_instance *i;
	struct jsl_instance_opts opts; /* of the next start */
	bool needs_volume, ready, draining, ended, unhealthy;
	char health[128], degraded[128]; /* the last reasons */
	int n_open;
	enum jsl_status status; /* of the end */
	char message[256], detail[1024];
	char log[4096]; /* the first lines, as "STREAM REQUEST TEXT" */
	size_t n_notes;
	enum { AWAKE, SLEEP_DUE, ASLEEP, WAKE_DUE } sleep;
	uint64_t image_bytes; /* this and the next two: from the last on_asleep */
	bool may_retry;
	char why[256];
	void (*after_answer)(struct instance *t); /* may be NULL */
};

/** Make a runner for applications, and use keep_degraded(). Returns false after a skip.
 */
bool instance_init(struct instance *t, struct fixture *f);
void instance_deinit(struct instance *t);

/** Start @source with t->opts and the limits of @f, without waiting. */
void instance_begin(struct instance *t, struct fixture *f, const char *source);

/** The same, and wait until it is ready. */
void instance_start(struct instance *t, struct fixture *f, const char *source);

/** Start @spec with t->opts, without waiting. */
void instance_begin_spec(struct instance *t, struct fixture *f,
			 const struct jsl_spec *spec);

/** Run one pass of the loop. */
void turn(struct fixture *f);

void wait_ready(struct instance *t);
void wait_end(struct instance *t);
void wait_log(struct instance *t, const char *text);

/** Returns false after a skip if the working directory cannot hold images. */
bool can_store_images(void);

/** These need t->opts.hibernate. Only the first does not wait for its callback. */
void begin_sleep(struct instance *t, uint64_t max_image_bytes);
void fall_asleep(struct instance *t, uint64_t max_image_bytes);
void wake(struct instance *t);

/** For t->opts.on_degraded, which is NULL by default. */
void keep_degraded(void *arg, const char *why);
void expect_degraded(struct instance *t, const char *why);

/** Assert that @text has @part. */
void expect_part(const char *text, const char *part);

/** Give @call to the instance; its result goes to @a. */
void send_call(struct instance *t, const struct jsl_call *call, struct answer *a);
void send_get(struct instance *t, const char *target, struct answer *a);
void wait_answer(struct instance *t, const struct answer *a);

/** Call @target, and wait for its result. */
struct answer get(struct instance *t, const char *target);

void expect_body(struct instance *t, const char *target, const char *body);
void expect_failure(const struct answer *a, enum jsl_status status, const char *message);
void expect_end(struct instance *t, enum jsl_status status, const char *message);

#endif
