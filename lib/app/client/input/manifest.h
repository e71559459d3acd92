/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_MANIFEST_H
#define JSL_CLIENT_INPUT_MANIFEST_H

/* Reads what the client needs from the manifest of a jar. */

#include <jansson.h>
#include <stdbool.h>

#include <jsl/job.h>

struct client_manifest {
	bool has_main_class;
	bool has_boot_launcher; /* the Main-Class is Spring Boot's launcher for jars */
	json_t *class_path;	/* the entries of Class-Path, with their %XX decoded */
};

#define client_automanifest __attribute__((cleanup(client_manifest_deinit)))

/** Parse the main section of @text. Malformed lines are ignored. */
struct client_manifest client_manifest_parse(struct jsl_bytes text);

/** The manifest of @jar. It is empty for a damaged jar, which a worker will explain. */
struct client_manifest client_manifest_read(const char *jar);

void client_manifest_deinit(struct client_manifest *m);

/** Whether the regular file @jar has its index, which is written last. */
bool client_jar_is_complete(const char *jar);

/**
 * Resolve the class path @entry against the directory of the relative path @from. The
 * result (given) has no ".", ".." or empty parts, and is "" for the top directory.
 * Returns NULL if the entry is absolute, is a URL, or leaves the top directory.
 */
char *client_class_path_resolve(const char *from, const char *entry);

#endif
