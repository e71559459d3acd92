/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-peer --enroll; see enroll.h. Nothing changes until all checks have passed. The
 * machine then stores a random key, by which the cluster recognises a repeated attempt.
 */

#include "config.h"

#include <errno.h>
#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "app/daemon/daemon.h"
#include "app/daemon/invitation.h"
#include "app/peer/machines/enroll.h"
#include "app/peer/machines/reach.h"
#include "app/peer/machines/session.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/format.h"
#include "base/util.h"
#include "io/hash.h"
#include "io/random.h"
#include "io/sock.h"

#define PEER_PORT	    8010
#define GATEWAY_PORT_OFFSET 90
#define GATEWAY_HTTP	    "127.0.0.1:8888"
#define SKEW_MAX_S	    30
#define CLAIM_US	    UINT64_C(45000000)
#define CLAIM_PAUSE_US	    100000
#define JOIN_MAX	    5 /* addresses in the configuration */

struct enrollment {
	struct session session;
	const char *program;
	struct jsl_invitation invitation;
	struct jsl_addr own[CHANNEL_ADDRESSES], http;
	uint8_t key[JSL_IO_SHA256_LEN], claimant[JSL_IO_SHA256_LEN];
	Enroll__Request request; /* has the claimant */
};

/* ---- the arguments ---- */

static int read_token(struct enrollment *e, const char *token)
{
	char input[4 * JSL_INVITATION_TOKEN_MAX] = "";

	if (strcmp(token, "-") == 0 && fgets(input, sizeof(input), stdin) != NULL)
		token = input;
	if (jsl_invitation_parse(&e->invitation, token))
		return 0;
	return daemon_fail(e->program,
			   "the token is incomplete or damaged: copy all of it from the "
			   "output of jsl-setup --invite or jsl-client invite");
}

/* The address from which this machine reaches @to. No packet is sent. */
static bool find_source(const struct jsl_addr *to, struct jsl_addr *ret_source)
{
	jsl_autoclose int fd = jsl_io__socket(to, SOCK_DGRAM);
	struct sockaddr_storage ss;
	int len = jsl_io__to_sockaddr(to, jsl_io__family(to), &ss);

	if (fd < 0 || len < 0 || connect(fd, (struct sockaddr *)&ss, (socklen_t)len) < 0)
		return false;
	*ret_source = jsl_io__bound(fd);
	return true;
}

static int read_addresses(struct enrollment *e, const struct options *o)
{
	const char *http = o->http != NULL ? o->http : GATEWAY_HTTP;

	if (o->listen == NULL && !find_source(&e->invitation.host, &e->own[0]))
		return daemon_fail(e->program,
				   "this machine has no route to the cluster: "
				   "connect it to the network of the members");
	if (o->listen == NULL)
		e->own[0].port = PEER_PORT;
	else if (jsl_addr_parse(&e->own[0], o->listen) < 0 ||
		 jsl_addr_is_any(&e->own[0]) || e->own[0].port == 0 ||
		 e->own[0].port > UINT16_MAX - GATEWAY_PORT_OFFSET)
		return daemon_fail(e->program,
				   "--listen %s: must be an IP address of this machine "
				   "and a port, as in 10.0.0.12:8010",
				   o->listen);
	e->own[1] = e->own[0];
	e->own[1].port += GATEWAY_PORT_OFFSET;
	if (jsl_addr_parse(&e->http, http) < 0 || e->http.port == 0)
		return daemon_fail(e->program, "--http %s: must be as in " GATEWAY_HTTP,
				   http);
	return 0;
}

static int find_key(struct enrollment *e, const char *path)
{
	ProtobufCBinaryData stored;
	int r = shared_read_file(path, &stored);

	if (r == 0 && stored.len == sizeof(e->key))
		memcpy(e->key, stored.data, sizeof(e->key));
	else if (r == 0 || r == -ENOENT)
		r = jsl_io_random(e->key, sizeof(e->key));
	free(stored.data);
	if (r == 0)
		r = jsl_io_sha256(e->key, sizeof(e->key), e->claimant);
	if (r < 0)
		return daemon_fail(e->program, "cannot read %s: %s", path, strerror(-r));
	enroll__request__init(&e->request);
	JSL_STORE_SET(&e->request, claimant,
		      ((ProtobufCBinaryData){sizeof(e->claimant), e->claimant}));
	return 0;
}

/* ---- the checks ---- */

static int check_clock(const struct enrollment *e, const Enroll__Reply *hello)
{
	int64_t skew_s = ((int64_t)(jsl_wall_us() / 1000) - (int64_t)hello->time) / 1000;

	if (imaxabs(skew_s) <= SKEW_MAX_S)
		return 0;
	return daemon_fail(e->program,
			   "the clock of this machine is %jd s %s that of the cluster: "
			   "synchronise both, for example with timedatectl set-ntp true",
			   imaxabs(skew_s), skew_s > 0 ? "ahead of" : "behind");
}

static int refuse_data(const struct enrollment *e, const char *dir, const char *pattern)
{
	jsl_autofree char *path = jsl_format("%s/%s", dir, pattern);
	glob_t found = {0};
	int status = 0;

	if (path == NULL || glob(path, 0, NULL, &found) == 0)
		status = daemon_fail(
			e->program,
			"this machine has functions, jobs or volumes of its own, such as "
			"in %s. Export what you need, stop jsl-peer and jsl-gateway, "
			"move "
			"the contents of %s away, and join again",
			found.gl_pathc > 0 ? found.gl_pathv[0] : dir, dir);
	globfree(&found);
	return status;
}

static int check_data(const struct enrollment *e)
{
	const struct install *in = &e->session.install;
	const char *volumes = in->conf->volumes.dir;

	return refuse_data(e, in->data_dir, "peer-*/journal-*") ||
	       refuse_data(e, in->data_dir, "volumes/*/state") ||
	       (volumes != NULL && refuse_data(e, volumes, "*/state"));
}

/* A machine that the cluster already knows may be running, and may have its data. */
static int check(struct enrollment *e)
{
	bool has_expired = jsl_wall_us() / 1000000 >= e->invitation.expires_s;
	jsl_autorelease Enroll__Reply *hello = NULL;

	e->request.kind = ENROLL__REQUEST__KIND__HELLO;
	e->session.unknown_key =
		has_expired
			? "the token has expired; get a new one with jsl-setup --invite"
			: "the token has been revoked, or belongs to another cluster; "
			  "get "
			  "a new one with jsl-setup --invite";
	hello = session_ask(&e->session, e->request);
	if (hello == NULL || check_clock(e, hello) != 0)
		return EXIT_FAILURE;
	if (hello->machine != NULL)
		return 0;
	return check_data(e) ||
	       reach_check(e->program, &e->session.channel, e->request, e->own, hello);
}

/* ---- the changes ---- */

/* Returns the reply with the machine (given), or NULL after a message. */
static Enroll__Reply *claim(struct enrollment *e)
{
	uint64_t end_us = jsl_now_us() + CLAIM_US;
	Enroll__Request request = e->request;
	char text[JSL_ADDR_STR_MAX], *address = text;

	(void)jsl_addr_str(&e->own[0], text);
	request.kind = ENROLL__REQUEST__KIND__CLAIM;
	request.addresses = &address;
	request.n_addresses = 1;
	do {
		Enroll__Reply *reply = session_ask(&e->session, request);

		if (reply == NULL || (reply->shared != NULL && reply->machine != NULL))
			return reply;
		jsl_store_release(reply);
		(void)usleep(CLAIM_PAUSE_US);
	} while (jsl_now_us() < end_us);
	(void)daemon_fail(e->program, "the cluster cannot store a new machine: check "
				      "jsl-client health on a member, and join again");
	return NULL;
}

static int configure(struct enrollment *e, const Enroll__Reply *reply)
{
	uint64_t peer = reply->machine->id, gateway = reply->machine->gateway;
	char own[JSL_ADDR_STR_MAX], entry[JSL_ADDR_STR_MAX], http[JSL_ADDR_STR_MAX];
	char lines[7][JOIN_MAX * (JSL_ADDR_STR_MAX + 8)];
	const char *nodes[JSL_COUNT(lines) + 1] = {0};
	size_t size = sizeof(lines[0]);
	struct install in = e->session.install;
	char *join = stpcpy(lines[0], "cluster.join={");

	for (size_t i = 0; i < jsl_min(reply->n_members, JOIN_MAX); i++)
		join += sprintf(join, "%s\"%.*s\"", i > 0 ? ", " : "",
				JSL_ADDR_STR_MAX - 1, reply->members[i]);
	strcpy(join, "}");
	snprintf(lines[1], size, "cluster.bootstrap=no");
	snprintf(lines[2], size, "peer %" PRIu64 ".address=%s", peer,
		 jsl_addr_str(&e->own[0], own));
	snprintf(lines[3], size, "peer %" PRIu64 ".vote=no", peer);
	snprintf(lines[4], size, "gateway %" PRIu64 ".address=%s", gateway,
		 jsl_addr_str(&e->own[1], entry));
	snprintf(lines[5], size, "gateway %" PRIu64 ".http=%s", gateway,
		 jsl_addr_str(&e->http, http));
	snprintf(lines[6], size, "gateway %" PRIu64 ".change-voters=yes", gateway);
	for (size_t i = 0; i < JSL_COUNT(lines); i++)
		nodes[i] = lines[i];
	in.peer = peer;
	in.gateway = gateway;
	in.nodes = nodes;
	return install_shared(&in, reply->shared);
}

static int enroll(struct enrollment *e)
{
	const struct install *in = &e->session.install;
	jsl_autofree char *key_path = shared_beside(in->config, "enrollment-key");
	jsl_autorelease Enroll__Reply *reply = NULL;

	if (key_path == NULL)
		return daemon_fail(e->program, "out of memory");
	if (find_key(e, key_path) != 0 || check(e) != 0 ||
	    install_file(in, key_path, (ProtobufCBinaryData){sizeof(e->key), e->key}) !=
		    0)
		return EXIT_FAILURE;
	reply = claim(e);
	if (reply == NULL || configure(e, reply) != 0)
		return EXIT_FAILURE;
	printf("%" PRIu64 "\n", reply->machine->id);
	return fflush(stdout) == 0 ? 0 : EXIT_FAILURE;
}

int peer_enroll(const char *program, const struct options *o)
{
	struct enrollment e = {.program = program};
	const struct jsl_bytes key = {e.invitation.key, sizeof(e.invitation.key)};
	int status = read_token(&e, o->enroll) || read_addresses(&e, o) ||
		     session_init(&e.session, program, o) ||
		     session_aim(&e.session, e.invitation.host, key) || enroll(&e);

	session_deinit(&e.session);
	return status;
}
