/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The system-call filter: loads the table into the kernel and answers calls outside it.
 * Such a call waits until jsl-box has let it fail (denials.c), except for the
 * calls in capture.c, locks.c, syncs.c and watchers.c. No permission depends on the
 * memory of a program, which the program could change meanwhile.
 */

#include "config.h"

#include "box.h"
#include "filter_table.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/falloc.h>
#include <linux/seccomp.h>
#include <seccomp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "base/util.h"

enum {
	KERNEL_ROOM = 512
}; /* the kernel's structs have 80 and 24 bytes today and may grow */

/** A filter under construction. After the first error nothing more is added. */
struct draft {
	const struct box_opts *opts;
	scmp_filter_ctx filter;
	int err;
};

static struct scmp_arg_cmp masked(unsigned int arg, uint64_t mask, uint64_t value)
{
	return (struct scmp_arg_cmp){
		.arg = arg, .op = SCMP_CMP_MASKED_EQ, .datum_a = mask, .datum_b = value};
}

static struct scmp_arg_cmp equal(unsigned int arg, int value)
{
	return masked(arg, BOX_WHOLE, (uint32_t)value);
}

/** All @n @tests must hold. A call that this architecture lacks is skipped. */
static void add(struct draft *d, uint32_t action, const char *call, unsigned int n,
		const struct scmp_arg_cmp *tests)
{
	int nr = seccomp_syscall_resolve_name(call);

	if (d->err == 0 && nr >= 0)
		d->err = seccomp_rule_add_array(d->filter, action, nr, n, tests);
}

static struct scmp_arg_cmp of_type(int type)
{
	const uint32_t flags = SOCK_CLOEXEC | SOCK_NONBLOCK;

	return masked(1, ~flags, (uint32_t)type);
}

/**
 * Java closes a channel with the help of such a pair (preClose). Where connect and sendto
 * are allowed, a pair for datagrams could reach each Unix socket in the file system.
 */
static void add_pairs(struct draft *d, bool only_streams)
{
	const struct scmp_arg_cmp tests[] = {equal(0, AF_UNIX), of_type(SOCK_STREAM)};

	add(d, SCMP_ACT_ALLOW, "socketpair", only_streams ? 2 : 1, tests);
}

static void add_socket(struct draft *d, const struct box_socket *s, int protocol)
{
	const struct scmp_arg_cmp tests[] = {equal(0, s->family), of_type(s->type),
					     equal(2, protocol)};

	add(d, SCMP_ACT_ALLOW, "socket", JSL_COUNT(tests), tests);
}

static void add_option(struct draft *d, const struct box_option *o, bool server)
{
	const struct scmp_arg_cmp tests[] = {equal(1, o->level), equal(2, o->name)};
	bool is_ignored = o->set == BOX_SET_IGNORED ||
			  (o->set == BOX_SET_IGNORED_IN_SERVER && server);

	add(d, SCMP_ACT_ALLOW, "getsockopt", JSL_COUNT(tests), tests);
	if (o->set == BOX_SET_MISSING)
		add(d, SCMP_ACT_ERRNO(ENOPROTOOPT), "setsockopt", JSL_COUNT(tests),
		    tests);
	else if (o->set != BOX_SET_DENIED)
		add(d, is_ignored ? SCMP_ACT_ERRNO(0) : SCMP_ACT_ALLOW, "setsockopt",
		    JSL_COUNT(tests), tests);
}

static bool may_be_instance(const struct box_opts *o)
{
	return o->syncs || o->volume != NULL;
}

/** Only an openat with the flags and the mode of a heap dump goes to capture.c. */
static void add_openat(struct draft *d)
{
	const struct scmp_arg_cmp others[] = {
		masked(2, O_EXCL, 0),
		masked(2, O_WRONLY, 0),
		masked(3, S_IRGRP, S_IRGRP),
	};

	for (size_t i = 0; i < JSL_COUNT(others); i++)
		add(d, SCMP_ACT_ALLOW, "openat", 1, &others[i]);
}

/** True if this box does not simply allow @call, although its table does. */
static bool is_special(const struct box_opts *o, const char *call)
{
	if (strcmp(call, "openat") == 0)
		return may_be_instance(o);
	if (strcmp(call, "fallocate") == 0)
		return o->volume != NULL;
	return o->syncs && (strcmp(call, "fsync") == 0 ||
			    strcmp(call, "fdatasync") == 0 || strcmp(call, "msync") == 0);
}

static void add_table(struct draft *d, const struct box_table *t, bool server)
{
	for (size_t i = 0; i < t->n_groups; i++)
		for (const char *const *c = t->groups[i].calls; *c != NULL; c++)
			if (!is_special(d->opts, *c))
				add(d, SCMP_ACT_ALLOW, *c, 0, NULL);
	for (size_t i = 0; i < t->n_conditions; i++) {
		const struct box_condition *c = &t->conditions[i];
		struct scmp_arg_cmp test = masked(c->arg, c->mask, c->value);

		add(d, SCMP_ACT_ALLOW, c->call, 1, &test);
	}
	for (size_t i = 0; i < t->n_options; i++)
		add_option(d, &t->options[i], server);
	for (const char *const *c = t->missing; c != NULL && *c != NULL; c++)
		add(d, SCMP_ACT_ERRNO(ENOSYS), *c, 0, NULL);
	for (const char *const *c = t->ignored; c != NULL && *c != NULL; c++)
		add(d, SCMP_ACT_ERRNO(0), *c, 0, NULL);
	for (size_t i = 0; i < t->n_probes; i++) {
		const struct box_probe *p = &t->probes[i];
		struct scmp_arg_cmp test = masked(1, BOX_WHOLE, p->command);

		add(d, SCMP_ACT_ERRNO((uint32_t)p->err), p->call, 1, &test);
	}
}

static void add_sockets(struct draft *d, bool server)
{
	add_table(d, &box_socket_table, server);
	for (size_t i = 0; i < box_n_sockets; i++) {
		add_socket(d, &box_sockets[i], 0);
		add_socket(d, &box_sockets[i], box_sockets[i].protocol);
	}
	for (const int *family = box_missing_families; *family != AF_UNSPEC; family++) {
		struct scmp_arg_cmp test = equal(0, *family);

		add(d, SCMP_ACT_ERRNO(EAFNOSUPPORT), "socket", 1, &test);
	}
}

/**
 * fallocate could fill the disk between two checks, so it may only free space. Callers
 * know this error from other file systems, and write the blocks instead.
 */
static void add_volume(struct draft *d)
{
	struct scmp_arg_cmp mode = {.arg = 1,
				    .op = SCMP_CMP_EQ,
				    .datum_a =
					    FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE};

	add(d, SCMP_ACT_ALLOW, "fallocate", 1, &mode);
	mode.op = SCMP_CMP_NE;
	add(d, SCMP_ACT_ERRNO(EOPNOTSUPP), "fallocate", 1, &mode);
	if (!d->opts->application)
		add_table(d, &box_volume_table, false);
}

int box_filter_load(const struct box_opts *o, int *ret_listener)
{
	struct draft d = {.opts = o, .filter = seccomp_init(SCMP_ACT_NOTIFY)};

	if (d.filter == NULL)
		return -ENOMEM;
	/*
	 * Calls of other architectures (32-bit, x32) are all denied; the caller is not
	 * killed.
	 */
	d.err = seccomp_attr_set(d.filter, SCMP_FLTATR_ACT_BADARCH,
				 SCMP_ACT_ERRNO(EPERM));
	add_table(&d, &box_table, o->server);
	add_pairs(&d, o->sockets);
	if (may_be_instance(o))
		add_openat(&d);
	if (o->sockets)
		add_sockets(&d, o->server);
	if (o->application)
		add_table(&d, &box_application_table, o->server);
	if (o->volume != NULL)
		add_volume(&d);
	if (d.err == 0)
		d.err = seccomp_load(d.filter);
	if (d.err != 0)
		return d.err;
	*ret_listener = seccomp_notify_fd(d.filter);
	return *ret_listener < 0 ? -EOPNOTSUPP
				 : 0; /* otherwise nothing would report the call */
}

bool box_filter_take(int listener, struct box_call *ret_call)
{
	union {
		struct seccomp_notif notif;
		char room[KERNEL_ROOM];
	} call;

	memset(&call, 0, sizeof(call));
	if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call.notif) < 0)
		return false; /* the caller was killed meanwhile */
	*ret_call = (struct box_call){
		.listener = listener,
		.id = call.notif.id,
		.thread = (pid_t)call.notif.pid,
		.nr = call.notif.data.nr,
		.args = {(int)call.notif.data.args[0], (int)call.notif.data.args[1],
			 (int)call.notif.data.args[2]},
		.path = call.notif.data.args[1],
	};
	return true;
}

static void respond(const struct box_call *call, struct seccomp_notif_resp resp)
{
	union {
		struct seccomp_notif_resp resp;
		char room[KERNEL_ROOM];
	} answer;

	memset(&answer, 0, sizeof(answer));
	answer.resp = resp;
	answer.resp.id = call->id;
	(void)ioctl(call->listener, SECCOMP_IOCTL_NOTIF_SEND, &answer.resp);
}

void box_filter_fail(const struct box_call *call, int err)
{
	respond(call, (struct seccomp_notif_resp){.error = -err});
}

void box_filter_continue(const struct box_call *call)
{
	respond(call,
		(struct seccomp_notif_resp){.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE});
}

void box_filter_return_fd(const struct box_call *call, int fd, int flags)
{
	struct seccomp_notif_addfd copy = {
		.id = call->id, .srcfd = (uint32_t)fd, .newfd_flags = (uint32_t)flags};
	int theirs = ioctl(call->listener, SECCOMP_IOCTL_NOTIF_ADDFD, &copy);

	if (theirs < 0)
		box_filter_fail(call, errno);
	else
		respond(call, (struct seccomp_notif_resp){.val = theirs});
}

void box_filter_name(int nr, char *name, size_t size)
{
	char *known = seccomp_syscall_resolve_num_arch(SCMP_ARCH_NATIVE, nr);

	if (known != NULL)
		snprintf(name, size, "%s", known);
	else
		snprintf(name, size, "%d", nr);
	free(known);
}
