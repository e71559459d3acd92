/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_MACHINES_INSTALL_H
#define JSL_PEER_MACHINES_INSTALL_H

/*
 * Writes what another machine shares into the files of this one. The configuration comes
 * last, so an interrupted run can be repeated. Whatever is replaced or removed is kept in
 * the directory "replaced" beside the configuration file.
 *
 * The functions return 0, or an exit status after a message.
 */

#include "app/daemon/options.h"
#include "app/peer/machines/shared.h"

struct install {
	const char *program;
	const char *config;	     /* an absolute path */
	const char *data_dir;	     /* under root, its owner gets the new credentials */
	const struct jsl_conf *conf; /* as it is now */
	const struct jsl_conf_node *self; /* in @conf; NULL for a new member */
	uint64_t peer, gateway;		  /* their ids; the latter may be 0 */
	/* For a new member: settings that replace its nodes, up to a NULL. */
	const char *const *nodes;
};

int install_shared(const struct install *in, const Enroll__Shared *shared);

/** Writes a credential to @path, unless it is there already. */
int install_file(const struct install *in, const char *path, ProtobufCBinaryData data);

#endif
