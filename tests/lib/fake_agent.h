/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_FAKE_AGENT_H
#define JSL_TESTS_FAKE_AGENT_H

/*
 * The streamed calls of an instance without a process, in virtual time. The test plays
 * the JVM and the clients. A frame or a callback that breaks the rules aborts the
 * program.
 */

#include "runner/instance/streams.h"

enum { FAKE_WALL_MS = 2000, FAKE_IDLE_MS = 300000 };

struct fake_call {
	uint32_t id;
	/* the client's side; the test releases both streams with fake_call_deinit() */
	struct jsl_stream_writer *request;
	struct jsl_stream *response;
	uint32_t code; /* of the head */
	bool is_detached, is_answered, started;
	enum jsl_status status;
	char message[128];
	/* what the JVM has read */
	uint64_t credit, data_bytes;
	bool got_end, got_detach, got_cancel;
};

struct fake_agent {
	struct event_base *base;
	struct event *pump;
	struct jsl_runner__calls calls;
	struct jsl_runner__input input;
	struct jsl_runner__streams streams;
	uint64_t now_us;
	bool is_deaf; /* it does not read its input */
};

/** A @max_streams of 0 makes it a handler. */
void fake_agent_init(struct fake_agent *a, uint32_t concurrency, uint32_t max_streams);
void fake_agent_deinit(struct fake_agent *a);

/** Open @call, with a request stream if @uploads or a handshake. Returns 0 or -errno. */
int fake_call_init(struct fake_call *c, struct fake_agent *a, struct jsl_call call,
		   bool uploads);

/** The client leaves. */
void fake_call_deinit(struct fake_call *c);

/** Consume the response's bytes. Returns the last result of jsl_stream_peek(). */
int fake_call_read(struct fake_call *c);

/** Run all callbacks that are due. */
void fake_agent_run(struct fake_agent *a);

/** Send @report for @c, without running the callbacks. */
void fake_agent_send(struct fake_agent *a, const struct fake_call *c,
		     struct jsl_runner__report report);

/** Advance the clock by @ms, and run the callbacks. */
struct jsl_runner__expiry fake_agent_wait(struct fake_agent *a, uint32_t ms);

/** The JVM dies, and seems to have read nothing. */
void fake_agent_exit(struct fake_agent *a);

#endif
