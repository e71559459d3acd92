/* SPDX-License-Identifier: BSD-2-Clause */
/* The accounts of the owners of logs; see quota.h. */

#include <errno.h>
#include <stdlib.h>

#include "app/logs/quota.h"

struct jsl_logs_account {
	struct jsl_map_node node;
	struct jsl_logs_quota *quota;
	struct jsl_list usages; /* never empty */
	uint64_t bytes;
};

#define account_of(it) jsl_container_of(it, struct jsl_logs_account, node)
#define usage_of(it)   jsl_container_of(it, struct jsl_logs_usage, link)

static struct jsl_logs_account *open_account(struct jsl_logs_quota *q, uint64_t owner)
{
	struct jsl_map_node *node = jsl_map_get(&q->accounts, jsl_key_u64(owner));
	struct jsl_logs_account *a;

	if (node != NULL)
		return account_of(node);
	a = calloc(1, sizeof(*a));
	if (a == NULL || jsl_map_put(&q->accounts, jsl_key_u64(owner), &a->node) < 0) {
		free(a);
		return NULL;
	}
	a->quota = q;
	jsl_list_init(&a->usages);
	return a;
}

int jsl_logs_usage_init(struct jsl_logs_usage *u, struct jsl_logs_quota *q,
			uint64_t owner)
{
	*u = (struct jsl_logs_usage){.account = open_account(q, owner)};
	if (u->account == NULL)
		return -ENOMEM;
	jsl_list_push_back(&u->account->usages, &u->link);
	return 0;
}

void jsl_logs_usage_deinit(struct jsl_logs_usage *u)
{
	struct jsl_logs_account *a = u->account;

	if (a == NULL)
		return;
	jsl_logs_usage_set(u, 0);
	jsl_list_remove(&u->link);
	if (!jsl_list_empty(&a->usages))
		return;
	jsl_map_remove(&a->quota->accounts, &a->node);
	if (a->quota->accounts.count == 0)
		jsl_map_deinit(&a->quota->accounts);
	free(a);
}

void jsl_logs_usage_set(struct jsl_logs_usage *u, uint64_t bytes)
{
	u->account->bytes += bytes - u->bytes;
	u->account->quota->bytes += bytes - u->bytes;
	u->bytes = bytes;
}

static struct jsl_logs_usage *largest_usage(const struct jsl_logs_account *a)
{
	struct jsl_logs_usage *largest = usage_of(a->usages.next);

	jsl_list_foreach (it, &a->usages) {
		if (usage_of(it)->bytes > largest->bytes)
			largest = usage_of(it);
	}
	return largest;
}

struct jsl_logs_usage *jsl_logs_usage_victim(const struct jsl_logs_usage *grown)
{
	const struct jsl_logs_account *a = grown->account;
	const struct jsl_logs_quota *q = a->quota;

	if (a->bytes > q->owner_limit)
		return largest_usage(a);
	if (q->bytes <= q->total_limit)
		return NULL;
	jsl_map_foreach (it, &q->accounts) {
		if (account_of(it)->bytes > a->bytes)
			a = account_of(it);
	}
	return largest_usage(a);
}
