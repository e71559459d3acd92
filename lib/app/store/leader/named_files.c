/* SPDX-License-Identifier: BSD-2-Clause */
/* The files of requests at the leader; see named_files.h. */

#include "app/store/leader/named_files.h"
#include "app/store/leader/store_int.h"
#include "app/store/model/references.h"
#include "app/store/objects/holds.h"

static void refuse_missing(struct jsl_store *s, struct jsl_store_waiter *w,
			   const struct jsl_reference *ref)
{
	char field[JSL_REFERENCE_FIELD_MAX], digits[2 * JSL_STORE_HASH_LEN + 1];

	jsl_hex(ref->sha256, JSL_STORE_HASH_LEN, digits);
	jsl_store__refuse(s, w, STORE__CODE__NO_FILE,
			  "%s: there is no file %s; upload it with POST /files",
			  jsl_reference_field(ref, field), digits);
}

bool jsl_store__has_files(struct jsl_store *s, struct jsl_store_waiter *w,
			  const Store__Request *own)
{
	if (jsl_references_exist(own) &&
	    !jsl_store__raise_format(s, JSL_STORE_FORMAT_0_3))
		jsl_store__refuse(s, w, STORE__CODE__UPGRADING,
				  "stored files need the store's format of 0.3; upgrade "
				  "and start all voters");
	for (struct jsl_reference ref = {.request = own};
	     !w->replied && jsl_reference_next(&ref);)
		if (jsl_store__listing(s, w->owner, ref.sha256) == NULL &&
		    JSL_RULE(S26_OWNER))
			refuse_missing(s, w, &ref);
	return !w->replied;
}

void jsl_store__pin_files(struct jsl_store *s, struct jsl_holds *pins, uint64_t owner,
			  const Store__Request *r, const struct jsl_state_version *v)
{
	if (!JSL_RULE(S26_CALL) || !jsl_store__ok(s, jsl_holds_reserve(pins, r)))
		return;
	for (struct jsl_reference ref = {.request = r}; jsl_reference_next(&ref);) {
		struct jsl_state_listing *l = jsl_store__listing(s, owner, ref.sha256);

		if (l == NULL && v != NULL)
			l = jsl_state_listing(&s->state, v->meta->owner, ref.sha256);
		if (l == NULL)
			continue;
		jsl_store__pin_file(s, l);
		pins->of[pins->n++] = l;
	}
}

void jsl_store__unpin_files(struct jsl_store *s, struct jsl_holds *pins)
{
	for (size_t i = 0; i < pins->n; i++)
		jsl_store__unpin_file(s, pins->of[i]);
	jsl_holds_deinit(pins);
}
