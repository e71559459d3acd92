/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Seals and opens datagrams; see seal.h. Each known sender keeps a cipher context with
 * its key, so that a datagram needs no allocation. One spare context serves unknown
 * senders. It becomes a sender's own when it has opened a datagram.
 *
 * Two tables remember other nodes. One has the senders by id, with the windows that
 * detect replays. The other has the peers that this node sends to by address, with their
 * tokens. Both have a maximum size; the entry that has been idle for the longest time
 * makes room.
 */

#include <assert.h>
#include <errno.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/big_endian.h"
#include "base/list.h"
#include "base/map.h"
#include "wire/seal.h"
#include "wire/window.h"

#define HELLO_SLOTS 256
#define LIVES	    3 /* lives kept for each sender */
#define NONCE_LEN   12
#define LABEL	    "datagram"

/* Other nodes do not rely on a life that was heard for a shorter time. */
#define PASSING_US UINT64_C(10000000)
/* A datagram of an earlier life is rarely later than this. If one is, or if an attacker
 * has held it back, this node sends one datagram in vain and is greeted. */
#define LATELY_US UINT64_C(5000000)

_Static_assert(HELLO_SLOTS == 256, "a slot is picked by a byte");
_Static_assert(JSL_WIRE_SEAL_MAX <= 1200, "fits through any path, RFC 9000, 14");

/** The numbers in the header. */
struct header {
	uint8_t key;
	uint64_t id, boot;
	uint8_t random[JSL_WIRE_RANDOM_LEN];
	uint64_t counter, token, to;
};

/** One life of a node, as this node has heard it. */
struct life {
	uint64_t boot;
	uint8_t random[JSL_WIRE_RANDOM_LEN];
	uint8_t key_name[JSL_WIRE_NAME_LEN]; /* of the secret from which the key of @ctx
						comes */
	EVP_CIPHER_CTX *ctx;		     /* has the key */
	struct jsl_wire_window window;
	uint64_t since_us, heard_us; /* the first and the last time */
};

/**
 * A node by its id. For a while two processes may have the same id, until gossip decides
 * which one has to stop. So a later life does not silence an earlier one.
 */
struct sender {
	struct jsl_map_node node;
	struct jsl_list idle;	  /* the longest idle first */
	struct life lives[LIVES]; /* the latest first */
	size_t n_lives;		  /* if fewer than LIVES, none was ever forgotten */
};

/** A node that this node sends to, by its address. */
struct peer {
	struct jsl_map_node node;
	struct jsl_list idle;
	struct jsl_addr addr;
	uint64_t token;	   /* 0: unknown */
	uint64_t id, boot; /* of the node that gave the token */
	uint64_t heard_us; /* when it was last heard */
	uint64_t again_us; /* when @again was sent */
	uint8_t *again; /* a clear datagram that was sent without a token; NULL: none */
	size_t again_len;
};

struct jsl_wire_seal {
	struct jsl_wire_keyring keys;
	uint8_t cluster[JSL_WIRE_CLUSTER_LEN];
	struct header self; /* the same in every datagram that this node sends */
	EVP_CIPHER *cipher;
	EVP_CIPHER_CTX *out;   /* with the key for sending */
	EVP_CIPHER_CTX *spare; /* for unknown senders */
	struct jsl_map senders, peers;
	struct jsl_list idle_senders, idle_peers;
	uint64_t hello_us[HELLO_SLOTS]; /* time of the last hello, by a hash of its
					   receiver */
};

static void tables_init(struct jsl_wire_seal *s, uint64_t seed)
{
	jsl_map_init(&s->senders, seed);
	jsl_map_init(&s->peers, seed);
	jsl_list_init(&s->idle_senders);
	jsl_list_init(&s->idle_peers);
}

static void sender_free(struct jsl_wire_seal *s, struct sender *sender)
{
	jsl_map_remove(&s->senders, &sender->node);
	jsl_list_remove(&sender->idle);
	for (size_t i = 0; i < sender->n_lives; i++)
		EVP_CIPHER_CTX_free(sender->lives[i].ctx);
	free(sender);
}

static void peer_drop(struct peer *p)
{
	if (p->again != NULL)
		OPENSSL_cleanse(p->again, p->again_len);
	free(p->again);
	p->again = NULL;
	p->again_len = 0;
}

static void peer_free(struct jsl_wire_seal *s, struct peer *p)
{
	jsl_map_remove(&s->peers, &p->node);
	jsl_list_remove(&p->idle);
	peer_drop(p);
	free(p);
}

static void tables_deinit(struct jsl_wire_seal *s)
{
	jsl_list_foreach_safe (it, &s->idle_senders)
		sender_free(s, jsl_container_of(it, struct sender, idle));
	jsl_list_foreach_safe (it, &s->idle_peers)
		peer_free(s, jsl_container_of(it, struct peer, idle));
	jsl_map_deinit(&s->senders);
	jsl_map_deinit(&s->peers);
}

static void busy(struct jsl_list *idle, struct jsl_list *it)
{
	jsl_list_remove(it);
	jsl_list_push_back(idle, it);
}

/* ---- senders ---- */

static struct sender *sender_find(const struct jsl_wire_seal *s, uint64_t id)
{
	struct jsl_map_node *it = jsl_map_get(&s->senders, jsl_key_u64(id));

	return it != NULL ? jsl_container_of(it, struct sender, node) : NULL;
}

static struct life *life_find(const struct jsl_wire_seal *s, const struct header *h)
{
	struct sender *sender = sender_find(s, h->id);

	for (size_t i = 0; sender != NULL && i < sender->n_lives; i++)
		if (sender->lives[i].boot == h->boot &&
		    memcmp(sender->lives[i].random, h->random, sizeof(h->random)) == 0)
			return &sender->lives[i];
	return NULL;
}

/**
 * True if the unknown life of @h is really new, and not forgotten. That is so if no life
 * of this node was forgotten yet, or if it is later than all known ones.
 */
static bool life_is_new(const struct jsl_wire_seal *s, const struct header *h)
{
	const struct sender *sender = sender_find(s, h->id);

	if (sender == NULL || h->boot > sender->lives[0].boot)
		return true;
	for (size_t i = 0; i < sender->n_lives; i++)
		if (sender->lives[i].boot == h->boot)
			return false; /* the two could not be told apart */
	return sender->n_lives < LIVES;
}

/*
 * Without its window, replays of a sender can no longer be detected. So the token of this
 * node changes, which invalidates everything that was sent to it before.
 */
static void make_room(struct jsl_wire_seal *s)
{
	struct jsl_list *first = jsl_list_first(&s->idle_senders);

	if (s->senders.count < JSL_WIRE_SEAL_SENDERS_MAX || first == NULL)
		return;
	sender_free(s, jsl_container_of(first, struct sender, idle));
	if (++s->self.token == 0)
		s->self.token = 1;
}

static struct sender *sender_new(struct jsl_wire_seal *s, uint64_t id)
{
	struct sender *sender = calloc(1, sizeof(*sender));

	if (sender == NULL)
		return NULL;
	jsl_list_init(&sender->idle);
	make_room(s);
	if (jsl_map_put(&s->senders, jsl_key_u64(id), &sender->node) < 0) {
		free(sender);
		return NULL;
	}
	return sender;
}

/*
 * Forget one life. It is earlier than the latest one, and no place is free, so it can not
 * return. This need not be the earliest: if a process with a taken id is started again
 * and again, the earliest life is the one that works.
 */
static void forget_life(struct sender *sender)
{
	const struct life *latest = &sender->lives[0];
	bool passing = latest->heard_us - latest->since_us < PASSING_US;
	size_t i = passing ? 0 : sender->n_lives - 1;

	EVP_CIPHER_CTX_free(sender->lives[i].ctx);
	sender->n_lives--;
	memmove(&sender->lives[i], &sender->lives[i + 1],
		(sender->n_lives - i) * sizeof(sender->lives[0]));
}

/* Takes @ctx. */
static struct life *add_life(struct sender *sender, uint64_t now_us,
			     const struct header *h, EVP_CIPHER_CTX *ctx)
{
	struct life *life;
	size_t i = 0;

	if (sender->n_lives == LIVES)
		forget_life(sender);
	while (i < sender->n_lives && sender->lives[i].boot > h->boot)
		i++;
	life = &sender->lives[i];
	memmove(life + 1, life, (sender->n_lives - i) * sizeof(*life));
	sender->n_lives++;
	*life = (struct life){
		.boot = h->boot, .ctx = ctx, .since_us = now_us, .heard_us = now_us};
	memcpy(life->random, h->random, sizeof(life->random));
	return life;
}

/**
 * Return the life of @h, which is known or new. With @spare its key is in s->spare, and
 * the life takes that context over.
 *
 * Returns 0 with *@ret_life; -ENOMEM.
 */
static int life_take(struct jsl_wire_seal *s, uint64_t now_us, const struct header *h,
		     const struct jsl_wire_key *key, bool spare, struct life **ret_life)
{
	struct sender *sender = sender_find(s, h->id);
	struct life *life = life_find(s, h);
	EVP_CIPHER_CTX *ctx;

	if (life == NULL) {
		ctx = EVP_CIPHER_CTX_new();
		if (ctx != NULL && sender == NULL)
			sender = sender_new(s, h->id);
		if (ctx == NULL || sender == NULL) {
			EVP_CIPHER_CTX_free(ctx);
			return -ENOMEM;
		}
		life = add_life(sender, now_us, h, ctx);
	}
	if (spare) {
		ctx = life->ctx;
		life->ctx = s->spare;
		s->spare = ctx;
		memcpy(life->key_name, key->name, sizeof(life->key_name));
	}
	if (now_us > life->heard_us)
		life->heard_us = now_us;
	busy(&s->idle_senders, &sender->idle);
	*ret_life = life;
	return 0;
}

/* ---- peers ---- */

static struct jsl_key key_of(const struct jsl_addr *addr)
{
	return (struct jsl_key){.hi = jsl_get_be64(addr->ip) ^ (uint64_t)addr->port << 48,
				.lo = jsl_get_be64(addr->ip + 8)};
}

static struct peer *peer_new(struct jsl_wire_seal *s, const struct jsl_addr *addr)
{
	struct peer *p = calloc(1, sizeof(*p));
	struct jsl_list *first = jsl_list_first(&s->idle_peers);

	if (p == NULL)
		return NULL;
	if (s->peers.count >= JSL_WIRE_SEAL_PEERS_MAX && first != NULL)
		peer_free(s, jsl_container_of(first, struct peer, idle));
	p->addr = *addr;
	jsl_list_init(&p->idle);
	if (jsl_map_put(&s->peers, key_of(addr), &p->node) < 0) {
		free(p);
		return NULL;
	}
	return p;
}

static struct peer *peer_at(struct jsl_wire_seal *s, const struct jsl_addr *addr,
			    bool make)
{
	struct jsl_map_node *it = jsl_map_get(&s->peers, key_of(addr));
	struct peer *p = it != NULL ? jsl_container_of(it, struct peer, node) : NULL;

	/* Two addresses have the same key: keep the later one. */
	if (p != NULL && !jsl_addr_equal(&p->addr, addr)) {
		if (!make)
			return NULL;
		peer_free(s, p);
		p = NULL;
	}
	if (p == NULL && make)
		p = peer_new(s, addr);
	if (p != NULL)
		busy(&s->idle_peers, &p->idle);
	return p;
}

/** Keep @clear to send it again. Without memory it is lost. */
static void peer_keep(struct peer *p, uint64_t now_us, const void *clear, size_t len)
{
	peer_drop(p);
	p->again = malloc(len);
	if (p->again == NULL)
		return;
	memcpy(p->again, clear, len);
	p->again_len = len;
	p->again_us = now_us;
}

/**
 * True if a hello to the life of @h at @addr is due; also records it as sent. Each
 * address and life has a limit of its own, so that replays of one life cannot use up the
 * hellos of another.
 */
static bool hello_due(struct jsl_wire_seal *s, uint64_t now_us,
		      const struct jsl_addr *addr, const struct header *h)
{
	struct jsl_key key = key_of(addr);
	uint64_t mix = (key.hi ^ key.lo * UINT64_C(0x9e3779b97f4a7c15) ^
			jsl_get_be64(h->random)) *
		       UINT64_C(0xff51afd7ed558ccd);
	uint64_t *last = &s->hello_us[mix >> 56];

	if (*last != 0 && now_us - *last < JSL_WIRE_SEAL_HELLO_US)
		return false;
	*last = now_us;
	return true;
}

/* ---- the header ---- */

static void put_header(const struct jsl_wire_seal *s, const struct header *h, uint8_t *p)
{
	jsl_wire__put_header(p, h->key, s->cluster);
	jsl_put_be64(p + 12, h->id);
	jsl_put_be64(p + 20, h->boot);
	memcpy(p + 28, h->random, sizeof(h->random));
	jsl_put_be64(p + 44, h->counter);
	jsl_put_be64(p + 52, h->token);
	jsl_put_be64(p + 60, h->to);
}

static int get_header(const struct jsl_wire_seal *s, const uint8_t *p, size_t len,
		      struct header *ret_h)
{
	int r = jsl_wire__check_header(p, len, s->cluster);

	if (r < 0)
		return r;
	if (p[3] == 0)
		return JSL_E_CLEAR;
	if (len < JSL_WIRE_SEAL_MIN)
		return JSL_E_MALFORMED;
	ret_h->key = p[3];
	ret_h->id = jsl_get_be64(p + 12);
	ret_h->boot = jsl_get_be64(p + 20);
	memcpy(ret_h->random, p + 28, sizeof(ret_h->random));
	ret_h->counter = jsl_get_be64(p + 44);
	ret_h->token = jsl_get_be64(p + 52);
	ret_h->to = jsl_get_be64(p + 60);
	if (ret_h->id == 0 || ret_h->boot == 0 || ret_h->token == 0 ||
	    ret_h->counter == 0 || ret_h->counter > JSL_WIRE_SEAL_COUNTER_MAX)
		return JSL_E_MALFORMED;
	return 0;
}

static void make_nonce(uint64_t counter, uint8_t nonce[NONCE_LEN])
{
	memset(nonce, 0, NONCE_LEN - 8);
	jsl_put_be64(nonce + NONCE_LEN - 8, counter);
}

/* ---- keys ---- */

/* Derive the key of one life of one node (G7). */
static int set_key(const struct jsl_wire_seal *s, EVP_CIPHER_CTX *ctx,
		   const struct jsl_wire_key *key, const struct header *h, int encrypt)
{
	uint8_t context[8 + JSL_WIRE_RANDOM_LEN], bytes[JSL_WIRE_KEY_LEN];
	int r;

	jsl_put_be64(context, h->id);
	memcpy(context + 8, h->random, sizeof(h->random));
	r = jsl_wire_key_derive(key, LABEL, context, sizeof(context), bytes);
	if (r == 0 && EVP_CipherInit_ex2(ctx, s->cipher, bytes, NULL, encrypt, NULL) != 1)
		r = -EIO;
	OPENSSL_cleanse(bytes, sizeof(bytes));
	return r;
}

void jsl_wire_seal_set_boot(struct jsl_wire_seal *s, uint64_t boot)
{
	assert(boot > s->self.boot);
	s->self.boot = boot;
}

int jsl_wire_seal_set_keys(struct jsl_wire_seal *s, const struct jsl_wire_keyring *keys)
{
	EVP_CIPHER_CTX *ctx = EVP_CIPHER_CTX_new();
	int r = ctx != NULL ? set_key(s, ctx, &keys->keys[0], &s->self, 1) : -EIO;

	if (r < 0) {
		EVP_CIPHER_CTX_free(ctx);
		return r;
	}
	EVP_CIPHER_CTX_free(s->out);
	s->out = ctx; /* the counter continues, so no nonce is used twice */
	s->keys = *keys;
	s->self.key = keys->keys[0].id;
	return 0;
}

int jsl_wire_seal_new(struct jsl_wire_seal **ret_s, const struct jsl_wire_seal_opts *opts)
{
	struct jsl_wire_seal *s;
	int r = -ENOMEM;

	assert(opts->size == sizeof(*opts) && opts->id != 0 && opts->boot != 0);
	s = calloc(1, sizeof(*s));
	if (s == NULL)
		return -ENOMEM;
	memcpy(s->cluster, opts->cluster, sizeof(s->cluster));
	s->self.id = opts->id;
	s->self.boot = opts->boot;
	memcpy(s->self.random, opts->random, sizeof(s->self.random));
	s->self.token = jsl_get_be64(opts->random) | 1; /* not 0; public */
	tables_init(s, jsl_get_be64(opts->random + 8));
	s->cipher = EVP_CIPHER_fetch(NULL, "AES-256-GCM", NULL);
	s->spare = EVP_CIPHER_CTX_new();
	if (s->cipher != NULL && s->spare != NULL)
		r = jsl_wire_seal_set_keys(s, opts->keys);
	if (r < 0) {
		jsl_wire_seal_free(s);
		return r;
	}
	*ret_s = s;
	return 0;
}

void jsl_wire_seal_free(struct jsl_wire_seal *s)
{
	if (s == NULL)
		return;
	tables_deinit(s);
	EVP_CIPHER_CTX_free(s->out);
	EVP_CIPHER_CTX_free(s->spare);
	EVP_CIPHER_free(s->cipher);
	jsl_wire_keyring_deinit(&s->keys);
	free(s);
}

/* ---- sealing ---- */

/* @body is the part behind the clear header. Returns 0; JSL_E_LIMIT; -EIO. */
static int seal_for(struct jsl_wire_seal *s, uint64_t token, const uint8_t *body,
		    size_t len, uint8_t *buf, size_t *ret_len)
{
	uint8_t nonce[NONCE_LEN], *out = buf + JSL_WIRE_SEAL_HEADER;
	int n;

	if (s->self.counter >= JSL_WIRE_SEAL_COUNTER_MAX)
		return JSL_E_LIMIT;
	s->self.counter++;
	s->self.to = token;
	put_header(s, &s->self, buf);
	make_nonce(s->self.counter, nonce);
	if (EVP_EncryptInit_ex2(s->out, NULL, NULL, nonce, NULL) != 1 ||
	    EVP_EncryptUpdate(s->out, NULL, &n, buf, JSL_WIRE_SEAL_HEADER) != 1 ||
	    (len > 0 && EVP_EncryptUpdate(s->out, out, &n, body, (int)len) != 1) ||
	    EVP_EncryptFinal_ex(s->out, out + len, &n) != 1 ||
	    EVP_CIPHER_CTX_ctrl(s->out, EVP_CTRL_AEAD_GET_TAG, JSL_WIRE_SEAL_TAG,
				out + len) != 1)
		return -EIO;
	*ret_len = JSL_WIRE_SEAL_MIN + len;
	return 0;
}

static int seal_clear(struct jsl_wire_seal *s, uint64_t token, const uint8_t *clear,
		      size_t len, uint8_t *buf, size_t *ret_len)
{
	return seal_for(s, token, clear + JSL_WIRE_DATAGRAM_HEADER,
			len - JSL_WIRE_DATAGRAM_HEADER, buf, ret_len);
}

int jsl_wire_seal_close(struct jsl_wire_seal *s, uint64_t now_us,
			const struct jsl_addr *to, const void *clear, size_t len,
			uint8_t *buf, size_t *ret_len)
{
	struct peer *p;

	assert(len > JSL_WIRE_DATAGRAM_HEADER);
	if (len > JSL_WIRE_DATAGRAM_MAX)
		return JSL_E_LIMIT;
	p = peer_at(s, to, true);
	if (p != NULL && p->token == 0)
		peer_keep(p, now_us, clear, len);
	return seal_clear(s, p != NULL ? p->token : 0, clear, len, buf, ret_len);
}

/* ---- opening ---- */

/* Decrypt into @clear. Returns true if the tag is correct. */
static bool decrypt(EVP_CIPHER_CTX *ctx, const struct header *h, const uint8_t *data,
		    size_t body_len, uint8_t *clear)
{
	const uint8_t *body = data + JSL_WIRE_SEAL_HEADER;
	uint8_t nonce[NONCE_LEN];
	int n;

	make_nonce(h->counter, nonce);
	return EVP_DecryptInit_ex2(ctx, NULL, NULL, nonce, NULL) == 1 &&
	       EVP_DecryptUpdate(ctx, NULL, &n, data, JSL_WIRE_SEAL_HEADER) == 1 &&
	       (body_len == 0 ||
		EVP_DecryptUpdate(ctx, clear, &n, body, (int)body_len) == 1) &&
	       EVP_CIPHER_CTX_ctrl(ctx, EVP_CTRL_AEAD_SET_TAG, JSL_WIRE_SEAL_TAG,
				   (uint8_t *)body + body_len) == 1 &&
	       EVP_DecryptFinal_ex(ctx, clear + body_len, &n) == 1;
}

static bool has_key(const struct life *life, const struct jsl_wire_key *key)
{
	return life != NULL && memcmp(life->key_name, key->name, sizeof(key->name)) == 0;
}

/*
 * Find the secret with which the datagram was sealed, and decrypt it into @clear. Returns
 * 0 with *@ret_key; *@ret_spare tells whether its key is in s->spare. Returns
 * JSL_E_SECRET, JSL_E_FORGED or -EIO on failure.
 */
static int authenticate(struct jsl_wire_seal *s, const struct life *life,
			const struct header *h, const uint8_t *data, size_t body_len,
			uint8_t *clear, const struct jsl_wire_key **ret_key,
			bool *ret_spare)
{
	int r = JSL_E_SECRET;

	for (size_t i = 0; i < s->keys.n; i++) {
		const struct jsl_wire_key *key = &s->keys.keys[i];
		bool spare = !has_key(life, key);

		if (key->id != h->key)
			continue;
		if (spare && set_key(s, s->spare, key, h, 0) < 0)
			return -EIO;
		r = JSL_E_FORGED;
		if (!decrypt(spare ? s->spare : life->ctx, h, data, body_len, clear))
			continue;
		*ret_key = key;
		*ret_spare = spare;
		return 0;
	}
	return r;
}

/*
 * The sender used the token of another life, or none: send it a hello with the right one,
 * unless this was a hello. The sender's own token may come from a replay. It is used only
 * if none is known.
 */
static void greet(struct jsl_wire_seal *s, uint64_t now_us, const struct jsl_addr *from,
		  const struct header *h, size_t body_len, struct jsl_wire_opened *o)
{
	struct peer *p;

	if (body_len == 0)
		return;
	p = peer_at(s, from, false);
	if (p != NULL && p->token == 0) {
		p->token = h->token;
		p->id = h->id;
		p->boot = h->boot;
	}
	if (hello_due(s, now_us, from, h) &&
	    seal_for(s, h->token, NULL, 0, o->reply, &o->reply_len) < 0)
		o->reply_len = 0;
}

/*
 * Remember the token of the sender of the newest datagram, unless a later life of it was
 * heard lately. A restarted node has a lower boot than its last life if its clock is
 * behind, and must still be told so (R16). Then send what waited for the token.
 */
static void learn(struct jsl_wire_seal *s, uint64_t now_us, const struct jsl_addr *from,
		  const struct header *h, struct jsl_wire_opened *o)
{
	struct peer *p = peer_at(s, from, true);

	if (p == NULL || (p->token != 0 && p->id == h->id && p->boot > h->boot &&
			  now_us < p->heard_us + LATELY_US))
		return;
	p->heard_us = now_us;
	p->token = h->token;
	p->id = h->id;
	p->boot = h->boot;
	if (p->again != NULL && now_us - p->again_us <= JSL_WIRE_SEAL_AGAIN_US &&
	    seal_clear(s, h->token, p->again, p->again_len, o->reply, &o->reply_len) < 0)
		o->reply_len = 0;
	peer_drop(p);
}

static void fill_clear(const uint8_t *data, const struct header *h, size_t body_len,
		       struct jsl_wire_opened *o)
{
	memcpy(o->clear, data, JSL_WIRE_DATAGRAM_HEADER);
	o->clear[3] = 0; /* no key */
	o->len = JSL_WIRE_DATAGRAM_HEADER + body_len;
	o->id = h->id;
	o->boot = h->boot;
}

/* Checks that need no decryption. */
static int judge(const struct jsl_wire_seal *s, const struct life *life,
		 const struct header *h)
{
	if (h->id == s->self.id &&
	    memcmp(h->random, s->self.random, sizeof(h->random)) == 0)
		return JSL_E_REPLAYED; /* this node's own datagram, sent back */
	if (life == NULL)
		return life_is_new(s, h) ? 0 : JSL_E_STALE;
	return jsl_wire_window_is_new(&life->window, h->counter) ? 0 : JSL_E_REPLAYED;
}

int jsl_wire_seal_open(struct jsl_wire_seal *s, uint64_t now_us,
		       const struct jsl_addr *from, const void *data, size_t len,
		       struct jsl_wire_opened *ret_o)
{
	size_t body_len = len - JSL_WIRE_SEAL_MIN;
	const struct jsl_wire_key *key;
	struct life *life;
	struct header h;
	bool spare;
	int r;

	ret_o->reply_len = 0;
	r = get_header(s, data, len, &h);
	if (r < 0)
		return r;
	life = life_find(s, &h);
	r = judge(s, life, &h);
	if (r == 0)
		r = authenticate(s, life, &h, data, body_len,
				 ret_o->clear + JSL_WIRE_DATAGRAM_HEADER, &key, &spare);
	if (r < 0)
		return r;
	if (h.to != s->self.token) {
		greet(s, now_us, from, &h, body_len, ret_o);
		return JSL_E_UNBOUND;
	}
	r = life_take(s, now_us, &h, key, spare, &life);
	if (r < 0)
		return r;
	if (jsl_wire_window_note(&life->window, h.counter))
		learn(s, now_us, from, &h, ret_o);
	fill_clear(data, &h, body_len, ret_o);
	return body_len > 0 ? 0 : JSL_WIRE_HELLO_CAME;
}
