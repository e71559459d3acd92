/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Datagrams with the election and gossip messages in them; see datagram.h. The cores
 * decide what a message means. This file checks only lengths and known values. An IPv4
 * address takes 4 bytes; a missing address takes none.
 */

#include <assert.h>
#include <stdalign.h>

#include "base/util.h"
#include "wire/datagram.h"
#include "wire/wire_int.h"

static void election_fill(Jsl__Pb__Election *pb, const struct jsl_election_message *m)
{
	jsl__pb__election__init(pb);
	pb->kind = m->kind;
	pb->to = m->to;
	pb->round = m->round;
	pb->vote_log_epoch = m->vote.log_epoch;
	pb->vote_log_index = m->vote.log_index;
	pb->vote_id = m->vote.id;
	pb->heard = m->heard;
	pb->role = m->role;
	pb->leader_epoch = m->leader.epoch;
	pb->leader_id = m->leader.id;
	pb->epoch = m->epoch;
	pb->seq = m->seq;
	pb->lease_us = m->lease_us;
	pb->since = m->since;
	pb->promised_to = m->promised_to;
	pb->fresh = m->fresh;
	pb->all_fresh = m->all_fresh;
	pb->record_id = jsl_wire__fixed(m->record_id, sizeof(m->record_id));
	pb->config_hash = jsl_wire__fixed(m->config_hash, sizeof(m->config_hash));
	pb->known = jsl_wire__fixed(m->known[0], sizeof(m->known));
}

static int election_check(const Jsl__Pb__Election *pb)
{
	static const struct jsl_election_message m;

	if (pb->kind < JSL_ELECTION_LOOK || pb->kind > JSL_ELECTION_OTHER_VOTERS ||
	    pb->role > JSL_ELECTION_OBSERVING)
		return JSL_WIRE_UNKNOWN;
	if (!jsl_wire__fixed_ok(pb->record_id, sizeof(m.record_id)) ||
	    !jsl_wire__fixed_ok(pb->config_hash, sizeof(m.config_hash)) ||
	    !jsl_wire__fixed_ok(pb->known, sizeof(m.known)))
		return JSL_E_MALFORMED;
	return 0;
}

static void election_read(const Jsl__Pb__Election *pb, struct jsl_election_message *m)
{
	*m = (struct jsl_election_message){
		.kind = pb->kind,
		.to = pb->to,
		.round = pb->round,
		.vote = {.log_epoch = pb->vote_log_epoch,
			 .log_index = pb->vote_log_index,
			 .id = pb->vote_id},
		.heard = pb->heard,
		.role = pb->role,
		.leader = {.epoch = pb->leader_epoch, .id = pb->leader_id},
		.epoch = pb->epoch,
		.seq = pb->seq,
		.lease_us = pb->lease_us,
		.since = pb->since,
		.promised_to = pb->promised_to,
		.fresh = pb->fresh,
		.all_fresh = pb->all_fresh,
	};
	jsl_wire__fixed_read(pb->record_id, m->record_id, sizeof(m->record_id));
	jsl_wire__fixed_read(pb->config_hash, m->config_hash, sizeof(m->config_hash));
	jsl_wire__fixed_read(pb->known, m->known[0], sizeof(m->known));
}

static const uint8_t v4_prefix[12] = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};

/** A gossip message to be encoded, with everything that it points to. */
struct gossip {
	Jsl__Pb__Gossip pb;
	Jsl__Pb__Addr target;
	Jsl__Pb__Entry *news[JSL_GOSSIP_NEWS_MAX];
	Jsl__Pb__Entry entries[JSL_GOSSIP_NEWS_MAX];
	Jsl__Pb__Addr addrs[JSL_GOSSIP_NEWS_MAX];
	uint8_t buckets[JSL_GOSSIP_BUCKETS * 4];
};

/* Returns @pb, or NULL when @addr is "none". */
static Jsl__Pb__Addr *addr_fill(Jsl__Pb__Addr *pb, const struct jsl_addr *addr)
{
	static const struct jsl_addr none;
	uint8_t *ip = (uint8_t *)addr->ip;

	if (jsl_addr_equal(addr, &none))
		return NULL;
	jsl__pb__addr__init(pb);
	pb->port = addr->port;
	if (memcmp(ip, v4_prefix, sizeof(v4_prefix)) == 0)
		pb->ip = (ProtobufCBinaryData){.len = 4, .data = ip + 12};
	else
		pb->ip = (ProtobufCBinaryData){.len = 16, .data = ip};
	return pb;
}

static bool addr_ok(const Jsl__Pb__Addr *pb)
{
	return pb == NULL ||
	       ((pb->ip.len == 4 || pb->ip.len == 16) && pb->port <= UINT16_MAX);
}

static struct jsl_addr addr_read(const Jsl__Pb__Addr *pb)
{
	struct jsl_addr addr = {0};

	if (pb == NULL)
		return addr;
	addr.port = (uint16_t)pb->port;
	if (pb->ip.len == 4) {
		memcpy(addr.ip, v4_prefix, sizeof(v4_prefix));
		memcpy(addr.ip + 12, pb->ip.data, 4);
	} else {
		memcpy(addr.ip, pb->ip.data, 16);
	}
	return addr;
}

static void entry_fill(Jsl__Pb__Entry *pb, Jsl__Pb__Addr *addr,
		       const struct jsl_gossip_entry *e)
{
	assert(e->meta_len <= JSL_GOSSIP_META_MAX);
	jsl__pb__entry__init(pb);
	pb->id = e->id;
	pb->boot = e->boot;
	pb->incarnation = e->incarnation;
	pb->state = e->state;
	pb->accuser = e->accuser;
	pb->addr = addr_fill(addr, &e->addr);
	pb->meta_version = e->meta_version;
	pb->meta = (ProtobufCBinaryData){.len = e->meta_len, .data = (uint8_t *)e->meta};
}

static int entry_check(const Jsl__Pb__Entry *pb)
{
	if (pb->state < JSL_GOSSIP_ALIVE || pb->state > JSL_GOSSIP_LEFT)
		return JSL_WIRE_UNKNOWN;
	if (pb->meta.len > JSL_GOSSIP_META_MAX)
		return JSL_E_LIMIT;
	return addr_ok(pb->addr) ? 0 : JSL_E_MALFORMED;
}

static void entry_read(const Jsl__Pb__Entry *pb, struct jsl_gossip_entry *e)
{
	memset(e, 0, sizeof(*e));
	e->id = pb->id;
	e->boot = pb->boot;
	e->incarnation = pb->incarnation;
	e->state = pb->state;
	e->accuser = pb->accuser;
	e->addr = addr_read(pb->addr);
	e->meta_version = pb->meta_version;
	e->meta_len = (uint16_t)pb->meta.len;
	if (pb->meta.len > 0)
		memcpy(e->meta, pb->meta.data, pb->meta.len);
}

static ProtobufCBinaryData buckets_fill(uint8_t *bytes, const uint32_t *buckets)
{
	for (size_t i = 0; i < JSL_GOSSIP_BUCKETS * 4; i++)
		bytes[i] = (uint8_t)(buckets[i / 4] >> (8 * (i % 4)));
	return (ProtobufCBinaryData){.len = JSL_GOSSIP_BUCKETS * 4, .data = bytes};
}

static void buckets_read(ProtobufCBinaryData b, uint32_t *buckets)
{
	for (size_t i = 0; i < b.len; i++)
		buckets[i / 4] |= (uint32_t)b.data[i] << (8 * (i % 4));
}

static void gossip_fill(struct gossip *g, const struct jsl_gossip_message *m,
			size_t n_news)
{
	assert(n_news <= JSL_GOSSIP_NEWS_MAX && n_news <= m->n_news);
	jsl__pb__gossip__init(&g->pb);
	g->pb.kind = m->kind;
	g->pb.seq = m->seq;
	g->pb.target = m->target;
	g->pb.target_addr = addr_fill(&g->target, &m->target_addr);
	g->pb.digest = m->digest;
	g->pb.wanted = m->wanted;
	if (m->has_buckets)
		g->pb.buckets = buckets_fill(g->buckets, m->buckets);
	for (size_t i = 0; i < n_news; i++) {
		g->news[i] = &g->entries[i];
		entry_fill(g->news[i], &g->addrs[i], &m->news[i]);
	}
	g->pb.news = g->news;
	g->pb.n_news = n_news;
}

static int gossip_check(const Jsl__Pb__Gossip *pb)
{
	if (pb->kind < JSL_GOSSIP_PING || pb->kind >= JSL_GOSSIP_KIND_END)
		return JSL_WIRE_UNKNOWN;
	if (pb->n_news > JSL_GOSSIP_NEWS_MAX)
		return JSL_E_LIMIT;
	if (!addr_ok(pb->target_addr) ||
	    !jsl_wire__fixed_ok(pb->buckets, JSL_GOSSIP_BUCKETS * 4))
		return JSL_E_MALFORMED;
	for (size_t i = 0; i < pb->n_news; i++) {
		int r = entry_check(pb->news[i]);

		if (r != 0)
			return r;
	}
	return 0;
}

static void gossip_read(const Jsl__Pb__Gossip *pb, struct jsl_gossip_message *m,
			struct jsl_gossip_entry *news)
{
	*m = (struct jsl_gossip_message){
		.kind = pb->kind,
		.seq = pb->seq,
		.target = pb->target,
		.target_addr = addr_read(pb->target_addr),
		.digest = pb->digest,
		.wanted = pb->wanted,
		.has_buckets = pb->buckets.len > 0,
		.news = news,
		.n_news = pb->n_news,
	};
	buckets_read(pb->buckets, m->buckets);
	for (size_t i = 0; i < pb->n_news; i++)
		entry_read(pb->news[i], &news[i]);
}

#define HEADER_VERSION 2
#define HEADER_KEY     3
#define HEADER_CLUSTER 4

/*
 * Enough for every message within the limits: 16 entries of less than 200 bytes, their
 * metadata, which is part of the 1500 bytes received, and what protobuf-c needs.
 */
#define DATAGRAM_ARENA (16 * 1024)

static const uint8_t magic[2] = {'J', 'S'};

void jsl_wire__put_header(uint8_t *buf, uint8_t key, const uint8_t *cluster)
{
	memcpy(buf, magic, sizeof(magic));
	buf[HEADER_VERSION] = JSL_WIRE_VERSION_MIN;
	buf[HEADER_KEY] = key;
	memcpy(buf + HEADER_CLUSTER, cluster, JSL_WIRE_CLUSTER_LEN);
}

static int pack(const struct jsl_wire_datagram *d, const Jsl__Pb__Datagram *pb,
		uint8_t *buf, size_t size, size_t *ret_len)
{
	size_t len = JSL_WIRE_DATAGRAM_HEADER + jsl__pb__datagram__get_packed_size(pb);

	if (len > jsl_min(size, JSL_WIRE_DATAGRAM_MAX))
		return JSL_E_LIMIT;
	jsl_wire__put_header(buf, 0, d->cluster);
	jsl__pb__datagram__pack(pb, buf + JSL_WIRE_DATAGRAM_HEADER);
	*ret_len = len;
	return 0;
}

static void fill_gossip(Jsl__Pb__Datagram *pb, struct gossip *g,
			const struct jsl_gossip_message *m, size_t n_news)
{
	gossip_fill(g, m, n_news);
	jsl__pb__datagram__init(pb);
	pb->sender = m->from;
	pb->boot = m->boot;
	pb->body_case = JSL__PB__DATAGRAM__BODY_GOSSIP;
	pb->gossip = &g->pb;
}

int jsl_wire_datagram_encode(const struct jsl_wire_datagram *d, void *buf, size_t size,
			     size_t *ret_len)
{
	Jsl__Pb__Datagram pb = JSL__PB__DATAGRAM__INIT;
	struct gossip gossip;
	Jsl__Pb__Election election;

	if (d->body == JSL_WIRE_GOSSIP) {
		if (d->gossip.n_news > JSL_GOSSIP_NEWS_MAX)
			return JSL_E_LIMIT;
		fill_gossip(&pb, &gossip, &d->gossip, d->gossip.n_news);
	} else {
		assert(d->body == JSL_WIRE_ELECTION);
		election_fill(&election, &d->election);
		pb.sender = d->election.from;
		pb.boot = d->election.boot;
		pb.body_case = JSL__PB__DATAGRAM__BODY_ELECTION;
		pb.election = &election;
		election.knows_ids = d->stamp.knows_ids;
		election.bound = d->stamp.bound;
		election.restored = d->stamp.restored;
		election.history = d->stamp.history;
	}
	assert(pb.sender != 0);
	return pack(d, &pb, buf, size, ret_len);
}

size_t jsl_wire_gossip_fit(const struct jsl_gossip_message *m)
{
	size_t n = jsl_min(m->n_news, JSL_GOSSIP_NEWS_MAX);
	struct gossip gossip;
	Jsl__Pb__Datagram pb;

	fill_gossip(&pb, &gossip, m, n);
	while (n > 0 &&
	       JSL_WIRE_DATAGRAM_HEADER + jsl__pb__datagram__get_packed_size(&pb) >
		       JSL_WIRE_DATAGRAM_MAX)
		gossip.pb.n_news = --n;
	return n;
}

int jsl_wire__check_header(const uint8_t *data, size_t len, const uint8_t *cluster)
{
	if (len > JSL_WIRE_DATAGRAM_RECEIVE_MAX)
		return JSL_E_LIMIT;
	if (len < JSL_WIRE_DATAGRAM_HEADER || memcmp(data, magic, sizeof(magic)) != 0)
		return JSL_E_MALFORMED;
	if (data[HEADER_VERSION] < JSL_WIRE_VERSION_MIN ||
	    data[HEADER_VERSION] > JSL_WIRE_VERSION_MAX)
		return JSL_E_VERSION;
	if (memcmp(data + HEADER_CLUSTER, cluster, JSL_WIRE_CLUSTER_LEN) != 0)
		return JSL_E_CLUSTER;
	return 0;
}

static int check_body(const Jsl__Pb__Datagram *pb)
{
	if (pb->sender == 0)
		return JSL_E_MALFORMED;
	switch (pb->body_case) {
	case JSL__PB__DATAGRAM__BODY_ELECTION: return election_check(pb->election);
	case JSL__PB__DATAGRAM__BODY_GOSSIP: return gossip_check(pb->gossip);
	default: return JSL_WIRE_UNKNOWN;
	}
}

static void read_body(const Jsl__Pb__Datagram *pb, struct jsl_wire_datagram *d)
{
	if (pb->body_case == JSL__PB__DATAGRAM__BODY_ELECTION) {
		d->body = JSL_WIRE_ELECTION;
		election_read(pb->election, &d->election);
		d->election.from = pb->sender;
		d->election.boot = pb->boot;
		d->stamp = (struct jsl_stamp){.knows_ids = pb->election->knows_ids,
					      .bound = pb->election->bound,
					      .restored = pb->election->restored,
					      .history = pb->election->history};
	} else {
		d->body = JSL_WIRE_GOSSIP;
		d->stamp = (struct jsl_stamp){0};
		gossip_read(pb->gossip, &d->gossip, d->news);
		d->gossip.from = pb->sender;
		d->gossip.boot = pb->boot;
	}
}

int jsl_wire_datagram_decode(const void *data, size_t len,
			     const uint8_t cluster[JSL_WIRE_CLUSTER_LEN],
			     struct jsl_wire_datagram *ret_d)
{
	alignas(max_align_t) uint8_t mem[DATAGRAM_ARENA];
	struct jsl_wire__arena arena;
	ProtobufCMessage *msg;
	const Jsl__Pb__Datagram *pb;
	int r;

	r = jsl_wire__check_header(data, len, cluster);
	if (r < 0)
		return r;
	if (((const uint8_t *)data)[HEADER_KEY] != 0)
		return JSL_E_SEALED;
	jsl_wire__arena_init(&arena, mem, sizeof(mem));
	r = jsl_wire__unpack(&arena, &jsl__pb__datagram__descriptor,
			     (const uint8_t *)data + JSL_WIRE_DATAGRAM_HEADER,
			     len - JSL_WIRE_DATAGRAM_HEADER, &msg);
	if (r < 0)
		return r;
	pb = (const Jsl__Pb__Datagram *)msg;
	r = check_body(pb);
	if (r != 0)
		return r;
	memcpy(ret_d->cluster, cluster, JSL_WIRE_CLUSTER_LEN);
	read_body(pb, ret_d);
	return 0;
}
