/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_ID_H
#define JSL_STORE_MODEL_ID_H

/*
 * The ids of jobs, calls and runs (S10). The id of a job or a call consists of random
 * bytes and two zeros. The id of a run has a number in place of the zeros, most
 * significant byte first. Its low 10 bits are the index of the case, and the next 5 count
 * the failures before the run (S31). So a leader finds the job and the case of any run
 * that a worker reports, without a table. The highest bit is the mark of a call (S25).
 */

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include <jsl/queue.h>

#define JSL_STORE_ID_LEN 16
/* To make the id of a job, fill this many bytes at random and leave the others zero. */
#define JSL_STORE_ID_RANDOM_LEN 14

#define JSL_STORE_ID_CASE_BITS 10
#define JSL_STORE_ID_MARK      0x8000U

static inline uint32_t jsl_store__id_number(const uint8_t id[JSL_STORE_ID_LEN])
{
	return (uint32_t)id[JSL_STORE_ID_RANDOM_LEN] << 8 |
	       id[JSL_STORE_ID_RANDOM_LEN + 1];
}

/** The index of the case that the run @id executes; 0 in a job without cases. */
static inline uint32_t jsl_store_case_index(const uint8_t id[JSL_STORE_ID_LEN])
{
	return jsl_store__id_number(id) & ((1U << JSL_STORE_ID_CASE_BITS) - 1);
}

/** The number of failures of its job before the run @id. */
static inline uint32_t jsl_store_retried(const uint8_t id[JSL_STORE_ID_LEN])
{
	return (jsl_store__id_number(id) & ~JSL_STORE_ID_MARK) >> JSL_STORE_ID_CASE_BITS;
}

/** True if @id has the form of the id of a job or a call. */
static inline bool jsl_store_is_job_id(const uint8_t id[JSL_STORE_ID_LEN])
{
	return jsl_store__id_number(id) == 0;
}

/** True if @id has the form of the id of a call's run. */
static inline bool jsl_store_is_run_of_call(const uint8_t id[JSL_STORE_ID_LEN])
{
	return (jsl_store__id_number(id) & ~JSL_STORE_ID_MARK) == 0;
}

static inline struct jsl_queue_id jsl_store__id(const uint8_t job[JSL_STORE_ID_LEN],
						uint32_t number)
{
	struct jsl_queue_id id;

	memcpy(id.bytes, job, JSL_STORE_ID_RANDOM_LEN);
	id.bytes[JSL_STORE_ID_RANDOM_LEN] = (uint8_t)(number >> 8);
	id.bytes[JSL_STORE_ID_RANDOM_LEN + 1] = (uint8_t)number;
	return id;
}

/** The id of the run of the case @index of @job, after @retried failures. */
static inline struct jsl_queue_id jsl_store_run_id(const uint8_t job[JSL_STORE_ID_LEN],
						   uint32_t index, uint32_t retried)
{
	return jsl_store__id(job, retried << JSL_STORE_ID_CASE_BITS | index);
}

/** The id of the run of @call if its caller gets only the answer. */
static inline struct jsl_queue_id
jsl_store_marked_id(const uint8_t call[JSL_STORE_ID_LEN])
{
	return jsl_store__id(call, JSL_STORE_ID_MARK);
}

/** The id of the job or call to which @run belongs. */
static inline struct jsl_queue_id jsl_store_job_id(const uint8_t run[JSL_STORE_ID_LEN])
{
	return jsl_store_run_id(run, 0, 0);
}

#endif
