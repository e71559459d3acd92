/* SPDX-License-Identifier: BSD-2-Clause */
/* Hashes passwords in a thread; see hasher.h. */

#include "config.h"

#include <assert.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <stdlib.h>
#include <string.h>
#include <uninorm.h>

#include "app/disk/threads.h"
#include "app/gateway/invoke/hasher.h"
#include "base/utf8.h"
#include "base/util.h"

#define SCRYPT_N	 32768
#define SCRYPT_R	 8
#define SCRYPT_P	 3
#define SCRYPT_BYTES_MAX (33u << 20)

struct jsl_hasher {
	struct event_base *base;
	struct jsl_threads *threads; /* or NULL */
	struct jsl_lane lane;
	struct jsl_list hashings;
};

struct jsl_hashing {
	struct jsl_list link;
	uint64_t client;
	void (*done)(void *arg, const struct jsl_password_hash *hash); /* or NULL */
	void *arg;

	/* The thread uses only the following members. */
	struct jsl_task task;
	char password[JSL_PASSWORD_MAX];
	size_t len;
	struct jsl_password_hash hash, expected; /* the scheme 0 expects nothing */
	bool ok;
};

/* RFC 7617 forbids control characters. scrypt would also ignore final null bytes. */
bool jsl_password_is_valid(struct jsl_bytes password)
{
	const unsigned char *bytes = password.data;

	if (password.len < JSL_PASSWORD_MIN || password.len > JSL_PASSWORD_MAX)
		return false;
	for (size_t i = 0; i < password.len; i++)
		if (bytes[i] < ' ' || bytes[i] == 0x7f)
			return false;
	return jsl_utf8_is_valid(password);
}

static struct jsl_bytes normalize(uninorm_t form, struct jsl_bytes password,
				  uint8_t buffer[JSL_PASSWORD_NORMAL_MAX])
{
	size_t len = JSL_PASSWORD_NORMAL_MAX;
	uint8_t *normal = u8_normalize(form, password.data, password.len, buffer, &len);

	assert(normal == NULL || normal == buffer);
	return normal != NULL ? (struct jsl_bytes){normal, len} : password;
}

struct jsl_bytes jsl_password_compose(struct jsl_bytes password,
				      uint8_t buffer[JSL_PASSWORD_NORMAL_MAX])
{
	return normalize(UNINORM_NFC, password, buffer);
}

static void free_hashing(struct jsl_hashing *job)
{
	jsl_list_remove(&job->link);
	explicit_bzero(job->password, sizeof(job->password));
	free(job);
}

static bool derive(struct jsl_password_hash *hash, struct jsl_bytes password)
{
	return EVP_PBE_scrypt(password.data, password.len, hash->salt, sizeof(hash->salt),
			      SCRYPT_N, SCRYPT_R, SCRYPT_P, SCRYPT_BYTES_MAX,
			      hash->digest, sizeof(hash->digest)) == 1;
}

static bool is_mismatch(const struct jsl_hashing *job)
{
	return job->ok && job->expected.scheme != 0 &&
	       CRYPTO_memcmp(&job->hash, &job->expected, sizeof(job->hash)) != 0;
}

/* A password is stored as it was set, and RFC 7617 asks clients to send it in NFC. */
static bool run(struct jsl_task *task)
{
	struct jsl_hashing *job = jsl_container_of(task, struct jsl_hashing, task);
	const struct jsl_bytes sent = {job->password, job->len};
	const uninorm_t forms[] = {UNINORM_NFC, UNINORM_NFD};
	uint8_t buffer[JSL_PASSWORD_NORMAL_MAX];

	job->ok = derive(&job->hash, sent);
	for (size_t i = 0; i < JSL_COUNT(forms) && is_mismatch(job); i++) {
		struct jsl_bytes normal = normalize(forms[i], sent, buffer);

		if (normal.len != sent.len ||
		    memcmp(normal.data, sent.data, sent.len) != 0)
			job->ok = derive(&job->hash, normal);
	}
	explicit_bzero(buffer, sizeof(buffer));
	return false;
}

static void end(struct jsl_task *task)
{
	struct jsl_hashing *job = jsl_container_of(task, struct jsl_hashing, task);

	if (job->done != NULL)
		job->done(job->arg, job->ok ? &job->hash : NULL);
	free_hashing(job);
}

struct jsl_hashing *jsl_hasher_start(struct jsl_hasher *h,
				     const struct jsl_hasher_order *order)
{
	struct jsl_password_hash hash = {.scheme = JSL_PASSWORD_SCRYPT};
	struct jsl_hashing *job;

	assert(jsl_password_is_valid(order->password));
	if (order->expected != NULL)
		memcpy(hash.salt, order->expected->salt, sizeof(hash.salt));
	else if (RAND_bytes(hash.salt, sizeof(hash.salt)) != 1)
		return NULL;
	if (h->threads == NULL && jsl_threads_new(&h->threads, h->base) < 0)
		return NULL;
	job = malloc(sizeof(*job));
	if (job == NULL)
		return NULL;
	*job = (struct jsl_hashing){
		.client = order->client,
		.done = order->done,
		.arg = order->arg,
		.task = {.run = run, .end = end},
		.len = order->password.len,
		.hash = hash,
	};
	if (order->expected != NULL)
		job->expected = *order->expected;
	memcpy(job->password, order->password.data, job->len);
	jsl_list_push_back(&h->hashings, &job->link);
	jsl_threads_submit(h->threads, &h->lane, &job->task);
	return job;
}

void jsl_hasher_abandon(struct jsl_hashing *hashing)
{
	hashing->done = NULL;
}

size_t jsl_hasher_count(const struct jsl_hasher *h, uint64_t client)
{
	size_t n = 0;

	jsl_list_foreach (it, &h->hashings)
		n += jsl_container_of(it, struct jsl_hashing, link)->client == client;
	return n;
}

struct jsl_hasher *jsl_hasher_new(struct event_base *base)
{
	struct jsl_hasher *h = calloc(1, sizeof(*h));

	if (h == NULL)
		return NULL;
	h->base = base;
	jsl_lane_init(&h->lane);
	jsl_list_init(&h->hashings);
	return h;
}

void jsl_hasher_free(struct jsl_hasher *h)
{
	if (h == NULL)
		return;
	jsl_threads_free(h->threads);
	jsl_list_foreach_safe (it, &h->hashings)
		free_hashing(jsl_container_of(it, struct jsl_hashing, link));
	free(h);
}
