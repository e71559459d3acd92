/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_API_SCRIPTED_LEADER_H
#define JSL_TESTS_API_SCRIPTED_LEADER_H

/*
 * A gateway whose leader is the test: it sees each question and chooses each answer. The
 * gateway requires a token. Each test has its own process, so the state is global.
 */

#include <openssl/sha.h>
#include <signal.h>

#include "gateway_fixture.h"
#include "app/store/model/codec.h"

#define SECRET(letter) "jsl_" letter "123456789012345678901234567890123456789012"
#define BEARER(letter) "Authorization: Bearer " SECRET(letter) "\r\n"
#define ADMIN	       BEARER("T") /* a token that looks like a key */
#define EVENTS	       ADMIN "Accept: text/event-stream\r\n"
#define JOB	       "/jobs/ab000000000000000000000000000000"
#define ASKED(kind)    asked(STORE__RPC_REQUEST__KIND__##kind)
#define QUESTIONS_MAX  256

static struct fixture f;
static Store__Message *questions[QUESTIONS_MAX];
static size_t n_questions, n_seen;

/* The job in each answer. */
static uint8_t job_id[JSL_STORE_ID_LEN] = {0xab};
static Store__Limits limits = STORE__LIMITS__INIT;
static Store__Start start = STORE__START__INIT;
static Store__Run whole = STORE__RUN__INIT;
static Store__Job job = STORE__JOB__INIT;
static Store__JobView view = STORE__JOB_VIEW__INIT;

static inline void on_ask(void *arg, struct jsl_blob *data)
{
	Store__Message *m =
		jsl_store_unpack(&store__message__descriptor, jsl_store_bytes(data));

	(void)arg;
	ck_assert_uint_lt(n_questions, QUESTIONS_MAX);
	if (m->rpc_request != NULL)
		questions[n_questions++] = m;
	else
		jsl_store_release(m);
}

static inline void tell(const Store__Message *m)
{
	jsl_autounref struct jsl_blob *data = jsl_store_pack(&m->base);
	struct jsl_service_event ev = {.type = JSL_SERVICE_FROM_LEADER, .data = data};

	jsl_gateway_service(f.gateway, &ev);
}

static inline void tell_welcome(void)
{
	Store__Welcome welcome = STORE__WELCOME__INIT;
	Store__Message m = STORE__MESSAGE__INIT;

	m.welcome = &welcome;
	tell(&m);
}

/* Number 0 deletes the key. */
static inline void tell_key(const char *secret, uint64_t number)
{
	Store__Message m = STORE__MESSAGE__INIT;
	Store__ApiKey key = STORE__API_KEY__INIT;
	uint8_t hash[JSL_STORE_HASH_LEN];

	SHA256((const uint8_t *)secret, strlen(secret), hash);
	JSL_STORE_SET(&key, hash, ((ProtobufCBinaryData){sizeof(hash), hash}));
	key.number = number;
	key.limits = &limits;
	if (number != 0)
		m.key = &key;
	else
		JSL_STORE_SET(&m, revoked, key.hash);
	tell(&m);
}

static inline void begin(uint64_t request_ms)
{
	static char *jars[] = {(char *)"/usr/share/java/junit4.jar"};
	struct jsl_gateway_opts opts = JSL_GATEWAY_OPTS_INIT;
	char errmsg[256] = "", tokens[] = "/tmp/jsl-tokens-XXXXXX";
	int fd = mkstemp(tokens);

	ck_assert_int_gt(dprintf(fd, SECRET("T") "\n"), 0);
	close(fd);
	signal(SIGPIPE, SIG_IGN);
	fake_init(&f.cluster);
	opts.base = f.base = event_base_new();
	opts.cluster = fake_cluster_ops(&f.cluster);
	opts.cluster.ask = on_ask;
	opts.samples = false;
	opts.token_file = tokens;
	opts.request_ms = request_ms;
	opts.body_max = 16u << 20;
	opts.classpath = (struct jsl_conf_list){jars, 1};
	ck_assert_int_eq(jsl_addr_parse(&opts.http, "127.0.0.1:0"), 0);
	ck_assert_int_eq(jsl_gateway_new(&f.gateway, &opts, errmsg, sizeof(errmsg)), 0);
	unlink(tokens);
	f.port = jsl_gateway_addr(f.gateway).port;
	tell_welcome();
	job.id = (ProtobufCBinaryData){sizeof(job_id), job_id};
	job.status = JSL_STORE_RUNNING;
	job.started = 5;
	job.limits = &limits;
	whole.start = &start;
	view.job = &job;
	view.whole = &whole;
}

static inline void finish(void)
{
	fixture_deinit(&f);
	while (n_questions > 0)
		jsl_store_release(questions[--n_questions]);
}

static inline bool has_question(void *arg)
{
	(void)arg;
	return n_seen < n_questions;
}

/* Waits for the next question. */
static inline const Store__RpcRequest *asked(Store__RpcRequest__Kind kind)
{
	ck_assert(client_until(f.base, has_question, NULL));
	ck_assert_int_eq(questions[n_seen]->rpc_request->kind, kind);
	return questions[n_seen++]->rpc_request;
}

/* Answers with the job. @text is live output, or all of it if the job has ended. */
static inline void answer_with(const Store__RpcRequest *q, Store__Code code,
			       const char *text)
{
	struct jsl_result result = {.status = JSL_STATUS_OK,
				    .output = {text, strlen(text)}};
	jsl_autounref struct jsl_blob *encoded = NULL;
	Store__Message m = STORE__MESSAGE__INIT;
	Store__Output live = STORE__OUTPUT__INIT;
	Store__RpcReply a = STORE__RPC_REPLY__INIT;
	Store__JobView *views[] = {&view};

	live.output = (ProtobufCBinaryData){strlen(text), (uint8_t *)text};
	if (job.status == JSL_STORE_RUNNING)
		a.output = &live;
	else
		ck_assert_int_eq(jsl_result_encode(&encoded, &result), 0);
	JSL_STORE_SET(&whole, result, jsl_store_bytes(encoded));
	whole.status = job.status;
	a.number = q->number;
	a.code = code;
	a.detail = (char *)"the reason";
	a.jobs = views;
	a.n_jobs = 1;
	m.rpc_reply = &a;
	tell(&m);
	if (q->kind == STORE__RPC_REQUEST__KIND__CALL)
		ASKED(FORGET);
}

static inline void answer(const Store__RpcRequest *q, const char *text)
{
	answer_with(q, STORE__CODE__OK, text);
}

static inline struct client request(const char *line, const char *headers,
				    const char *body)
{
	struct client c = client_open(f.base, f.port);
	char text[1024];

	snprintf(text, sizeof(text),
		 "%s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n%s\r\n%s", line,
		 headers, body);
	client_say(&c, text);
	return c;
}

/* Reads to the end and closes @c. The answer must have the texts in their order. */
#define EXPECT(c, ...) expect(c, (const char *[]){__VA_ARGS__, NULL})

static inline void expect(struct client c, const char **texts)
{
	const char *at = client_hear(&c, 0);

	ck_assert(!c.late);
	for (; *texts != NULL; texts++) {
		at = strstr(at, *texts);
		ck_assert_msg(at != NULL, "no %s in %.2500s", *texts, c.text);
		at += strlen(*texts);
	}
	client_close(&c);
}

#endif
