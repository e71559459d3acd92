/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_ID_H
#define JSL_STORE_ID_H

/*
 * The ids of jobs, calls and runs (S10). The id of a job or a call consists of random
 * bytes and two zeros. The id of a run has the index of its case in place of the zeros,
 * most significant byte first. So a leader finds the job and the case of any run that a
 * worker reports, without a table.
 */

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include <jsl/queue.h>

#define JSL_STORE_ID_LEN 16
/* To make the id of a job, fill this many bytes at random and leave the others zero. */
#define JSL_STORE_ID_RANDOM_LEN 14

/** The index of the case that the run @id executes; 0 in a job without cases. */
static inline uint32_t jsl_store_case_index(const uint8_t id[JSL_STORE_ID_LEN])
{
	return (uint32_t)id[JSL_STORE_ID_RANDOM_LEN] << 8 |
	       id[JSL_STORE_ID_RANDOM_LEN + 1];
}

/** True if @id has the form of the id of a job or a call. */
static inline bool jsl_store_is_job_id(const uint8_t id[JSL_STORE_ID_LEN])
{
	return jsl_store_case_index(id) == 0;
}

/** The id of the run of the case @index of @job. */
static inline struct jsl_queue_id jsl_store_run_id(const uint8_t job[JSL_STORE_ID_LEN],
						   uint32_t index)
{
	struct jsl_queue_id id;

	memcpy(id.bytes, job, JSL_STORE_ID_RANDOM_LEN);
	id.bytes[JSL_STORE_ID_RANDOM_LEN] = (uint8_t)(index >> 8);
	id.bytes[JSL_STORE_ID_RANDOM_LEN + 1] = (uint8_t)index;
	return id;
}

/** The id of the job or call to which @run belongs. */
static inline struct jsl_queue_id jsl_store_job_id(const uint8_t run[JSL_STORE_ID_LEN])
{
	return jsl_store_run_id(run, 0);
}

#endif
