/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_MERGE_H
#define JSL_STORE_MODEL_MERGE_H

/*
 * Merges a partial request with the request of a stored version, for PATCH.
 *
 * S44. The result keeps each stored field that the request neither names, resets nor
 * contradicts. Unlike a job that brings code to a function (plan.h), new code keeps the
 * entry point and the layout of the stored code.
 */

#include "app/store/model/plan.h"

/** The first of the resets of @rpc that names no field that can be reset, or NULL. */
const char *jsl_merge_bad_reset(const Store__RpcRequest *rpc);

/** Gives @own the defaults of the function-wide settings (S24) that @rpc resets. */
void jsl_merge_reset_settings(Store__Request *own, const Store__RpcRequest *rpc);

/** True if @own and the resets of @rpc concern only such settings, and no version. */
bool jsl_merge_is_only_settings(const Store__Request *own, const Store__RpcRequest *rpc);

/**
 * Makes the request of @p the merge of @own and the resets of @rpc with @stored.
 * Afterwards
 * @p also points into itself.
 */
void jsl_merge(struct jsl_plan *p, const Store__Request *own,
	       const Store__RpcRequest *rpc, const Store__Request *stored);

#endif
