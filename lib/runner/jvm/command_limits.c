/* SPDX-License-Identifier: BSD-2-Clause */
/* The limits of a box, which follow from the limits of its job. */

#include "config.h"

#include <sys/resource.h>

#include <jsl/instance.h>

#include "base/util.h"
#include "runner/files/bundle.h"
#include "runner/jvm/command_int.h"

enum {
	JVM_THREADS = 40,  /* beside the program's threads: JIT, GC, signals, jsl-box … */
	JVM_DATA_MB = 512, /* beside the heap: code, metaspace, stacks, malloc */
	JVM_RSS_MB =
		128,	/* beside heap, metaspace and buffers: code, GC, stacks, files */
	KERNEL_MB = 64, /* page tables, stacks of threads, pipes, bwrap and jsl-box */
	BOX_PIDS = 8,	/* bwrap and jsl-box */
	SERVER_THREADS = 6, /* of the agent in an instance, beside one for each call */
	CALL_FILES = 4,	    /* further descriptors for each call */
	STREAM_FILES = 2,   /* both ends of its connection */
	STREAM_KB = 16,	    /* of the kernel, for these sockets while they are idle */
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

static uint32_t percent_of_heap(const struct jsl_runner__profile *p, uint32_t percent)
{
	return (uint32_t)((uint64_t)p->memory_mb * percent / 100);
}

uint32_t jsl_runner__metaspace_mb(const struct jsl_runner__profile *p)
{
	const struct jsl_runner__rules *r = jsl_runner__rules(p->application);

	return r->metaspace_mb + percent_of_heap(p, r->metaspace_percent);
}

uint32_t jsl_runner__direct_mb(const struct jsl_runner__profile *p)
{
	const struct jsl_runner__rules *r = jsl_runner__rules(p->application);

	return r->direct_mb + percent_of_heap(p, r->direct_percent);
}

uint64_t jsl_runner__open_files(const struct jsl_runner__profile *p)
{
	const struct jsl_runner__rules *r = jsl_runner__rules(p->application);

	return jsl_runner__profile_descriptors(p) +
	       (uint64_t)p->concurrency * CALL_FILES +
	       (uint64_t)p->streams * STREAM_FILES +
	       (uint64_t)p->processes * r->thread_files +
	       (uint64_t)p->processors * r->processor_files;
}

uint32_t jsl_runner__stream_capacity(const struct jsl_runner__profile *p)
{
	uint64_t others = jsl_runner__open_files(p) - (uint64_t)p->streams * STREAM_FILES;
	struct rlimit limit = {.rlim_max = RLIM_INFINITY};
	uint64_t files;

	(void)getrlimit(RLIMIT_NOFILE, &limit);
	/* The other needs are generous, so a low limit still leaves streams a quarter. */
	files = jsl_max(limit.rlim_max - jsl_min(others, limit.rlim_max),
			limit.rlim_max / 4);
	return (uint32_t)jsl_min(p->streams,
				 jsl_min(files / STREAM_FILES, JSL_RUNNER__STREAM_PORTS));
}

static uint64_t threads_max(const struct jsl_runner__profile *p)
{
	const struct jsl_runner__rules *r = jsl_runner__rules(p->application);
	uint64_t for_calls = p->concurrency > 0 ? p->concurrency + SERVER_THREADS : 0;

	return (uint64_t)p->processes + JVM_THREADS + for_calls +
	       (uint64_t)p->processors * r->processor_threads;
}

/* JVM_RSS_MB has stacks of 1 MB. */
uint64_t jsl_runner__total_mb(const struct jsl_runner__profile *p)
{
	const struct jsl_runner__rules *r = jsl_runner__rules(p->application);

	return (uint64_t)p->memory_mb + jsl_runner__metaspace_mb(p) +
	       jsl_runner__direct_mb(p) + JVM_RSS_MB +
	       (uint64_t)STACK_COST * (p->stack_mb - 1) +
	       (uint64_t)p->processes * r->thread_kb / 1024;
}

/**
 * Limit for the data of one process. Each thread reserves its whole stack. JVM_DATA_MB
 * includes 1 MB for each thread of a program, but an application has too many for that.
 */
static uint64_t data_max_mb(const struct jsl_runner__profile *p)
{
	uint64_t stacks_mb = threads_max(p) * jsl_max(p->stack_mb, p->reserved_stack_mb);
	uint64_t included_mb = p->application ? 0 : (uint64_t)p->processes + JVM_THREADS;

	return (uint64_t)p->memory_mb * 2 + JVM_DATA_MB + stacks_mb - included_mb;
}

uint64_t jsl_runner__group_memory(const struct jsl_runner__profile *p)
{
	uint64_t kernel_mb = KERNEL_MB + (uint64_t)p->streams * STREAM_KB / 1024;

	return (jsl_runner__total_mb(p) + p->disk_mb + kernel_mb) << 20;
}

uint64_t jsl_runner__group_pids(const struct jsl_runner__profile *p)
{
	return threads_max(p) + BOX_PIDS;
}

void jsl_runner__serve_room(const struct jsl_runner__profile *p, uint32_t concurrency,
			    struct jsl_box_room *ret_room, uint64_t *ret_pids)
{
	struct jsl_runner__profile serving = *p;

	serving.concurrency = concurrency;
	*ret_room = (struct jsl_box_room){
		.processes = threads_max(&serving),
		.files = jsl_runner__open_files(&serving),
		.data_bytes = data_max_mb(&serving) << 20,
	};
	*ret_pids = jsl_runner__group_pids(&serving);
}

void jsl_runner__add_limits(struct jsl_runner__command *c,
			    const struct jsl_runner__profile *p)
{
	jsl_runner__arg(c, "%llu", (unsigned long long)p->disk_mb << 20);
	jsl_runner__arg(c, "%u", p->inodes);
	jsl_runner__arg(c, "%llu", (unsigned long long)threads_max(p));
	jsl_runner__arg(c, "%llu", (unsigned long long)data_max_mb(p) << 20);
	jsl_runner__arg(c, "%llu", (unsigned long long)jsl_runner__total_mb(p) << 20);
	if (p->application || p->streams > 0)
		jsl_runner__arg(c, JSL_BOX_OPEN_FILES "%llu",
				(unsigned long long)jsl_runner__open_files(p));
}
