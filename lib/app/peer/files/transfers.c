/* SPDX-License-Identifier: BSD-2-Clause */
/* Connects lib/app/transfer to a peer; see transfers.h. */

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#include "app/peer/files/transfers.h"
#include "app/store/model/machines.h"
#include "base/cleanup.h"
#include "base/format.h"

static int get_file(void *arg, const struct jsl_stored_file *file,
		    jsl_runner_file_fn done, void *tag, void **ret_handle)
{
	struct peer_transfers *t = arg;

	if (t->cache == NULL)
		return -ESHUTDOWN;
	return jsl_file_cache_get(t->cache, file, done, tag, ret_handle);
}

static void release_file(void *arg, void *handle)
{
	(void)arg;
	jsl_file_cache_release(handle);
}

void peer_transfers_offer(struct peer_transfers *t, struct jsl_runner_opts *runner)
{
	runner->get_file = get_file;
	runner->release_file = release_file;
	runner->files_arg = t;
	runner->put_file = jsl_puts_begin;
	runner->release_put = jsl_puts_release;
	runner->put_arg = &t->puts;
}

bool peer_transfers_take(struct peer_transfers *t, const struct jsl_node_request *request)
{
	struct jsl_transfer_message m;

	if (jsl_transfer_decode_request(request->data, &m) < 0)
		return false;
	if (m.kind == JSL_TRANSFER_UPLOAD || m.kind == JSL_TRANSFER_PART)
		jsl_receiver_take(t->receiver, request, &m);
	else
		jsl_server_take(t->server, request->id, &m);
	return true;
}

/* ---- each of these calls the function of files.h with its name ---- */

static enum jsl_files_verdict admit(void *files, struct jsl_keeper_upload *u,
				    uint64_t size, uint64_t written,
				    struct jsl_files_refusal *ret_refusal)
{
	return peer_files_admit(files, u, size, written, ret_refusal);
}

static void sealed(void *files, struct jsl_keeper_upload *u,
		   const struct jsl_disk_file *file)
{
	peer_files_sealed(files, u, file);
}

static void aborted(void *files, struct jsl_keeper_upload *u,
		    const struct jsl_disk_result *failure)
{
	peer_files_abort(files, u, failure);
}

static void suspect(void *files, const uint8_t *sha256)
{
	peer_files_suspect(files, sha256);
}

/* ---- the object ---- */

/* The directory of the peer itself is closed to the user who runs the programs. */
static int make_cache(struct peer_transfers *t, struct daemon_node *owner,
		      const char *data_dir, struct jsl_server_place voter)
{
	const struct jsl_conf *conf = owner->daemon->conf;
	jsl_autofree char *parent = realpath(data_dir, NULL), *dir = NULL;
	struct jsl_file_cache_opts opts = {
		.net = &t->net,
		.log = owner->log,
		.capacity_bytes = (uint64_t)conf->runner.file_cache_mb << 20,
		.reserve_bytes = jsl_conf_disk_reserve(conf),
		.pause = {.tv_sec = 1},
		.voter = voter,
	};
	int r;

	if (parent == NULL)
		return -errno;
	opts.dir = dir = jsl_format("%s/cache-%" PRIu64, parent, owner->self->id);
	r = dir != NULL ? jsl_file_cache_new(&t->cache, &opts) : -ENOMEM;
	return r < 0 ? r : jsl_file_cache_start(t->cache);
}

static size_t told_voters(void *arg, uint64_t *ret_ids)
{
	const struct daemon_node *owner = arg;

	if (owner->catalog == NULL)
		return 0;
	return jsl_machines_voters(jsl_catalog_machines(owner->catalog), ret_ids);
}

int peer_transfers_init(struct peer_transfers *t, struct daemon_node *owner,
			const char *data_dir, struct peer_files *files)
{
	struct jsl_disk *disk = peer_files_disk(files);
	struct jsl_receiver_opts receiver = {&t->net, disk,    admit,
					     sealed,  aborted, files};
	struct jsl_server_opts server = {&t->net, {{disk, suspect, files}}};
	int r;

	t->net = jsl_net_of_node(owner->daemon->base, owner->node, owner->self->id);
	t->net.told_voters = told_voters;
	t->net.told_arg = owner;
	jsl_puts_init(&t->puts, &t->net, JSL_PUTS_PAUSE_US);
	r = make_cache(t, owner, data_dir, server.places[0]);
	if (r < 0)
		return r;
	server.places[1] = jsl_file_cache_place(t->cache);
	t->server = jsl_server_new(&server);
	t->receiver = jsl_receiver_new(&receiver);
	return t->server != NULL && t->receiver != NULL ? 0 : -ENOMEM;
}

void peer_transfers_deinit(struct peer_transfers *t)
{
	jsl_puts_deinit(&t->puts);
	jsl_receiver_free(jsl_steal(&t->receiver));
	jsl_server_free(jsl_steal(&t->server));
	jsl_file_cache_free(jsl_steal(&t->cache));
}
