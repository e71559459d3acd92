/* SPDX-License-Identifier: BSD-2-Clause */
/* The common part of --enroll and --pull-settings; see session.h. */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <event2/event.h>

#include "app/peer/machines/session.h"
#include "base/cleanup.h"

int session_init(struct session *s, const char *program, const struct options *o)
{
	const char *slash = strrchr(o->config, '/');
	jsl_autofree char *dir = shared_beside(o->config, ".");
	char real[DAEMON_PATH_MAX];

	if (dir == NULL || realpath(dir, real) == NULL || access(real, W_OK) < 0)
		return daemon_fail(program, "cannot write beside %s: %s", o->config,
				   strerror(errno));
	snprintf(s->config, sizeof(s->config), "%s/%s", real,
		 slash != NULL ? slash + 1 : o->config);
	if (o->data_dir != NULL)
		snprintf(s->data_dir, sizeof(s->data_dir), "%s", o->data_dir);
	else
		(void)options_state_dir(s->data_dir, sizeof(s->data_dir));
	s->conf = daemon_load_conf(program,
				   access(s->config, F_OK) == 0 ? s->config : NULL);
	if (s->conf == NULL)
		return EXIT_FAILURE;
	s->install = (struct install){program, s->config, s->data_dir, s->conf};
	s->channel.base = event_base_new();
	return s->channel.base != NULL ? 0 : daemon_fail(program, "out of memory");
}

void session_deinit(struct session *s)
{
	if (s->channel.base != NULL)
		event_base_free(s->channel.base);
	jsl_conf_free(s->conf);
}

int session_aim(struct session *s, struct jsl_addr peer, struct jsl_bytes secret)
{
	s->channel.to = channel_port(peer);
	if (channel_key(&s->channel.key, secret) < 0)
		return daemon_fail(s->install.program, "cannot derive a key");
	return 0;
}

static const char *explain(const struct session *s)
{
	switch (s->channel.end) {
	case JSL_IO_LINK_UNAUTHENTICATED: return s->unknown_key;
	case JSL_IO_LINK_EOF:
	case JSL_IO_LINK_RESET:
		return "it has closed the connection; after ten wrong tokens, wait for a "
		       "minute";
	default:
		return "it cannot be reached; check that jsl-peer runs there, and that "
		       "the "
		       "firewalls allow TCP to this port";
	}
}

Enroll__Reply *session_ask(struct session *s, Enroll__Request request)
{
	jsl_autorelease Enroll__Reply *reply = channel_ask(&s->channel, request);
	char address[JSL_ADDR_STR_MAX];

	if (reply != NULL && reply->refusal == NULL)
		return jsl_steal(&reply);
	(void)daemon_fail(s->install.program, "the member at %s: %s",
			  jsl_addr_str(&s->channel.to, address),
			  reply != NULL ? reply->refusal : explain(s));
	return NULL;
}
