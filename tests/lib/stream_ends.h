/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_STREAM_ENDS_H
#define JSL_TESTS_STREAM_ENDS_H

/*
 * A source writes a pattern to a stream, and a sink reads and checks it. They act only in
 * the callbacks of their streams, so a missing callback leaves them stuck.
 */

#include <stdbool.h>

#include <jsl/stream.h>

#define SOURCE_PIECE_MAX (80u << 10)
#define SOURCE_ENDLESS	 UINT64_MAX

struct source {
	unsigned key; /* selects the pattern */
	uint64_t size;
	size_t piece;	 /* bytes of one write; 0: SOURCE_PIECE_MAX */
	bool stays_open; /* after size bytes */
	int err;	 /* for jsl_stream_close() */

	struct jsl_stream_writer *writer; /* NULL once it is closed */
	uint64_t written;
	bool complete, cancelled;
};

struct sink {
	unsigned key;
	bool stalls;
	uint64_t stall_at; /* bytes; with 0 it never asks for any */

	struct jsl_stream *stream; /* NULL once it is released */
	uint64_t read;
	bool asked, damaged, complete;
	int err;
};

/** Writes what it can. Call it after you have changed size or stays_open. */
void source_run(struct source *s);
void source_start(struct source *s, struct jsl_stream_writer *w);
/** Aborts the stream if it is open. */
void source_stop(struct source *s);

/** Takes a reference to @stream. */
void sink_start(struct sink *s, struct jsl_stream *stream);
void sink_resume(struct sink *s);
void sink_stop(struct sink *s);

#endif
