/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_GRADING_JUDGEMENT_H
#define JSL_RUNNER_GRADING_JUDGEMENT_H

/*
 * Puts the result of a checker into that of its program (S35). Only the exit codes 42 and
 * 43 are verdicts, so a checker that fails never gives a wrong answer. It uses no process
 * and no clock. All texts together fit the room that the store has for a case.
 */

#include "runner/result/result.h"

#define JSL_RUNNER__FEEDBACK_FILES 2
#define JSL_RUNNER__FEEDBACK_MAX   1000 /* bytes of each text of a checker */

/**
 * The checker has ended with the result @checker, and has written the files @feedback.
 * Returns 0 or -ENOMEM.
 */
int jsl_runner__judge_run(struct jsl_runner__result *res,
			  const struct jsl_result *checker,
			  const struct jsl_bytes feedback[JSL_RUNNER__FEEDBACK_FILES]);

/** The checker was only compiled and loaded. Its messages stay whole. 0 or -ENOMEM. */
int jsl_runner__judge_compilation(struct jsl_runner__result *res,
				  const struct jsl_result *checker);

#endif
