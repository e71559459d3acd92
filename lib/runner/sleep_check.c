/* SPDX-License-Identifier: BSD-2-Clause */
/* The check of hibernation; see sleep_check.h. Each callback starts the next step. */

#include "config.h"

#include <event2/event.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include <jsl/err.h>
#include <jsl/instance.h>

#include "base/clock.h"
#include "runner/sleep_check.h"

enum { IMAGE_BYTES_MAX = 256 << 20, CALL_MS = 10000 };

static const char handler_source[] =
	"import com.sun.net.httpserver.*;\n"
	"public class Check implements HttpHandler {\n"
	"  public void handle(HttpExchange x) throws java.io.IOException {\n"
	"    x.sendResponseHeaders(204, -1);\n"
	"    x.close();\n"
	"  }\n"
	"}\n";

struct check {
	struct event_base *base;
	struct jsl_instance *instance;
	uint64_t image_bytes, asleep_us;
	struct jsl_runner__sleep_verdict verdict;
};

/** The first verdict counts. */
__attribute__((format(printf, 3, 4))) static void conclude(struct check *c, bool ok,
							   const char *fmt, ...)
{
	va_list ap;

	if (c->verdict.text[0] != '\0')
		return;
	c->verdict.ok = ok;
	va_start(ap, fmt);
	vsnprintf(c->verdict.text, sizeof(c->verdict.text), fmt, ap);
	va_end(ap);
	event_base_loopbreak(c->base);
}

static void fail(struct check *c, const char *why)
{
	conclude(c, false, "a test handler failed: %s", why);
}

static void require(struct check *c, int err)
{
	if (err != 0)
		fail(c, jsl_strerror(err));
}

static void on_ready(void *arg)
{
	struct check *c = arg;

	require(c, jsl_instance_hibernate(c->instance, IMAGE_BYTES_MAX));
}

static void on_asleep(void *arg, const struct jsl_sleep_info *info)
{
	struct check *c = arg;

	c->image_bytes = info->image_bytes;
	c->asleep_us = jsl_now_us();
	if (info->image_bytes == 0)
		conclude(c, false, "instances are only frozen: %s", info->why);
	else
		require(c, jsl_instance_wake(c->instance));
}

static void on_awake(void *arg)
{
	const struct jsl_call call = {.method = "GET", .target = "/"};
	struct check *c = arg;

	require(c, jsl_instance_call(c->instance, &call, NULL));
}

static void on_answer(void *arg, void *tag, const struct jsl_call_result *result)
{
	struct check *c = arg;

	(void)tag;
	if (result->status != JSL_STATUS_OK)
		fail(c, result->message);
	else
		conclude(c, true,
			 "a handler woke from an image of %" PRIu64 " MB in %" PRIu64
			 " ms",
			 c->image_bytes >> 20, (jsl_now_us() - c->asleep_us) / 1000);
}

static void on_end(void *arg, const struct jsl_result *why)
{
	fail(arg, why->status != JSL_STATUS_OK ? why->message : "it could not be frozen");
}

struct jsl_runner__sleep_verdict jsl_runner__check_sleep(struct jsl_runner *r,
							 struct event_base *base)
{
	const struct jsl_bytes source = {handler_source, sizeof(handler_source) - 1};
	const struct jsl_spec spec = {.sources = &source,
				      .n_sources = 1,
				      .handler = "Check",
				      .limits.wall_ms = CALL_MS};
	struct jsl_instance_opts opts = JSL_INSTANCE_OPTS_INIT;
	struct check c = {.base = base};

	opts.spec = &spec;
	opts.hibernate = 1;
	opts.arg = &c;
	opts.on_ready = on_ready;
	opts.on_asleep = on_asleep;
	opts.on_awake = on_awake;
	opts.on_answer = on_answer;
	opts.on_end = on_end;
	require(&c, jsl_instance_new(&c.instance, r, &opts));
	if (c.instance != NULL)
		(void)event_base_dispatch(base);
	if (event_base_got_exit(base))
		fail(&c, "it did not finish in time");
	jsl_instance_free(c.instance);
	return c.verdict;
}
