/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_CDS_APP_ARCHIVE_H
#define JSL_RUNNER_CDS_APP_ARCHIVE_H

/*
 * The class archive of an application (W35). An ordinary start lists the classes that it
 * loads, an archiver (job/archiver.h) builds the archive from that list, and later starts
 * map it. This file decides which of these a JVM does.
 *
 * The files are the only durable state. Their names depend on the owner, the code, the
 * JVM options and the JDK, so an archive is never invalidated: it is no longer asked for.
 */

#include "base/list.h"
#include "runner/cds/app_files.h"
#include "runner/host/host.h"
#include "runner/jvm/profile.h"

struct jsl_runner__app_archives {
	struct jsl_runner__host *host;
	struct jsl_runner__app_files files;
	struct jsl_list all; /* those with users, and those that have failed of late */
};

/** The jobs with the same owner, bundle, options and JDK share one. */
struct jsl_runner__app_archive {
	struct jsl_list link; /* in set->all */
	struct jsl_runner__app_archives *set;
	struct jsl_runner__archive_key id; /* of the owner, the bundle and the options */
	struct jsl_runner__app_name time_name; /* of the bundle */
	const struct jsl_runner__jdk *jdk;
	char function[80]; /* for the log; the name that its first user had */
	uint32_t n_users;
	bool has_archiver;
	bool is_suspect;	/* a start has failed with it, so the next goes without */
	uint32_t strikes;	/* times in a row that such a start has succeeded */
	uint32_t failures;	/* each doubles the pause */
	uint64_t not_before_us; /* nothing is listed or built until then */
	uint64_t remembered_us; /* until when it stays without users */
};

/** What an archive belongs to. All members are borrowed. */
struct jsl_runner__app_identity {
	uint64_t owner;
	struct jsl_bytes bundle; /* its key */
	char *const *options;	 /* ends with NULL */
	const struct jsl_runner__jdk *jdk;
	const char *function; /* only for the log; may be NULL */
};

/** No user may be left. */
void jsl_runner__app_archives_deinit(struct jsl_runner__app_archives *set);

/** The time for the jars of the bundle with the key @bundle: @now_ms of the first call.
 */
uint64_t jsl_runner__app_archives_time(const struct jsl_runner__app_archives *set,
				       struct jsl_bytes bundle, uint64_t now_ms);

/** Find or add an archive, and count one more user. Returns NULL without memory. */
struct jsl_runner__app_archive *
jsl_runner__app_archive_get(struct jsl_runner__app_archives *set,
			    const struct jsl_runner__app_identity *identity);

/** @a may be NULL. */
void jsl_runner__app_archive_put(struct jsl_runner__app_archive *a);

/** The name of the class list, which fits every JDK of the same version. */
struct jsl_runner__app_name
jsl_runner__app_archive_list_name(const struct jsl_runner__app_archive *a);

/** The name of the archive, which fits only the present files of the JDK and the agent.
 */
struct jsl_runner__app_name
jsl_runner__app_archive_name(const struct jsl_runner__app_archive *a);

enum jsl_runner__app_need {
	JSL_APP_NEEDS_NOTHING,
	JSL_APP_NEEDS_LIST,
	JSL_APP_NEEDS_ARCHIVER
};

enum jsl_runner__app_need
jsl_runner__app_archive_need(const struct jsl_runner__app_archive *a);

/**
 * Settle p->sharing, which is LISTS if the JVM could do that. Returns the path of the
 * archive to map (given), or NULL.
 */
char *jsl_runner__app_archive_choose(struct jsl_runner__app_archive *a,
				     struct jsl_runner__profile *p);

/** An instance in a JVM of @p has become ready, or its start has failed. */
void jsl_runner__app_archive_started(struct jsl_runner__app_archive *a,
				     const struct jsl_runner__profile *p, bool is_ready);

/** Store the class @list. Returns false after a line in the log. */
bool jsl_runner__app_archive_add_list(struct jsl_runner__app_archive *a,
				      struct jsl_bytes list);

/** Store the complete archive of @w as @name. */
void jsl_runner__app_archive_add(struct jsl_runner__app_archive *a,
				 struct jsl_runner__app_writer *w,
				 const struct jsl_runner__app_name *name);

/** A JVM could not map the archive. From the second time on, a pause follows. */
void jsl_runner__app_archive_rejected(struct jsl_runner__app_archive *a);

/** Remove the files, log @why, and begin a pause. */
void jsl_runner__app_archive_fail(struct jsl_runner__app_archive *a, const char *why);

#endif
