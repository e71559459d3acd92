/* SPDX-License-Identifier: BSD-2-Clause */
/* The log in memory; see log.h. */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/util.h"
#include "journal/log.h"

static struct jsl_journal_entry *slot(const struct jsl_journal__log *l, uint64_t index)
{
	assert(index > l->base.index && index <= jsl_journal__last_index(l));
	return &l->slots[l->first + (size_t)(index - l->base.index) - 1];
}

struct jsl_journal_position jsl_journal__log_last(const struct jsl_journal__log *l)
{
	if (l->n == 0)
		return l->base;
	return (struct jsl_journal_position){.epoch = l->slots[l->first + l->n - 1].epoch,
					     .index = jsl_journal__last_index(l)};
}

const struct jsl_journal_entry *jsl_journal__log_get(const struct jsl_journal__log *l,
						     uint64_t index)
{
	if (index <= l->base.index || index > jsl_journal__last_index(l))
		return NULL;
	return slot(l, index);
}

uint64_t jsl_journal__log_epoch(const struct jsl_journal__log *l, uint64_t index)
{
	const struct jsl_journal_entry *e = jsl_journal__log_get(l, index);

	if (e != NULL)
		return e->epoch;
	return index == l->base.index ? l->base.epoch : 0;
}

uint64_t jsl_journal__log_end(const struct jsl_journal__log *l, uint64_t index)
{
	return index <= l->base.index ? l->base_end : slot(l, index)->end;
}

uint64_t jsl_journal__log_bytes(const struct jsl_journal__log *l, uint64_t after,
				uint64_t to)
{
	return jsl_journal__log_end(l, to) - jsl_journal__log_end(l, after);
}

uint64_t jsl_journal__log_tail(const struct jsl_journal__log *l, uint64_t after)
{
	return jsl_journal__log_bytes(l, after, jsl_journal__last_index(l));
}

/* Makes room for one more entry, by moving the entries to the front or by growing. */
static int make_room(struct jsl_journal__log *l)
{
	size_t cap = l->cap == 0 ? 64 : l->cap * 2;
	struct jsl_journal_entry *slots;

	if (l->first + l->n < l->cap)
		return 0;
	if (l->first > l->cap / 2) {
		memmove(l->slots, l->slots + l->first, l->n * sizeof(*l->slots));
		l->first = 0;
		return 0;
	}
	slots = realloc(l->slots, cap * sizeof(*slots));
	if (slots == NULL)
		return -ENOMEM;
	l->slots = slots;
	l->cap = cap;
	return 0;
}

int jsl_journal__log_append(struct jsl_journal__log *l, const struct jsl_journal_entry *e)
{
	uint64_t end = jsl_journal__log_end(l, jsl_journal__last_index(l));
	struct jsl_journal_entry *to;
	int r = make_room(l);

	if (r < 0)
		return r;
	to = &l->slots[l->first + l->n++];
	*to = *e;
	jsl_blob_ref(to->data);
	to->end = end + jsl_journal__cost(e->data);
	to->duplicate = false;
	return 0;
}

void jsl_journal__log_set_duplicate(struct jsl_journal__log *l, uint64_t index)
{
	slot(l, index)->duplicate = true;
}

void jsl_journal__log_truncate(struct jsl_journal__log *l, uint64_t last)
{
	assert(last >= l->base.index);
	while (jsl_journal__last_index(l) > last)
		jsl_blob_unref(l->slots[l->first + --l->n].data);
}

void jsl_journal__log_trim(struct jsl_journal__log *l, uint64_t index)
{
	while (l->n > 0 && l->base.index < index) {
		const struct jsl_journal_entry *e = &l->slots[l->first];

		l->base = (struct jsl_journal_position){e->epoch, l->base.index + 1};
		l->base_end = e->end;
		jsl_blob_unref(e->data);
		l->first++;
		l->n--;
	}
}

void jsl_journal__log_reset(struct jsl_journal__log *l, struct jsl_journal_position at)
{
	l->base_end = jsl_journal__log_end(l, jsl_journal__last_index(l));
	jsl_journal__log_truncate(l, l->base.index);
	l->base = at;
	l->first = 0;
}

void jsl_journal__log_deinit(struct jsl_journal__log *l)
{
	jsl_journal__log_truncate(l, l->base.index);
	free(l->slots);
}

size_t jsl_journal__log_batch(const struct jsl_journal__log *l, uint64_t from,
			      uint64_t to, uint64_t max)
{
	size_t n = 0;

	while (from + n <= to && n < JSL_JOURNAL_BATCH_MAX &&
	       (n == 0 || jsl_journal__log_bytes(l, from - 1, from + n) <= max))
		n++;
	return n;
}

/* The last index up to @to with at most @epoch, by binary search; else the base. */
static uint64_t last_of(const struct jsl_journal__log *l, uint64_t epoch, uint64_t to)
{
	uint64_t low = l->base.index, high = to;

	while (low < high) {
		uint64_t middle = high - (high - low) / 2;

		if (slot(l, middle)->epoch <= epoch)
			low = middle;
		else
			high = middle - 1;
	}
	return low;
}

size_t
jsl_journal__log_epoch_ends(const struct jsl_journal__log *l, uint64_t last,
			    struct jsl_journal_position ret_ends[JSL_JOURNAL_EPOCHS_MAX])
{
	uint64_t epoch = jsl_journal__log_epoch(l, last);
	size_t n = 0;

	while (epoch != 0 && n < JSL_JOURNAL_EPOCHS_MAX) {
		ret_ends[n++] = (struct jsl_journal_position){epoch, last};
		if (last == l->base.index)
			break;
		last = last_of(l, epoch - 1, last);
		epoch = jsl_journal__log_epoch(l, last);
		if (epoch == ret_ends[n - 1].epoch)
			break; /* this epoch began before the base */
	}
	return n;
}

uint64_t jsl_journal__log_match(const struct jsl_journal__log *l,
				const struct jsl_journal_position *ends, size_t n)
{
	uint64_t last = jsl_journal__last_index(l);

	for (size_t i = 0; i < n; i++) {
		uint64_t to = jsl_min(last, ends[i].index);
		uint64_t at;

		if (to < l->base.index)
			break;
		at = last_of(l, ends[i].epoch, to);
		if (jsl_journal__log_epoch(l, at) == ends[i].epoch)
			return at;
	}
	return 0;
}
