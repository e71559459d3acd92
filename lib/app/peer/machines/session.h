/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_MACHINES_SESSION_H
#define JSL_PEER_MACHINES_SESSION_H

/*
 * What the commands of enroll.h have in common: the files of this machine, and requests
 * to a member. A function that fails has printed the reason.
 */

#include "app/daemon/daemon.h"
#include "app/peer/machines/channel.h"
#include "app/peer/machines/install.h"

struct session {
	struct install install;
	struct channel channel;
	const char
		*unknown_key; /* the cause and the remedy if the member refuses the key */
	struct jsl_conf *conf;
	char config[2 * DAEMON_PATH_MAX], data_dir[DAEMON_PATH_MAX];
};

/** @s is all zero. A missing configuration file counts as empty. Returns the status. */
int session_init(struct session *s, const char *program, const struct options *o);
void session_deinit(struct session *s);

/** Chooses the member, and the @secret that both sides know. Returns the status. */
int session_aim(struct session *s, struct jsl_addr peer, struct jsl_bytes secret);

/** Returns a reply that is no refusal (given), or NULL. */
Enroll__Reply *session_ask(struct session *s, Enroll__Request request);

#endif
