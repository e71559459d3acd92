/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Metadata of a member; see meta.h.
 *
 *	0 version = 1   1 flags (META_VOTER and so on)   2 role   3 unused
 *	4 slots (4)   8 leader epoch (8)   16 leader id (8)   24 app length (2)   26 app
 *
 * With META_FEATURES, the features (8) come next. With META_ANNOUNCED, a count (1) and as
 * many addresses (16) with their ports (2) follow. A report may follow them:
 *
 *	0 flags (bit 0: bound)   1 journal   2 voters   3 conditions (4)   7 history (8)
 *	15 list (8)
 */

#include <string.h>

#include <jsl/err.h>

#include "cluster/meta.h"

#define META_VERSION   1
#define META_VOTER     0x01
#define META_UNFIT     0x02 /* a node of an older version takes the worker for fit */
#define META_REQUESTS  0x04
#define META_FEATURES  0x08
#define META_ANNOUNCED 0x10
#define META_BACKS_OFF 0x20
#define META_KNOWS_Q16 0x40
#define ADDR_LEN       18
#define FEATURES_LEN   8
#define META_FIXED     26
#define REPORT_BOUND   0x01
#define REPORT_LEN     23

static void put(uint8_t *buf, uint64_t value, int bytes)
{
	for (int i = 0; i < bytes; i++)
		buf[i] = (uint8_t)(value >> (8 * i));
}

static uint64_t get(const uint8_t *buf, int bytes)
{
	uint64_t value = 0;

	for (int i = 0; i < bytes; i++)
		value |= (uint64_t)buf[i] << (8 * i);
	return value;
}

static size_t encode_report(const struct jsl_cluster_report *r, uint8_t *buf)
{
	if (!r->stamp.knows_ids)
		return 0;
	buf[0] = r->stamp.bound ? REPORT_BOUND : 0;
	buf[1] = (uint8_t)r->journal;
	buf[2] = r->n_voters;
	put(buf + 3, r->conditions, 4);
	put(buf + 7, r->stamp.history, 8);
	put(buf + 15, r->list, 8);
	return REPORT_LEN;
}

static struct jsl_cluster_report decode_report(const uint8_t *buf, size_t len)
{
	if (len < REPORT_LEN)
		return (struct jsl_cluster_report){0};
	return (struct jsl_cluster_report){
		.stamp = {.knows_ids = true,
			  .bound = (buf[0] & REPORT_BOUND) != 0,
			  .history = get(buf + 7, 8)},
		.journal = buf[1] <= JSL_NODE_JOURNAL_FAILED
				   ? (enum jsl_node_journal_state)buf[1]
				   : JSL_NODE_JOURNAL_NONE,
		.n_voters = buf[2],
		.conditions = (uint32_t)get(buf + 3, 4),
		.list = get(buf + 15, 8)};
}

static size_t encode_announced(const struct jsl_cluster_meta *m, uint8_t *buf)
{
	size_t len = 1;

	buf[0] = m->n_announced;
	for (size_t i = 0; i < m->n_announced; i++, len += ADDR_LEN) {
		memcpy(buf + len, m->announced[i].ip, 16);
		put(buf + len + 16, m->announced[i].port, 2);
	}
	return len;
}

/* Returns the bytes that it has used, or 0 if they are malformed. */
static size_t decode_announced(struct jsl_cluster_meta *m, const uint8_t *buf, size_t len)
{
	size_t used = 1;

	if (len == 0 || buf[0] > JSL_NODE_ANNOUNCED_MAX || buf[0] > (len - 1) / ADDR_LEN)
		return 0;
	m->n_announced = buf[0];
	for (size_t i = 0; i < m->n_announced; i++, used += ADDR_LEN) {
		memcpy(m->announced[i].ip, buf + used, 16);
		m->announced[i].port = (uint16_t)get(buf + used + 16, 2);
	}
	return used;
}

size_t jsl_cluster_meta_encode(const struct jsl_cluster_meta *m, uint8_t *buf)
{
	size_t len = META_FIXED + m->app_len;

	buf[0] = META_VERSION;
	buf[1] = (uint8_t)((m->voter ? META_VOTER : 0) | (m->unfit ? META_UNFIT : 0) |
			   (m->backs_off ? META_BACKS_OFF : 0) |
			   (m->knows_backoff ? META_KNOWS_Q16 : 0) |
			   (m->takes_requests ? META_REQUESTS : 0) |
			   (m->features != 0 ? META_FEATURES : 0) |
			   (m->n_announced > 0 ? META_ANNOUNCED : 0));
	buf[2] = (uint8_t)m->role;
	buf[3] = 0;
	put(buf + 4, m->slots, 4);
	put(buf + 8, m->leader.epoch, 8);
	put(buf + 16, m->leader.id, 8);
	put(buf + 24, m->app_len, 2);
	memcpy(buf + META_FIXED, m->app, m->app_len);
	if (m->features != 0) {
		put(buf + len, m->features, FEATURES_LEN);
		len += FEATURES_LEN;
	}
	if (m->n_announced > 0)
		len += encode_announced(m, buf + len);
	return len + encode_report(&m->report, buf + len);
}

int jsl_cluster_meta_decode(struct jsl_cluster_meta *ret_m, const void *data, size_t len)
{
	struct jsl_cluster_meta m = {0};
	const uint8_t *buf = data;
	size_t used;

	if (len < META_FIXED || buf[0] < META_VERSION || buf[2] > JSL_ELECTION_OBSERVING)
		return JSL_E_MALFORMED;
	m.voter = buf[1] & META_VOTER;
	m.unfit = buf[1] & META_UNFIT;
	m.backs_off = buf[1] & META_BACKS_OFF;
	m.knows_backoff = buf[1] & META_KNOWS_Q16;
	m.takes_requests = buf[1] & META_REQUESTS;
	m.role = (enum jsl_election_role)buf[2];
	m.slots = (uint32_t)get(buf + 4, 4);
	m.leader.epoch = get(buf + 8, 8);
	m.leader.id = get(buf + 16, 8);
	m.app_len = (uint16_t)get(buf + 24, 2);
	if (m.app_len > sizeof(m.app) || m.app_len > len - META_FIXED)
		return JSL_E_MALFORMED;
	memcpy(m.app, buf + META_FIXED, m.app_len);
	used = META_FIXED + m.app_len;
	if ((buf[1] & META_FEATURES) != 0 && len - used >= FEATURES_LEN) {
		m.features = get(buf + used, FEATURES_LEN);
		used += FEATURES_LEN;
	}
	if ((buf[1] & META_ANNOUNCED) != 0) {
		size_t more = decode_announced(&m, buf + used, len - used);

		if (more == 0)
			return JSL_E_MALFORMED;
		used += more;
	}
	m.report = decode_report(buf + used, len - used);
	*ret_m = m;
	return 0;
}

const void *jsl_cluster_meta_app(const void *data)
{
	return (const uint8_t *)data + META_FIXED;
}
