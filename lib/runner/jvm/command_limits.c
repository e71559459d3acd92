/* SPDX-License-Identifier: BSD-2-Clause */
/* The limits of a box, which follow from the limits of its job. */

#include "config.h"

#include <jsl/instance.h>

#include "runner/files/bundle.h"
#include "runner/jvm/command_int.h"

enum {
	JVM_THREADS = 40,  /* beside the program's threads: JIT, GC, signals, jsl-box … */
	JVM_DATA_MB = 512, /* beside the heap: code, metaspace, stacks, malloc */
	JVM_RSS_MB =
		128,	/* beside heap, metaspace and buffers: code, GC, stacks, files */
	KERNEL_MB = 64, /* page tables, stacks of threads, pipes, bwrap and jsl-box */
	BOX_PIDS = 8,	/* bwrap and jsl-box */
	SERVER_THREADS = 4, /* of the agent in an instance, beside one for each call */
	CALL_FILES = 4,	    /* further descriptors for each call */
	/*
	 * Times its size that a full stack may take: the JVM needs memory to unwind it.
	 * Measured with 64 MB: two threads that overflow use 430 to 690 MB.
	 */
	STACK_COST = 8
};

_Static_assert(JSL_BOX_FILES + JSL_RUNNER__BUNDLE_PATH_MAX +
			       CALL_FILES * JSL_INSTANCE_CONCURRENCY_MAX <=
		       JSL_BOX_FILES_MAX,
	       "a waiting JVM must be able to get the descriptors of any instance");

/* The sizes of class data and direct buffers grow with the heap. */
uint32_t jsl_runner__metaspace_mb(const struct jsl_runner__profile *p)
{
	return 64 + p->memory_mb / 4;
}

uint32_t jsl_runner__direct_mb(const struct jsl_runner__profile *p)
{
	return 16 + p->memory_mb / 4;
}

/** The sum for the whole box, if every part is full. JVM_RSS_MB has stacks of 1 MB. */
static uint32_t rss_max_mb(const struct jsl_runner__profile *p)
{
	return p->memory_mb + jsl_runner__metaspace_mb(p) + jsl_runner__direct_mb(p) +
	       JVM_RSS_MB + STACK_COST * (p->stack_mb - 1);
}

/**
 * Limit for the data of one process. Each thread reserves its whole stack; JVM_DATA_MB
 * has room for stacks of 1 MB.
 */
static uint64_t data_max_mb(const struct jsl_runner__profile *p)
{
	return (uint64_t)p->memory_mb * 2 + JVM_DATA_MB +
	       (uint64_t)(p->stack_mb - 1) * (p->processes + JVM_THREADS);
}

uint64_t jsl_runner__group_memory(const struct jsl_runner__profile *p)
{
	return ((uint64_t)rss_max_mb(p) + p->disk_mb + KERNEL_MB) << 20;
}

uint64_t jsl_runner__group_pids(const struct jsl_runner__profile *p)
{
	return (uint64_t)p->processes + JVM_THREADS + BOX_PIDS;
}

void jsl_runner__serve_room(const struct jsl_runner__profile *p, uint32_t concurrency,
			    struct jsl_box_room *ret_room, uint64_t *ret_pids)
{
	uint64_t threads = (uint64_t)concurrency + SERVER_THREADS;

	*ret_room = (struct jsl_box_room){
		.processes = (uint64_t)p->processes + JVM_THREADS + threads,
		.files = jsl_runner__profile_descriptors(p) +
			 (uint64_t)concurrency * CALL_FILES,
		.data_bytes = (data_max_mb(p) + threads * p->stack_mb) << 20,
	};
	*ret_pids = jsl_runner__group_pids(p) + threads;
}

void jsl_runner__add_limits(struct jsl_runner__command *c,
			    const struct jsl_runner__profile *p)
{
	jsl_runner__arg(c, "%llu", (unsigned long long)p->disk_mb << 20);
	jsl_runner__arg(c, "%u", p->inodes);
	jsl_runner__arg(c, "%llu", (unsigned long long)p->processes + JVM_THREADS);
	jsl_runner__arg(c, "%llu", (unsigned long long)data_max_mb(p) << 20);
	jsl_runner__arg(c, "%llu", (unsigned long long)rss_max_mb(p) << 20);
}
