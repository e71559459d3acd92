/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_MACHINES_SHARED_H
#define JSL_PEER_MACHINES_SHARED_H

/*
 * What all machines have in common (M7): the settings that do not describe one machine,
 * the credentials, and the directory "shared" beside the configuration file.
 */

#include "app/daemon/conf.h"
#include "app/store/model/codec.h"
#include "enroll.pb-c.h"

#define SHARED_ITEMS_MAX 256	    /* settings, and files */
#define SHARED_BYTES_MAX (1u << 20) /* of all files */

/** A file or a directory, and where a configuration has it. */
struct shared_place {
	const char *name;
	const char *setting; /* that names its path; NULL for the token and "shared" */
	bool is_dir;
};

enum { SHARED_SECRET, SHARED_TOKEN, SHARED_PLACES = 6 };

extern const struct shared_place shared_places[SHARED_PLACES];

/** The gateway whose settings count for the peer @self, which may be NULL; or NULL. */
const struct jsl_conf_node *shared_gateway(const struct jsl_conf *conf,
					   const struct jsl_conf_node *self);

/** The path that @conf has for the place @index (borrowed), or NULL. */
const char *shared_path(const struct jsl_conf *conf, const struct jsl_conf_node *self,
			size_t index);

/**
 * The rest of the @name of a shared file after @place: a slash and a path for a
 * directory, and otherwise empty. Returns NULL if the file lies elsewhere.
 */
const char *shared_rest(const struct shared_place *place, const char *name);

/** The path of @name beside the file @config (given), or NULL without memory. */
char *shared_beside(const char *config, const char *name);

/**
 * True if @setting of jsl_conf_each() is shared. Of the gateways, only @gateway counts;
 * it may be NULL.
 */
bool shared_has_setting(const char *setting, const struct jsl_conf_node *gateway);

/**
 * Reads the file at @config anew, and all that its peer @id shares. *@ret_shared is
 * given. Returns 0, or -errno with a line in @errmsg.
 */
int shared_read(Enroll__Shared **ret_shared, const char *config, uint64_t id,
		char errmsg[JSL_CONF_ERRMSG_MAX]);

/** Reads a regular file into *@ret (given; empty on error). Returns 0 or -errno. */
int shared_read_file(const char *path, ProtobufCBinaryData *ret);

/** Calls @fn with the path of each file below @dir, sorted. Returns its first error. */
int shared_each_file(const char *dir, int (*fn)(void *arg, const char *path), void *arg);

/** Wipes and frees @shared. NULL is fine. */
void shared_free(Enroll__Shared *shared);

#endif
