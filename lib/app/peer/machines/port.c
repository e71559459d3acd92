/* SPDX-License-Identifier: BSD-2-Clause */
/* The listener, the keys and the connections of the enrollment port; see port.h. */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <openssl/crypto.h>

#include <jsl/err.h>

#include "app/peer/machines/answers.h"
#include "app/peer/machines/port.h"
#include "app/peer/machines/shared.h"
#include "app/store/model/machines.h"
#include "base/big_endian.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/util.h"
#include "io/hash.h"
#include "io/listener.h"
#include "io/udp.h"
#include "protocol/echo.h"

#define LINKS_MAX	32
#define GUESSES_MAX	10 /* of one address within the window */
#define GUESS_WINDOW_US UINT64_C(60000000)
#define GUESSERS	64

_Static_assert(JSL_NODE_SECRETS_MAX + JSL_INVITATIONS_MAX <= JSL_IO_TLS_KEYS_MAX,
	       "each secret and each invitation has a key");

#define FINGERPRINT_NAME_MAX 64

/* The names and hashes of what this machine shares, which the leader compares (M7). */
struct fingerprints {
	Store__Fingerprint *list[2 * SHARED_ITEMS_MAX];
	size_t n;
	struct fingerprint {
		Store__Fingerprint message;
		char name[FINGERPRINT_NAME_MAX];
	} of[2 * SHARED_ITEMS_MAX];
};

struct enroll_port {
	struct daemon_node *owner;
	struct jsl_store *store;
	struct jsl_catalog_observer observer;
	bool has_read_files;
	struct fingerprints fingerprints;
	char problem[JSL_CONF_ERRMSG_MAX]; /* with the files; "": none */
	/* The keys of the secrets, and then those of the invitations. */
	struct jsl_io_tls_key keys[JSL_IO_TLS_KEYS_MAX];
	size_t n_secrets, n_keys;
	struct jsl_io_tls *tls;
	struct jsl_io_listener *listener;
	struct jsl_io_link *links[LINKS_MAX];
	struct guesser {
		uint64_t since_us;
		unsigned failures;
	} guessers[GUESSERS]; /* by a hash of the IP address */
};

static const Store__Machines *machines_of(const struct enroll_port *p)
{
	return jsl_catalog_machines(jsl_store_catalog(p->store));
}

/* ---- connections ---- */

/* Takes @l. */
static void keep_link(struct enroll_port *p, struct jsl_io_link *l)
{
	for (size_t i = 0; i < LINKS_MAX; i++)
		if (p->links[i] == NULL) {
			p->links[i] = l;
			return;
		}
	jsl_io_link_free(l);
}

static void drop_link(void *arg, struct jsl_io_link *l)
{
	struct enroll_port *p = arg;

	for (size_t i = 0; i < LINKS_MAX; i++)
		if (p->links[i] == l)
			p->links[i] = NULL;
	jsl_io_link_free(l);
}

static struct guesser *guesser_of(struct enroll_port *p, const struct jsl_io_link *l)
{
	struct jsl_addr from = jsl_io_link_peer(l);
	struct guesser *g = &p->guessers[jsl_store_hash(JSL_STORE_FIXED_SEED, from.ip,
							sizeof(from.ip)) %
					 GUESSERS];

	if (g->failures == 0 || jsl_now_us() - g->since_us >= GUESS_WINDOW_US)
		*g = (struct guesser){.since_us = jsl_now_us()};
	return g;
}

static void on_accepted(void *arg, struct jsl_io_link *l)
{
	if (guesser_of(arg, l)->failures >= GUESSES_MAX)
		jsl_io_link_free(l);
	else
		keep_link(arg, l);
}

static void on_closed(void *arg, struct jsl_io_link *l, enum jsl_io_link_end end, int err)
{
	struct enroll_port *p = arg;
	struct jsl_addr from = jsl_io_link_peer(l);
	char text[JSL_ADDR_STR_MAX];

	(void)err;
	if (end == JSL_IO_LINK_UNAUTHENTICATED &&
	    ++guesser_of(p, l)->failures == GUESSES_MAX)
		jsl_log_write(
			&p->owner->log, JSL_LOG_WARN, "audit",
			"%s has tried %d wrong invitations, and must wait for a minute",
			jsl_addr_str(&from, text), GUESSES_MAX);
	drop_link(p, l);
}

/* M3. The new machine sees for itself which of the two contacts arrive. */
static void contact(struct enroll_port *p, const char *address)
{
	struct jsl_addr from = jsl_io_listener_addr(p->listener), to;
	struct jsl_io_link_opts opts = JSL_IO_LINK_OPTS_INIT;
	struct jsl_io_udp *udp;
	struct jsl_io_link *l;

	if (jsl_addr_parse(&to, address) < 0)
		return;
	opts.base = p->owner->daemon->base;
	opts.callbacks = (struct jsl_io_link_callbacks){drop_link, NULL, on_closed};
	opts.arg = p;
	if (jsl_io_link_connect(&l, &to, &opts) == 0)
		keep_link(p, l);
	from.port = 0;
	if (jsl_io_udp_new(&udp, opts.base, &from, NULL, NULL) < 0)
		return;
	jsl_io_udp_send(udp, &to, JSL_ECHO_REPLY, JSL_ECHO_LEN);
	jsl_io_udp_free(udp);
}

/* The index of @key, or p->n_keys. */
static size_t find_key(const struct enroll_port *p, ProtobufCBinaryData key)
{
	size_t at = key.len == JSL_IO_TLS_KEY_LEN ? 0 : p->n_keys;

	while (at < p->n_keys && CRYPTO_memcmp(p->keys[at].key, key.data, key.len) != 0)
		at++;
	return at;
}

static void on_frame(void *arg, struct jsl_io_link *l, const void *head, size_t head_len,
		     struct jsl_blob *payload)
{
	struct enroll_port *p = arg;
	jsl_autorelease Enroll__Request *request =
		jsl_store_unpack(&enroll__request__descriptor, jsl_store_bytes(payload));
	size_t key = request != NULL ? find_key(p, request->key) : p->n_keys;
	struct answer a = {p->owner, p->store, jsl_io_link_peer(l)};

	(void)head;
	(void)head_len;
	if (key == p->n_keys) {
		drop_link(p, l);
		return;
	}
	if (key >= p->n_secrets)
		a.invitation = machines_of(p)->invitations[key - p->n_secrets];
	answer_request(&a, request);
	if (request->kind == ENROLL__REQUEST__KIND__PROBE && a.invitation != NULL &&
	    a.reply.refusal == NULL)
		for (size_t i = 0; i < request->n_addresses; i++)
			contact(p, request->addresses[i]);
	(void)channel_send(l, &a.reply.base);
	jsl_io_link_finish(l);
	shared_free(a.reply.shared);
}

/* ---- the listener ---- */

static int listen_at(struct enroll_port *p, const struct jsl_addr *addr)
{
	struct jsl_io_listener_opts opts = JSL_IO_LISTENER_OPTS_INIT;
	int r = p->tls != NULL ? 0 : jsl_io_tls_new(&p->tls, p->keys, p->n_keys);

	if (r < 0)
		return r;
	jsl_io_tls_set_keys(p->tls, p->keys, p->n_keys);
	if (p->listener != NULL)
		return 0;
	opts.addr = *addr;
	opts.link.base = p->owner->daemon->base;
	opts.link.tls = p->tls;
	opts.link.callbacks = (struct jsl_io_link_callbacks){NULL, on_frame, on_closed};
	opts.link.arg = opts.arg = p;
	opts.max_strangers = LINKS_MAX / 2;
	opts.fn = on_accepted;
	r = jsl_io_listener_new(&p->listener, &opts);
	if (r == 0)
		daemon_announce(p->owner, *addr);
	return r;
}

/* Returns the space for its name. */
static char *add_fingerprint(struct fingerprints *f, const void *data, size_t len)
{
	struct fingerprint *next = &f->of[f->n];
	uint8_t hash[JSL_IO_SHA256_LEN] = {0};

	(void)jsl_io_sha256(data, len, hash);
	store__fingerprint__init(&next->message);
	next->message.name = next->name;
	next->message.hash = jsl_get_be64(hash);
	f->list[f->n++] = &next->message;
	return next->name;
}

static void take_fingerprints(struct fingerprints *f, const Enroll__Shared *shared)
{
	f->n = 0;
	for (size_t i = 0; i < shared->n_settings; i++) {
		const char *section = shared->settings[i],
			   *key = strchr(section, '.') + 1;

		snprintf(add_fingerprint(f, section, strlen(section)),
			 FINGERPRINT_NAME_MAX, "%.*s { %.*s }", (int)(key - section) - 1,
			 section, (int)strcspn(key, "="), key);
	}
	for (size_t i = 0; i < shared->n_files; i++) {
		const Enroll__File *file = shared->files[i];

		snprintf(add_fingerprint(f, file->data.data, file->data.len),
			 FINGERPRINT_NAME_MAX, "the file %s", file->name);
	}
}

static void read_files(struct enroll_port *p)
{
	const struct jsl_conf *conf = p->owner->daemon->conf;
	struct jsl_conf_secrets secrets = {0};
	Enroll__Shared *shared = NULL;

	p->has_read_files = true;
	if (shared_read(&shared, conf->path, p->owner->self->id, p->problem) < 0)
		return;
	if (conf->cluster.secret_file == NULL)
		snprintf(p->problem, sizeof(p->problem),
			 "it needs a restart to use its secret");
	else if (jsl_conf_read_secrets(&secrets, conf->cluster.secret_file, p->problem,
				       sizeof(p->problem)) == 0)
		p->problem[0] = '\0';
	for (p->n_secrets = 0; p->n_secrets < secrets.n; p->n_secrets++)
		if (channel_key(&p->keys[p->n_secrets], secrets.items[p->n_secrets]) < 0)
			break;
	take_fingerprints(&p->fingerprints, shared);
	jsl_conf_secrets_deinit(&secrets);
	shared_free(shared);
}

/* Returns NULL, or why the port accepts no invitations. That may be in @text. */
static char *open_port(struct enroll_port *p, const Store__Machines *all,
		       char text[JSL_CONF_ERRMSG_MAX])
{
	const struct jsl_addr *listen = &p->owner->self->listen;
	struct jsl_addr addr =
		channel_port(listen->port != 0 ? *listen : jsl_node_addr(p->owner->node));
	char address[JSL_ADDR_STR_MAX];
	int r = 0;

	if (!p->has_read_files || (p->problem[0] != '\0' && all->n_invitations > 0))
		read_files(p);
	p->n_keys = p->n_secrets;
	if (p->n_secrets == 0)
		return p->problem;
	for (size_t i = 0; r == 0 && i < all->n_invitations; i++) {
		ProtobufCBinaryData key = all->invitations[i]->key;

		r = channel_key(&p->keys[p->n_keys],
				(struct jsl_bytes){key.data, key.len});
		p->n_keys += r == 0;
	}
	if (r == 0)
		r = listen_at(p, &addr);
	if (r == 0)
		return p->problem[0] != '\0' ? p->problem : NULL;
	snprintf(text, JSL_CONF_ERRMSG_MAX, "it cannot listen at %s: %s",
		 jsl_addr_str(&addr, address), jsl_strerror(r));
	return text;
}

static void update(void *arg)
{
	struct enroll_port *p = arg;
	const Store__Machines *all = machines_of(p);
	Store__MachineReport report = STORE__MACHINE_REPORT__INIT;
	struct jsl_addr addr = jsl_node_addr(p->owner->node);
	char address[JSL_ADDR_STR_MAX], problem[JSL_CONF_ERRMSG_MAX];

	p->n_keys = p->n_secrets;
	if (all != NULL && all->has_invited) {
		report.problem = open_port(p, all, problem);
		JSL_STORE_SET(&report, revision, all->revision);
		report.settings = p->fingerprints.list;
		report.n_settings = p->fingerprints.n;
	}
	report.version = (char *)PACKAGE_VERSION;
	report.address = (char *)jsl_addr_str(&addr, address);
	report.is_managed = p->owner->daemon->conf->cluster.join.n > 0 &&
			    p->owner->daemon->options->join.n == 0;
	report.is_worker = p->owner->self->worker;
	jsl_store_set_machine(p->store, &report);
}

struct enroll_port *enroll_port_new(struct daemon_node *owner, struct jsl_store *store)
{
	struct enroll_port *p = calloc(1, sizeof(*p));

	if (p == NULL)
		return NULL;
	p->owner = owner;
	p->store = store;
	p->observer = (struct jsl_catalog_observer){.on_machines = update, .arg = p};
	jsl_catalog_observe(jsl_store_catalog(store), &p->observer);
	update(p);
	return p;
}

void enroll_port_reload(struct enroll_port *p)
{
	p->has_read_files = false;
	update(p);
}

void enroll_port_free(struct enroll_port *p)
{
	if (p == NULL)
		return;
	jsl_catalog_unobserve(&p->observer);
	for (size_t i = 0; i < LINKS_MAX; i++)
		jsl_io_link_free(p->links[i]);
	jsl_io_listener_free(p->listener);
	jsl_io_tls_free(p->tls);
	OPENSSL_cleanse(p->keys, sizeof(p->keys));
	free(p);
}
