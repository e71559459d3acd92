/* SPDX-License-Identifier: BSD-2-Clause */
/* The remembered addresses of the machines; see members.h. */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "app/daemon/members.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/format.h"
#include "base/util.h"

#define PATH_FORMAT "%s/peer-%" PRIu64 "/members"

void jsl_members_each(const char *data_dir, uint64_t self, jsl_members_fn fn, void *arg)
{
	jsl_autofree char *path = jsl_format(PATH_FORMAT, data_dir, self);
	FILE *f = path != NULL ? fopen(path, "re") : NULL;
	char line[JSL_DECIMAL_MAX + JSL_ADDR_STR_MAX + 1];

	if (f == NULL)
		return;
	for (int i = 0; i < JSL_MACHINES_MAX && fgets(line, sizeof(line), f) != NULL;
	     i++) {
		char *rest;
		uint64_t id = strtoull(line, &rest, 10);
		struct jsl_addr addr;

		rest[strcspn(rest, "\n")] = '\0';
		if (*rest == ' ' && jsl_addr_parse(&addr, rest + 1) == 0 &&
		    addr.port != 0)
			fn(arg, id, &addr);
	}
	fclose(f);
}

static void add_to_hash(void *arg, uint64_t id, const struct jsl_addr *addr)
{
	uint64_t *hash = arg;

	*hash = jsl_store_hash(*hash ^ id, addr, sizeof(*addr));
}

struct writing {
	int fd, err;
};

static void write_line(void *arg, uint64_t id, const struct jsl_addr *addr)
{
	struct writing *w = arg;
	char text[JSL_ADDR_STR_MAX];

	if (w->err == 0 &&
	    dprintf(w->fd, "%" PRIu64 " %s\n", id, jsl_addr_str(addr, text)) < 0)
		w->err = -errno;
}

static void each_recorded(const Store__Machines *all, jsl_members_fn fn, void *arg)
{
	struct jsl_addr addr;

	for (size_t i = 0; all != NULL && i < all->n_of; i++)
		if (!jsl_machine_is_removed(all->of[i]) && all->of[i]->address != NULL &&
		    jsl_addr_parse(&addr, all->of[i]->address) == 0)
			fn(arg, all->of[i]->id, &addr);
}

int jsl_members_save(const char *data_dir, uint64_t self, const Store__Machines *all)
{
	jsl_autofree char *path = jsl_format(PATH_FORMAT, data_dir, self);
	jsl_autofree char *temporary = jsl_format(PATH_FORMAT ".new", data_dir, self);
	uint64_t stored = 0, wanted = 0;
	jsl_autodraft struct jsl_draft draft = JSL_DRAFT_INIT;
	struct writing w;

	if (path == NULL || temporary == NULL)
		return -ENOMEM;
	jsl_members_each(data_dir, self, add_to_hash, &stored);
	each_recorded(all, add_to_hash, &wanted);
	if (stored == wanted)
		return 0;
	w.err = jsl_draft_init(&draft, AT_FDCWD, temporary, 0666);
	w.fd = draft.fd;
	each_recorded(all, write_line, &w);
	return w.err < 0 ? w.err : jsl_draft_commit(&draft, path, JSL_DRAFT_UNSYNCED);
}
