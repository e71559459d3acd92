/* SPDX-License-Identifier: BSD-2-Clause */
/* jsl-peer --pull-settings; see enroll.h. */

#include "config.h"

#include <inttypes.h>
#include <stdlib.h>

#include "app/daemon/daemon.h"
#include "app/daemon/members.h"
#include "app/peer/machines/enroll.h"
#include "app/peer/machines/session.h"

struct source {
	uint64_t id;
	struct jsl_addr addr; /* port 0: unknown */
};

static void consider(void *arg, uint64_t id, const struct jsl_addr *addr)
{
	struct source *source = arg;

	if (id == source->id)
		source->addr = *addr;
}

static int aim(struct session *s, const struct options *o)
{
	struct install *in = &s->install;
	char errmsg[JSL_CONF_ERRMSG_MAX] = "the section cluster has no secret-file";
	const char *secret_file = in->conf->cluster.secret_file;
	struct source source = {.id = o->sync};
	struct jsl_conf_secrets secrets;
	int status;

	jsl_members_each(in->data_dir, o->id, consider, &source);
	if (source.addr.port == 0 || o->sync == o->id)
		return daemon_fail(in->program,
				   "%" PRIu64
				   " is not the ID of another machine that this "
				   "one knows: see jsl-client machines",
				   o->sync);
	if (secret_file == NULL ||
	    jsl_conf_pick(in->conf, false, o->id, &in->self, errmsg, sizeof(errmsg)) <
		    0 ||
	    jsl_conf_read_secrets(&secrets, secret_file, errmsg, sizeof(errmsg)) < 0)
		return daemon_fail(in->program, "%s", errmsg);
	status = session_aim(s, source.addr, secrets.items[0]);
	jsl_conf_secrets_deinit(&secrets);
	return status;
}

static int pull(struct session *s)
{
	const struct jsl_conf_node *gateway =
		shared_gateway(s->install.conf, s->install.self);
	Enroll__Request request = ENROLL__REQUEST__INIT;
	jsl_autorelease Enroll__Reply *reply = NULL;

	request.kind = ENROLL__REQUEST__KIND__SETTINGS;
	s->unknown_key =
		"it no longer accepts the secret of this machine; copy its secret-file "
		"here, and restart jsl-peer and jsl-gateway";
	reply = session_ask(s, request);
	if (reply == NULL || reply->shared == NULL)
		return EXIT_FAILURE;
	s->install.gateway = gateway != NULL ? gateway->id : 0;
	return install_shared(&s->install, reply->shared);
}

int peer_pull_settings(const char *program, const struct options *o)
{
	struct session s = {0};
	int status = session_init(&s, program, o) || aim(&s, o) || pull(&s);

	session_deinit(&s);
	return status;
}
