/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_BASE_CLIENT_H
#define JSL_CLIENT_BASE_CLIENT_H

/*
 * The settings, exit codes and limits that apply to all commands. jsl-client sends HTTP
 * requests to one gateway and does not trust the responses: their size is limited, and
 * control characters in them appear on a terminal in a visible form.
 */

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

#include <jsl/err.h>
#include <jsl/job.h>

/* Exit codes in addition to those of the programs that run. */
#define CLIENT_EXIT_USAGE   2
#define CLIENT_EXIT_TIME    124
#define CLIENT_EXIT_CLUSTER 125
#define CLIENT_EXIT_COMPILE 126

#define CLIENT_BODY_MAX	 (256u << 20) /* bytes of an answer in memory */
#define CLIENT_TOKEN_MAX 4096	      /* bytes of a token */

struct client_report;

/** Options for all commands. The strings are borrowed from main(). */
struct client {
	const char *url;	      /* of the gateway; it may have a password */
	const char *gateway;	      /* the same without credentials, for messages */
	const char *name;	      /* of the saved gateway; NULL if it is not saved */
	const char *gateway_source;   /* what has selected the gateway */
	const char *token;	      /* NULL for none */
	const char *token_source;     /* its file or environment variable */
	bool is_login;		      /* the token is saved, or about to be */
	const char *ca_file;	      /* trusted authorities; NULL: those of the system */
	const char *jdk;	      /* NULL: the default one */
	bool raw;		      /* pass control characters to a terminal */
	bool json;		      /* print answers as JSON */
	bool follows_log;	      /* the log will show the startup output */
	unsigned retry_s;	      /* how long a failed request is repeated */
	struct client_report *report; /* gets the ended job; NULL without --junit-xml */
	const char *outputs;	      /* the directory for collected files; NULL: none */
};

#endif
