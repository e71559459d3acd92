/* SPDX-License-Identifier: BSD-2-Clause */
/* Hashes passwords in a thread; see hasher.h. */

#include "config.h"

#include <assert.h>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <stdlib.h>
#include <string.h>

#include "app/disk/threads.h"
#include "app/gateway/invoke/hasher.h"
#include "base/utf8.h"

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
	struct jsl_password_hash hash;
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

static void free_hashing(struct jsl_hashing *job)
{
	jsl_list_remove(&job->link);
	explicit_bzero(job->password, sizeof(job->password));
	free(job);
}

static bool run(struct jsl_task *task)
{
	struct jsl_hashing *job = jsl_container_of(task, struct jsl_hashing, task);
	struct jsl_password_hash *hash = &job->hash;

	job->ok = EVP_PBE_scrypt(job->password, job->len, hash->salt, sizeof(hash->salt),
				 SCRYPT_N, SCRYPT_R, SCRYPT_P, SCRYPT_BYTES_MAX,
				 hash->digest, sizeof(hash->digest)) == 1;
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
	if (order->salt != NULL)
		memcpy(hash.salt, order->salt, sizeof(hash.salt));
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
