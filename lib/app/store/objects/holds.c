/* SPDX-License-Identifier: BSD-2-Clause */
/* The listings of a job, a version or a call; see holds.h. */

#include <errno.h>
#include <stdlib.h>

#include <jsl/err.h>

#include "app/store/model/references.h"
#include "app/store/objects/holds.h"
#include "base/rule.h"

/*
 * Lists the files of @r for the owner @number, too. Returns 1, and changes nothing, if no
 * owner has one of them.
 */
static int share(struct jsl_state *st, uint64_t number, const Store__Request *r)
{
	struct jsl_state_owner *owner = jsl_order_get(&st->owners, number);
	struct jsl_state_listing *l;
	int error = 0;

	for (struct jsl_reference ref = {.request = r}; jsl_reference_next(&ref);)
		if (jsl_state_file(st, ref.sha256) == NULL)
			return 1;
	for (struct jsl_reference ref = {.request = r};
	     error == 0 && jsl_reference_next(&ref);)
		if (jsl_state_listing(st, number, ref.sha256) == NULL)
			error = jsl_state_list_file(st, owner, ref.sha256,
						    jsl_state_file(st, ref.sha256)->size,
						    st->now_at, &l);
	return error;
}

int jsl_holds_check_command(struct jsl_state *st, const Store__Command *c,
			    uint64_t number, bool shares, struct jsl_state_effect *e)
{
	jsl_autorelease Store__Request *request =
		jsl_store_unpack(&store__request__descriptor, c->request);
	int r = 1;

	if (request == NULL)
		return JSL_E_CORRUPT;
	if (jsl_state_count_missing_files(st, number, request) == 0 ||
	    !JSL_RULE(S26_APPLY))
		return 0;
	if (shares)
		r = share(st, number, request);
	return r > 0 ? jsl_command_refuse(e, STORE__CODE__NO_FILE) : r;
}

int jsl_holds_reserve(struct jsl_holds *h, const Store__Request *r)
{
	size_t n = 0;

	for (struct jsl_reference ref = {.request = r}; jsl_reference_next(&ref);)
		n++;
	if (n > 0)
		h->of = calloc(n, sizeof(void *));
	return n == 0 || h->of != NULL ? 0 : -ENOMEM;
}

int jsl_holds_take(struct jsl_holds *h, struct jsl_state *st, uint64_t number,
		   const Store__Request *r)
{
	if (jsl_holds_reserve(h, r) < 0)
		return -ENOMEM;
	for (struct jsl_reference ref = {.request = r}; jsl_reference_next(&ref);) {
		struct jsl_state_listing *l = jsl_state_listing(st, number, ref.sha256);

		if (l == NULL)
			return JSL_E_CORRUPT;
		jsl_state_hold_file(st, l);
		h->of[h->n++] = l;
	}
	return 0;
}

int jsl_holds_add(struct jsl_holds *h, struct jsl_state *st, struct jsl_state_listing *l)
{
	struct jsl_state_listing **all = reallocarray(h->of, h->n + 1, sizeof(void *));

	if (all == NULL)
		return -ENOMEM;
	h->of = all;
	h->of[h->n++] = l;
	jsl_state_hold_file(st, l);
	if (h->lent)
		jsl_state_lend_file(l, 1);
	return 0;
}

int jsl_holds_move(struct jsl_holds *h, struct jsl_state *st,
		   struct jsl_state_owner *owner, uint64_t keep_until_at)
{
	bool lent = h->lent;

	jsl_holds_set_lent(h, false);
	for (size_t i = 0; i < h->n; i++) {
		const struct jsl_state_file *f = h->of[i]->file;
		struct jsl_state_listing *l =
			jsl_state_listing(st, owner->key->number, f->sha256);
		int r = 0;

		if (l == NULL)
			r = jsl_state_list_file(st, owner, f->sha256, f->size,
						keep_until_at, &l);
		if (r < 0)
			return r;
		jsl_state_hold_file(st, l);
		jsl_state_release_file(st, h->of[i]);
		h->of[i] = l;
	}
	jsl_holds_set_lent(h, lent);
	return 0;
}

void jsl_holds_set_lent(struct jsl_holds *h, bool lent)
{
	for (size_t i = 0; lent != h->lent && i < h->n; i++)
		jsl_state_lend_file(h->of[i], lent ? 1 : -1);
	h->lent = lent;
}

void jsl_holds_release(struct jsl_holds *h, struct jsl_state *st)
{
	jsl_holds_set_lent(h, false);
	for (size_t i = 0; i < h->n; i++)
		jsl_state_release_file(st, h->of[i]);
	jsl_holds_deinit(h);
}

void jsl_holds_deinit(struct jsl_holds *h)
{
	free(h->of);
	*h = (struct jsl_holds){0};
}
