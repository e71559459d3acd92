/* SPDX-License-Identifier: BSD-2-Clause */
/* Which members lack which listed files (F2, F3); see registrar.h. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/files/registrar.h"
#include "base/rule.h"
#include "base/util.h"

/* A member without a link counts as live for so long. It may have the last copy. */
#define SILENCE_US UINT64_C(10000000)

/* The files that the same members lack. A group is never empty. */
struct group {
	struct jsl_list list;
	uint32_t lacking;
	struct jsl_list files;
	size_t n_files;
};

struct lacked {
	struct jsl_map_node by_hash;
	struct jsl_list in_group;
	struct group *group;
	uint8_t sha256[JSL_FILES_HASH_LEN];
};

static struct group *group_of(const struct jsl_list *it)
{
	return jsl_container_of(it, struct group, list);
}

static struct lacked *file_of(const struct jsl_list *it)
{
	return jsl_container_of(it, struct lacked, in_group);
}

static struct lacked *find(const struct jsl_registrar *r, const uint8_t *sha256)
{
	struct jsl_map_node *n =
		jsl_map_get(&r->lacked, jsl_files_key(r->opts.seed, 0, sha256));

	return n != NULL ? jsl_container_of(n, struct lacked, by_hash) : NULL;
}

static uint32_t who_lacks(const struct lacked *f)
{
	return f != NULL && f->group != NULL ? f->group->lacking : 0;
}

/* ---- reports ---- */

/* Finds or makes a group. Returns NULL without memory. */
static struct group *group_for(struct jsl_registrar *r, uint32_t lacking)
{
	struct group *g;

	jsl_list_foreach (it, &r->groups)
		if (group_of(it)->lacking == lacking)
			return group_of(it);
	g = calloc(1, sizeof(*g));
	if (g == NULL)
		return NULL;
	g->lacking = lacking;
	jsl_list_init(&g->files);
	jsl_list_push_front(&r->groups, &g->list);
	return g;
}

/* Frees @f if no member lacks it, and after an error. */
static int regroup(struct jsl_registrar *r, struct lacked *f, uint32_t lacking)
{
	struct group *from = f->group;

	f->group = lacking != 0 ? group_for(r, lacking) : NULL;
	jsl_list_remove(&f->in_group);
	if (f->group != NULL) {
		jsl_list_push_back(&f->group->files, &f->in_group);
		f->group->n_files++;
	}
	if (from != NULL && --from->n_files == 0) {
		jsl_list_remove(&from->list);
		free(from);
	}
	if (f->group != NULL)
		return 0;
	jsl_map_remove(&r->lacked, &f->by_hash);
	free(f);
	return lacking != 0 ? -ENOMEM : 0;
}

static int note_lack(struct jsl_registrar *r, uint32_t member, const uint8_t *sha256)
{
	struct lacked *f = find(r, sha256);

	if (f == NULL && !r->opts.is_listed(r->opts.arg, sha256))
		return 0; /* the member has not applied its UNLIST yet */
	if (f == NULL) {
		f = calloc(1, sizeof(*f));
		if (f == NULL ||
		    jsl_map_put(&r->lacked, jsl_files_key(r->opts.seed, 0, sha256),
				&f->by_hash) < 0) {
			free(f);
			return -ENOMEM;
		}
		memcpy(f->sha256, sha256, sizeof(f->sha256));
		jsl_list_init(&f->in_group);
	}
	return regroup(r, f, who_lacks(f) | member);
}

int jsl_registrar__take_report(struct jsl_registrar *r, uint32_t member,
			       const Store__FileReport *report)
{
	int err = 0;

	for (size_t i = 0; err == 0 && i < report->lacks.len / JSL_FILES_HASH_LEN; i++)
		err = note_lack(r, member, report->lacks.data + i * JSL_FILES_HASH_LEN);
	for (size_t i = 0; err == 0 && i < report->has.len / JSL_FILES_HASH_LEN; i++) {
		struct lacked *f = find(r, report->has.data + i * JSL_FILES_HASH_LEN);

		if (f != NULL)
			err = regroup(r, f, who_lacks(f) & ~member);
	}
	return err;
}

int jsl_registrar__forget(struct jsl_registrar *r, uint32_t members)
{
	int err = 0;

	jsl_list_foreach_safe (it, &r->groups) {
		struct group *g = group_of(it);
		uint32_t rest = g->lacking & ~members;

		/* The last file frees its group. New groups begin in front of this one.
		 */
		for (size_t n = rest != g->lacking ? g->n_files : 0; n > 0; n--)
			if (regroup(r, file_of(g->files.next), rest) < 0)
				err = -ENOMEM;
	}
	return err;
}

void jsl_registrar_unlist(struct jsl_registrar *r, const uint8_t *sha256)
{
	struct lacked *f = find(r, sha256);

	if (f != NULL)
		(void)regroup(r, f, 0);
}

/* ---- conclusions ---- */

/* The members whose reports cover @last_listing, and all listings before their round. */
static uint32_t reporting(const struct jsl_registrar *r, uint64_t last_listing)
{
	uint32_t set = 0;

	for (size_t i = 0; i < JSL_FILES_MEMBERS_MAX; i++) {
		const struct jsl_registrar_member *m = &r->members[i];

		if (m->has_reported && (m->through >= jsl_max(m->needed, last_listing) ||
					!JSL_RULE(F3_THROUGH)))
			set |= UINT32_C(1) << i;
	}
	return set;
}

/* The members that have scanned their directories since the change began. */
static uint32_t scanned(const struct jsl_registrar *r)
{
	uint32_t set = 0;

	for (size_t i = 0; i < JSL_FILES_MEMBERS_MAX; i++)
		if (r->members[i].scan >= r->last_scan || !JSL_RULE(F3_SCAN))
			set |= UINT32_C(1) << i;
	return set;
}

/* True if all live members are among @known. */
static bool are_all(const struct jsl_registrar *r, uint64_t now_us, uint32_t known)
{
	for (size_t i = 0; i < JSL_FILES_MEMBERS_MAX; i++) {
		const struct jsl_registrar_member *m = &r->members[i];

		if (m->id != 0 && (known >> i & 1) == 0 &&
		    (m->round != 0 || now_us < m->lost_us + SILENCE_US))
			return false;
	}
	return true;
}

uint64_t jsl_registrar_deadline(const struct jsl_registrar *r, uint64_t now_us)
{
	uint64_t at = UINT64_MAX;

	for (size_t i = 0; i < JSL_FILES_MEMBERS_MAX; i++) {
		const struct jsl_registrar_member *m = &r->members[i];

		if (m->id != 0 && m->round == 0 && now_us < m->lost_us + SILENCE_US)
			at = jsl_min(at, m->lost_us + SILENCE_US);
	}
	return at;
}

static bool is_lost(const struct jsl_registrar *r, uint64_t now_us, uint32_t known,
		    uint32_t lacking)
{
	return known != 0 && (known & ~lacking) == 0 &&
	       (are_all(r, now_us, known) || !JSL_RULE(F3_LIVE));
}

bool jsl_registrar_may_change(const struct jsl_registrar *r, uint64_t now_us,
			      uint64_t last_listing)
{
	uint32_t known = reporting(r, last_listing) & scanned(r);

	if (!jsl_registrar__is_majority(known, r->next))
		return false;
	jsl_list_foreach (it, &r->groups) {
		uint32_t lacking = group_of(it)->lacking;

		if (!jsl_registrar__is_majority(known & ~lacking, r->next) &&
		    !is_lost(r, now_us, known, lacking))
			return false;
	}
	return true;
}

static void count(const struct jsl_registrar *r, uint32_t holders, uint64_t n_files,
		  struct jsl_files_health *h)
{
	h->incomplete += (r->voters & ~holders) != 0 ? n_files : 0;
	h->endangered += !jsl_registrar__is_majority(holders, r->voters) ? n_files : 0;
}

static void count_lost(const struct group *g, struct jsl_files_health *h)
{
	h->lost += g->n_files;
	jsl_list_foreach (it, &g->files) {
		if (h->n_lost_names == JSL_FILES_LOST_MAX)
			return;
		memcpy(h->lost_names[h->n_lost_names++], file_of(it)->sha256,
		       JSL_FILES_HASH_LEN);
	}
}

void jsl_registrar_health(const struct jsl_registrar *r, uint64_t now_us,
			  uint64_t n_files, struct jsl_files_health *ret_health)
{
	uint32_t known = reporting(r, 0);

	*ret_health = (struct jsl_files_health){0};
	for (size_t i = 0; n_files > 0 && i < JSL_FILES_MEMBERS_MAX; i++)
		if (r->members[i].no_room && (r->voters >> i & 1) != 0)
			ret_health->no_room[ret_health->n_no_room++] = r->members[i].id;
	count(r, known, n_files - r->lacked.count, ret_health);
	jsl_list_foreach (it, &r->groups) {
		const struct group *g = group_of(it);

		count(r, known & ~g->lacking, g->n_files, ret_health);
		if (is_lost(r, now_us, known, g->lacking))
			count_lost(g, ret_health);
	}
}

bool jsl_registrar_is_lost(const struct jsl_registrar *r, uint64_t now_us,
			   const uint8_t *sha256)
{
	return is_lost(r, now_us, reporting(r, 0), who_lacks(find(r, sha256)));
}

size_t jsl_registrar_holders(const struct jsl_registrar *r, const uint8_t *sha256,
			     uint64_t ret_ids[JSL_FILES_MEMBERS_MAX])
{
	uint32_t holders = reporting(r, 0) & ~who_lacks(find(r, sha256));
	size_t n = 0;

	for (size_t i = 0; i < JSL_FILES_MEMBERS_MAX; i++)
		if (holders >> i & 1)
			ret_ids[n++] = r->members[i].id;
	return n;
}
