/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_DEPLOYMENT_H
#define JSL_CLIENT_OUTPUT_DEPLOYMENT_H

/* Prints the outcome of a change to a function. Each int is an exit code. */

#include "app/client/output/rollout.h"

/**
 * The URLs of the newest version of @function, as a list (given) that begins with the
 * one below /fn/. It is empty for a program, which is mostly used through `call`.
 */
json_t *client_function_urls(const struct client *c, const json_t *function);

/** Print a note if @request has restored a version, or has not added one. */
void client_deployment_print_effect(const json_t *request, const json_t *function,
				    bool is_new);

/** Print NAME@VERSION of the @function that @request has stored, and notes on stderr. */
int client_deployment_print(const struct client *c, const json_t *request,
			    const json_t *function);

/**
 * Print why the change has failed. Code that does not compile or start is printed as by
 * `run`. @project has the local sources, or is NULL.
 */
int client_deployment_print_refusal(const struct client_rollout *rollout,
				    const struct client_reply *reply,
				    const struct client_project *project);

/** Print a note if the API key that owns @function has been deleted. */
void client_print_deleted_owner(const json_t *function);

#endif
