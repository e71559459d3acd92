/* SPDX-License-Identifier: BSD-2-Clause */
/* The passwords of functions; see passwords.h. A warm call allocates nothing here. */

#include "config.h"

#include <openssl/crypto.h>
#include <openssl/rand.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "app/gateway/invoke/guesses.h"
#include "app/gateway/invoke/hasher.h"
#include "app/gateway/invoke/passwords.h"
#include "app/http/proxy.h"
#include "base/clock.h"
#include "base/siphash.h"

#define US_PER_S	UINT64_C(1000000)
#define CREDENTIALS_MAX 1024	   /* bytes of USER:PASSWORD in base64 */
#define INVALID_TAG	2	   /* never right, because such a guess is not counted */
#define VISITORS	UINT64_MAX /* as a client of the hasher, unlike any API key */

struct jsl_passwords {
	struct jsl_gateway *gateway;
	struct jsl_catalog_observer observer;
	struct jsl_map locks;
	uint8_t tag_key[16];
};

/* The state of one stored hash. The versions and copies of a function share it. */
struct lock {
	struct jsl_map_node by_salt;
	struct jsl_gateway *gateway;
	struct jsl_password_hash hash;
	uint64_t right_tag;	  /* 0: not known yet */
	struct jsl_guess pending; /* the hasher has it, unless its tag is 0 */
	uint64_t resume_us;	  /* after a failure of the hasher */
	bool is_listed;		  /* only during a sweep */
	struct jsl_guesses guesses;
};

static const struct jsl_http_pass no_password = JSL_HTTP_REFUSAL(
	401, "no_password",
	"the password of this function is missing or wrong: send it with HTTP Basic "
	"authentication and any user name");
static const struct jsl_http_pass no_prompt = JSL_HTTP_REFUSAL(
	401, "no_password",
	"the password of this function is missing or wrong: send it with HTTP Basic "
	"authentication; in a browser, open /fn/NAME/ with the final slash");
static const struct jsl_http_pass cross_site = JSL_HTTP_REFUSAL(
	403, "cross_site",
	"this function has a password, so only pages on its own host name may send "
	"requests that change state, or open a WebSocket");
static const struct jsl_http_pass too_many =
	JSL_HTTP_REFUSAL(429, "too_many_guesses",
			 "too many wrong passwords were sent to this function; try again "
			 "in a few seconds");
static const struct jsl_http_pass unverified =
	JSL_HTTP_REFUSAL(503, "full", "this gateway cannot check the password now");

/* ---- requests ---- */

/* A browser adds the password to the requests of any site, even to a handshake. */
static bool may_be_forged(const struct jsl_http_req *req)
{
	const char *method = jsl_http_method_name(req);

	if (!jsl_http_is_foreign(req))
		return false;
	return (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0) ||
	       jsl_http_header(req, "Upgrade") != NULL;
}

/* Returns the password in @buffer, or no bytes if @req has none. */
static struct jsl_bytes read_password(const struct jsl_http_req *req,
				      unsigned char buffer[CREDENTIALS_MAX])
{
	static const char scheme[] = "Basic ";
	const char *value = jsl_http_header(req, "Authorization");
	const struct jsl_bytes none = {"", 0};
	const unsigned char *colon;
	size_t len;
	int n;

	if (value == NULL || strncasecmp(value, scheme, strlen(scheme)) != 0)
		return none;
	value += strlen(scheme);
	len = strlen(value);
	if (len > CREDENTIALS_MAX)
		return none;
	n = EVP_DecodeBlock(buffer, (const unsigned char *)value, (int)len);
	while (len > 0 && value[--len] == '=')
		n--; /* OpenSSL counts the padding */
	colon = n > 0 ? memchr(buffer, ':', (size_t)n) : NULL;
	if (colon == NULL)
		return none;
	return (struct jsl_bytes){colon + 1, (size_t)(buffer + n - colon - 1)};
}

/* All forms of a password have one tag, and so are one guess. */
static uint64_t tag_of(const struct jsl_passwords *p, struct jsl_bytes password)
{
	uint8_t buffer[JSL_PASSWORD_NORMAL_MAX];

	if (!jsl_password_is_valid(password))
		return INVALID_TAG;
	password = jsl_password_compose(password, buffer);
	return jsl_siphash(p->tag_key, password.data, password.len) | 1;
}

/*
 * A browser sends a password to the whole directory of the URL that asked for it. After a
 * prompt for /fn/NAME, the functions of other owners below /fn/ would get the password.
 */
static struct jsl_http_pass ask_for_password(const struct jsl_http_req *req,
					     const Store__Endpoint *e)
{
	struct jsl_http_pass pass = no_password;

	if (jsl_http_suffix(req)[0] != '/')
		return no_prompt;
	pass.realm = e->name;
	return pass;
}

/* ---- locks ---- */

/* Returns NULL unless @e has a hash of a known scheme. */
static const struct jsl_password_hash *hash_of(const Store__Endpoint *e)
{
	const struct jsl_password_hash *hash = (const void *)e->password_hash.data;

	if (e->password_hash.len != sizeof(*hash) || hash->scheme != JSL_PASSWORD_SCRYPT)
		return NULL;
	return hash;
}

static struct lock *find(const struct jsl_passwords *p, const Store__Endpoint *e)
{
	const struct jsl_password_hash *hash = hash_of(e);
	struct jsl_map_node *n =
		hash != NULL ? jsl_map_get(&p->locks, jsl_key_bytes(hash->salt)) : NULL;

	return n != NULL ? jsl_container_of(n, struct lock, by_salt) : NULL;
}

static struct lock *find_or_add(struct jsl_passwords *p, const Store__Endpoint *e)
{
	const struct jsl_password_hash *hash = hash_of(e);
	struct lock *l = find(p, e);

	if (l != NULL || hash == NULL)
		return l;
	l = calloc(1, sizeof(*l));
	if (l == NULL ||
	    jsl_map_put(&p->locks, jsl_key_bytes(hash->salt), &l->by_salt) < 0) {
		free(l);
		return NULL;
	}
	l->gateway = p->gateway;
	l->hash = *hash;
	return l;
}

/* Frees the locks that no endpoint has. A later sweep frees those that are busy now. */
static void sweep(void *arg)
{
	struct jsl_passwords *p = arg;
	const struct jsl_catalog *catalog =
		jsl_store_client_catalog(p->gateway->store_client);
	struct jsl_map_node *it = jsl_map_next(&p->locks, NULL);

	if (it == NULL)
		return;
	for (const Store__Endpoint *e = jsl_catalog_next(catalog, 0); e != NULL;
	     e = jsl_catalog_next(catalog, e->number)) {
		struct lock *l = find(p, e);

		if (l != NULL)
			l->is_listed = true;
	}
	while (it != NULL) {
		struct lock *l = jsl_container_of(it, struct lock, by_salt);

		it = jsl_map_next(&p->locks, it);
		if (l->is_listed || l->pending.tag != 0) {
			l->is_listed = false;
			continue;
		}
		jsl_map_remove(&p->locks, &l->by_salt);
		free(l);
	}
}

/* ---- verifying ---- */

/* The waiting request then finds its guess to be right, or a repeated wrong one. */
static void on_hashed(void *arg, const struct jsl_password_hash *hash)
{
	struct lock *l = arg;

	if (hash == NULL)
		l->resume_us = jsl_now_us() + US_PER_S;
	else if (CRYPTO_memcmp(hash, &l->hash, sizeof(*hash)) == 0)
		l->right_tag = l->pending.tag;
	else
		jsl_guesses_record(&l->guesses, jsl_now_us(), l->pending, false);
	l->pending.tag = 0;
	jsl_http_release(l->gateway->http);
}

/* A lock has one guess at the hasher, so the functions take turns there. */
static struct jsl_http_pass await_hash(struct lock *l, struct jsl_guess guess,
				       struct jsl_bytes password)
{
	const struct jsl_hasher_order order = {
		.password = password,
		.expected = &l->hash,
		.client = VISITORS,
		.done = on_hashed,
		.arg = l,
	};
	struct jsl_http_pass pass = unverified;

	if (l->pending.tag == 0 && jsl_now_us() >= l->resume_us &&
	    jsl_hasher_start(l->gateway->hasher, &order) != NULL)
		l->pending = guess;
	pass.waits = l->pending.tag != 0;
	return pass;
}

/* Beyond the limit even the right password is refused, or guessing could continue. */
static void try_guess(struct lock *l, struct jsl_guess guess, struct jsl_bytes password,
		      struct jsl_http_pass *pass)
{
	uint64_t now_us = jsl_now_us();
	uint64_t wait_us = jsl_guesses_wait_us(&l->guesses, now_us, guess.client);

	if (wait_us > 0) {
		*pass = too_many;
		pass->retry_s = (uint32_t)((wait_us + US_PER_S - 1) / US_PER_S);
	} else if (l->right_tag == 0) {
		*pass = await_hash(l, guess, password);
	} else {
		jsl_guesses_record(&l->guesses, now_us, guess, guess.tag == l->right_tag);
	}
}

void jsl_passwords_attempt(struct jsl_passwords *p, const struct jsl_http_req *req,
			   const Store__Endpoint *e, struct jsl_http_pass *pass)
{
	unsigned char buffer[CREDENTIALS_MAX];
	struct jsl_bytes password = read_password(req, buffer);
	const struct jsl_guess guess = {
		.client = jsl_guesses_client(jsl_http_original_addr(req)),
		.tag = tag_of(p, password),
	};
	struct lock *l;

	if (may_be_forged(req) || guess.tag == INVALID_TAG)
		return;
	l = find_or_add(p, e);
	if (l == NULL)
		*pass = unverified;
	else if (!jsl_guesses_is_repeat(&l->guesses, guess))
		try_guess(l, guess, password, pass);
}

bool jsl_passwords_check(const struct jsl_passwords *p, const struct jsl_http_req *req,
			 const Store__Endpoint *e, struct jsl_http_pass *ret_refusal)
{
	unsigned char buffer[CREDENTIALS_MAX];
	const struct lock *l = find(p, e);

	if (may_be_forged(req))
		*ret_refusal = cross_site;
	else if (l == NULL || tag_of(p, read_password(req, buffer)) != l->right_tag)
		*ret_refusal = ask_for_password(req, e);
	else
		return true;
	return false;
}

/* ---- the object ---- */

struct jsl_passwords *jsl_passwords_new(struct jsl_gateway *g)
{
	struct jsl_passwords *p = calloc(1, sizeof(*p));

	if (p == NULL || RAND_priv_bytes(p->tag_key, sizeof(p->tag_key)) != 1) {
		free(p);
		return NULL;
	}
	p->gateway = g;
	p->observer = (struct jsl_catalog_observer){.on_complete = sweep, .arg = p};
	jsl_map_init(&p->locks, 0); /* no client chooses the salts */
	jsl_catalog_observe(jsl_store_client_catalog(g->store_client), &p->observer);
	return p;
}

void jsl_passwords_free(struct jsl_passwords *p)
{
	if (p == NULL)
		return;
	jsl_catalog_unobserve(&p->observer);
	jsl_map_free_all(&p->locks);
	free(p);
}
