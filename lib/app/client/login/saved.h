/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_LOGIN_SAVED_H
#define JSL_CLIENT_LOGIN_SAVED_H

/*
 * The user's saved gateways, in $XDG_CONFIG_HOME/jsl/gateways.json:
 *
 *	{"default": NAME, "gateways": {NAME: {"url": ..., "token": ..., "cacert": ...}}}
 *
 * Writers take a lock and replace the file atomically, so readers need no lock.
 * Functions that return int return 0, or CLIENT_EXIT_USAGE after an error message.
 */

#include <jansson.h>
#include <stdio.h>

/* This gateway always exists, so that users can return to jsl-gateway --dev. */
#define CLIENT_LOCAL_NAME "local"
#define CLIENT_LOCAL_URL  "http://127.0.0.1:8888"

/** Start with zeros. */
struct client_saved {
	char *path;	  /* NULL if the user has no home directory */
	json_t *root;	  /* keeps the fields of newer versions */
	json_t *gateways; /* borrowed from @root; NULL after an error */
	FILE *lock;
};

void client_saved_deinit(struct client_saved *s);

#define client_autosaved __attribute__((cleanup(client_saved_deinit)))

/** Read the file. It is not an error if the file is missing. */
int client_saved_read(struct client_saved *s);

/** Likewise, and exclude other writers until @s is deinitialised. */
int client_saved_lock(struct client_saved *s);

/** Replace the file with @s, which must be locked. */
int client_saved_write(const struct client_saved *s);

/** The name (borrowed) of the default gateway. */
const char *client_saved_default(const struct client_saved *s);

/** A @field (borrowed) of the gateway @name, or NULL. @name may be NULL. */
const char *client_saved_field(const struct client_saved *s, const char *name,
			       const char *field);

/**
 * The name (borrowed) of the gateway whose name or URL is @word, or NULL. If several have
 * that URL and a credential, the default gateway is preferred.
 */
const char *client_saved_find(const struct client_saved *s, const char *word);

#endif
