/* SPDX-License-Identifier: BSD-2-Clause */
/* The class archive of an application; see app_archive.h. */

#include "config.h"

#include <assert.h>
#include <endian.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/util.h"
#include "io/hash.h"
#include "io/release.h"
#include "runner/cds/app_archive.h"
#include "runner/files/bundle.h"
#include "runner/jvm/command.h"

#define HOUR_US UINT64_C(3600000000)

enum {
	STRIKES_MAX = 2,
	DOUBLINGS_MAX = 6,     /* of a pause of one hour */
	REMEMBERED_H = 7 * 24, /* longer than any pause */
	LIST_DISK_MB_MIN = 64  /* the list must not crowd the application's /tmp */
};

#define archive_of(it) jsl_container_of(it, struct jsl_runner__app_archive, link)

/* ---- names ---- */

static bool make_key(struct jsl_runner__archive_key *ret_key,
		     const struct jsl_bytes *parts, size_t n)
{
	uint8_t hash[JSL_IO_SHA256_LEN];

	if (jsl_io_sha256_parts(parts, n, hash) != 0)
		return false;
	jsl_hex(hash, (sizeof(ret_key->text) - 1) / 2, ret_key->text);
	return true;
}

static bool make_id(struct jsl_runner__archive_key *ret_id,
		    const struct jsl_runner__app_identity *identity)
{
	uint64_t owner = htobe64(identity->owner);
	struct jsl_bytes parts[2 + JSL_SPEC_JVM_OPTIONS_MAX] = {{&owner, sizeof(owner)},
								identity->bundle};
	size_t n = 2;

	for (char *const *option = identity->options; *option != NULL; option++)
		parts[n++] = (struct jsl_bytes){*option, strlen(*option) + 1};
	return make_key(ret_id, parts, n);
}

/** Without a @key, the name is one that no file can have. */
static struct jsl_runner__app_name name_of(const struct jsl_runner__archive_key *key,
					   const char *suffix)
{
	struct jsl_runner__app_name name = {"none/none"};

	if (key != NULL)
		snprintf(name.text, sizeof(name.text), "%s.%.7s", key->text, suffix);
	return name;
}

struct jsl_runner__app_name
jsl_runner__app_archive_list_name(const struct jsl_runner__app_archive *a)
{
	const struct jsl_bytes parts[] = {{a->id.text, sizeof(a->id.text)},
					  {a->jdk->version, strlen(a->jdk->version)}};
	struct jsl_runner__archive_key key;

	return name_of(make_key(&key, parts, JSL_COUNT(parts)) ? &key : NULL, "classes");
}

struct jsl_runner__app_name
jsl_runner__app_archive_name(const struct jsl_runner__app_archive *a)
{
	const struct jsl_runner__host *host = a->set->host;
	struct jsl_runner__archive_key key;
	int err = jsl_runner__archive_key(&key, a->jdk, host->jar,
					  jsl_runner__command_jar(host), a->id.text);

	return name_of(err == 0 ? &key : NULL, "jsa");
}

/* ---- users ---- */

static void free_archive(struct jsl_runner__app_archive *a)
{
	assert(a->n_users == 0);
	jsl_list_remove(&a->link);
	free(a);
}

void jsl_runner__app_archives_deinit(struct jsl_runner__app_archives *set)
{
	if (set->files.dir == NULL)
		return;
	jsl_list_foreach_safe (it, &set->all)
		free_archive(archive_of(it));
	free(set->files.dir);
}

static struct jsl_runner__app_archive *find(const struct jsl_runner__app_archives *set,
					    const struct jsl_runner__archive_key *id,
					    const struct jsl_runner__jdk *jdk)
{
	jsl_list_foreach (it, &set->all)
		if (archive_of(it)->jdk == jdk &&
		    strcmp(archive_of(it)->id.text, id->text) == 0)
			return archive_of(it);
	return NULL;
}

struct jsl_runner__app_archive *
jsl_runner__app_archive_get(struct jsl_runner__app_archives *set,
			    const struct jsl_runner__app_identity *identity)
{
	struct jsl_runner__app_archive *a;
	struct jsl_runner__archive_key id;

	if (!make_id(&id, identity))
		return NULL;
	a = find(set, &id, identity->jdk);
	if (a == NULL) {
		a = malloc(sizeof(*a));
		if (a == NULL)
			return NULL;
		*a = (struct jsl_runner__app_archive){
			.set = set,
			.id = id,
			.time_name = jsl_runner__app_time_name(identity->bundle),
			.jdk = identity->jdk};
		snprintf(a->function, sizeof(a->function), "%s",
			 identity->function != NULL ? identity->function
						    : "an application");
		jsl_list_push_back(&set->all, &a->link);
	}
	a->n_users++;
	return a;
}

void jsl_runner__app_archive_put(struct jsl_runner__app_archive *a)
{
	struct jsl_list *all;

	if (a == NULL)
		return;
	a->n_users--;
	all = &a->set->all;
	jsl_list_foreach_safe (it, all)
		if (archive_of(it)->n_users == 0 &&
		    jsl_now_us() >= archive_of(it)->remembered_us)
			free_archive(archive_of(it));
}

/* ---- starts ---- */

static bool touch(const struct jsl_runner__app_archive *a,
		  struct jsl_runner__app_name name)
{
	return jsl_runner__app_touch(&a->set->files, &name);
}

/* It marks the files as used. The time comes last, so that it outlasts the archive. */
enum jsl_runner__app_need
jsl_runner__app_archive_need(const struct jsl_runner__app_archive *a)
{
	bool has_list = touch(a, jsl_runner__app_archive_list_name(a));
	bool has_archive = touch(a, jsl_runner__app_archive_name(a));

	(void)touch(a, a->time_name);
	if (has_archive || a->has_archiver || jsl_now_us() < a->not_before_us)
		return JSL_APP_NEEDS_NOTHING;
	return has_list ? JSL_APP_NEEDS_ARCHIVER : JSL_APP_NEEDS_LIST;
}

char *jsl_runner__app_archive_choose(struct jsl_runner__app_archive *a,
				     struct jsl_runner__profile *p)
{
	struct jsl_runner__app_name name = jsl_runner__app_archive_name(a);
	char *path = NULL;

	if (p->bundle->has_agent || p->disk_mb < LIST_DISK_MB_MIN ||
	    jsl_runner__app_archive_need(a) != JSL_APP_NEEDS_LIST)
		p->sharing = JSL_SHARING_NONE;
	if (!a->is_suspect && touch(a, name))
		path = jsl_runner__app_path(&a->set->files, &name);
	if (path != NULL)
		p->sharing = JSL_SHARING_MAPS;
	return path;
}

static void remember(struct jsl_runner__app_archive *a)
{
	a->remembered_us = jsl_now_us() + REMEMBERED_H * HOUR_US;
}

static void discard(struct jsl_runner__app_archive *a, const char *why)
{
	struct jsl_runner__app_name list = jsl_runner__app_archive_list_name(a);
	struct jsl_runner__app_name archive = jsl_runner__app_archive_name(a);

	jsl_log_write(&a->set->host->log, JSL_LOG_WARN, "runner",
		      "no class archive of %s: %s", a->function, why);
	jsl_runner__app_remove(&a->set->files, &list);
	jsl_runner__app_remove(&a->set->files, &archive);
	if (a->failures > 0)
		a->not_before_us = jsl_now_us() +
				   (HOUR_US << jsl_min(a->failures - 1, DOUBLINGS_MAX));
	a->failures++;
	a->strikes = 0;
	a->is_suspect = false;
	remember(a);
}

/* Several JVMs may have tried the same file. */
void jsl_runner__app_archive_rejected(struct jsl_runner__app_archive *a)
{
	if (touch(a, jsl_runner__app_archive_name(a)))
		discard(a, "Java could not map it");
}

void jsl_runner__app_archive_fail(struct jsl_runner__app_archive *a, const char *why)
{
	a->failures = jsl_max(a->failures, 1);
	discard(a, why);
}

/* Most starts fail for other reasons, such as a database that is down. */
void jsl_runner__app_archive_started(struct jsl_runner__app_archive *a,
				     const struct jsl_runner__profile *p, bool is_ready)
{
	if (p->sharing == JSL_SHARING_MAPS && is_ready) {
		a->strikes = 0;
		a->is_suspect = false;
	} else if (p->sharing == JSL_SHARING_MAPS) {
		a->is_suspect = true;
		remember(a);
	} else if (a->is_suspect) {
		a->is_suspect = false;
		a->strikes += is_ready;
	}
	if (a->strikes == STRIKES_MAX)
		jsl_runner__app_archive_fail(a, "the application starts only without it");
}

/* ---- files ---- */

/**
 * The files of running instances stay, even if the new file of @a has to go instead.
 * @a may be NULL.
 */
static void prune(const struct jsl_runner__app_archives *set,
		  const struct jsl_runner__app_archive *a)
{
	jsl_list_foreach (it, &set->all) {
		const struct jsl_runner__app_archive *other = archive_of(it);

		if (other->n_users > 0 && (a == NULL || other != a))
			(void)jsl_runner__app_archive_need(other);
	}
	jsl_runner__app_prune(&set->files);
}

uint64_t jsl_runner__app_archives_time(const struct jsl_runner__app_archives *set,
				       struct jsl_bytes bundle, uint64_t now_ms)
{
	struct jsl_runner__app_name name = jsl_runner__app_time_name(bundle);
	uint64_t time_ms;

	if (set->files.dir == NULL)
		return now_ms;
	time_ms = jsl_runner__app_keep_time(&set->files, &name, now_ms);
	if (time_ms == now_ms)
		prune(set, NULL);
	return time_ms;
}

static bool store(struct jsl_runner__app_archive *a, struct jsl_runner__app_writer *w,
		  const struct jsl_runner__app_name *name)
{
	int err = jsl_runner__app_commit(&a->set->files, w, name);

	(void)touch(a, a->time_name);
	prune(a->set, a);
	if (err == 0 && touch(a, *name))
		return true;
	jsl_runner__app_archive_fail(
		a, err != 0 ? jsl_strerror(err)
			    : "the archives of running instances fill the cache; raise "
			      "runner { class-archives-mb }");
	return false;
}

bool jsl_runner__app_archive_add_list(struct jsl_runner__app_archive *a,
				      struct jsl_bytes list)
{
	struct jsl_runner__app_name name = jsl_runner__app_archive_list_name(a);
	struct jsl_runner__app_writer w = {.fd = -1};
	int err = jsl_runner__app_write(&a->set->files, &w, list);

	if (err == 0)
		return store(a, &w, &name);
	jsl_io_close(&w.fd);
	jsl_runner__app_archive_fail(a, jsl_strerror(err));
	return false;
}

void jsl_runner__app_archive_add(struct jsl_runner__app_archive *a,
				 struct jsl_runner__app_writer *w,
				 const struct jsl_runner__app_name *name)
{
	if (store(a, w, name))
		jsl_log_write(&a->set->host->log, JSL_LOG_INFO, "runner",
			      "class archive of %s: built, %u MB", a->function,
			      (unsigned int)(w->bytes >> 20));
}
