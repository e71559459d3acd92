/* SPDX-License-Identifier: BSD-2-Clause */
/* Command lines of boxes; see command.h. This file has the arguments of jsl-box. */

#include "config.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "runner/jvm/command_int.h"
#include "runner/network/sockets.h"

void jsl_runner__arg(struct jsl_runner__command *c, const char *fmt, ...)
{
	va_list ap;

	if (c->failed || c->n == JSL_RUNNER__ARGS_MAX) {
		c->failed = true;
		return;
	}
	va_start(ap, fmt);
	if (vasprintf(&c->argv[c->n], fmt, ap) < 0) {
		c->argv[c->n] = NULL;
		c->failed = true;
	} else {
		c->n++;
	}
	va_end(ap);
}

void jsl_runner__args(struct jsl_runner__command *c, const char *const *words)
{
	for (; *words != NULL; words++)
		jsl_runner__arg(c, "%s", *words);
}

void jsl_runner__args_mount(struct jsl_runner__command *c, const char *how,
			    const char *from, const char *to)
{
	jsl_runner__arg(c, "%s", how);
	jsl_runner__arg(c, "%s", from);
	jsl_runner__arg(c, "%s", to);
}

const struct jsl_runner__jdk *jsl_runner__command_jdk(const struct jsl_runner__host *host,
						      const struct jsl_runner__profile *p)
{
	return p->jdk != NULL ? p->jdk : &host->jdk;
}

static void add_sockets(struct jsl_runner__command *c,
			const struct jsl_runner__sockets *s)
{
	char address[JSL_RUNNER__ADDRESS_MAX];

	jsl_runner__arg(c, JSL_BOX_SOCKETS);
	if (s->server)
		jsl_runner__arg(c, JSL_BOX_SERVER);
	for (size_t i = 0; i < s->n_to; i++)
		jsl_runner__arg(c, JSL_BOX_LISTEN "%s:%u",
				jsl_runner__sockets_address(s, i, address),
				s->to[i].port);
}

static bool allows_native(const struct jsl_runner__host *host,
			  const struct jsl_runner__profile *p)
{
	if (p->application && p->launch->native)
		return true;
	return host->native && p->kind == JSL_VM_RUN && !p->unpacks;
}

static void add_box(struct jsl_runner__command *c, const struct jsl_runner__host *host,
		    const struct jsl_runner__profile *p)
{
	if (host->isolation == JSL_ISOLATION_NONE) {
		jsl_runner__arg(c, "%s", host->box);
		jsl_runner__arg(c, "%s",
				jsl_runner__profile_has_classes(p) ? "directory"
								   : "none");
	} else {
		jsl_runner__add_bwrap(c, host, p);
		jsl_runner__arg(c, "sandbox");
	}
	jsl_runner__add_limits(c, p);
	jsl_runner__args(c, jsl_runner__rules(p->application)->box);
	if (allows_native(host, p))
		jsl_runner__arg(c, JSL_BOX_NATIVE);
	jsl_runner__add_directory(c, host, p);
	if (p->has_sockets)
		add_sockets(c, p->sockets);
	jsl_runner__arg(c, "--");
}

const char *jsl_runner__command_mode(enum jsl_runner__kind kind)
{
	static const char *const modes[] = {[JSL_VM_COMPILER] = "compile",
					    [JSL_VM_RUN] = "run",
					    [JSL_VM_ARCHIVER] = "archive"};

	return modes[kind];
}

const char *jsl_runner__command_jar(const struct jsl_runner__host *host)
{
	return host->isolation == JSL_ISOLATION_NONE ? host->jar : JAR_IN_BOX;
}

int jsl_runner__command_init(struct jsl_runner__command *c,
			     const struct jsl_runner__host *host,
			     const struct jsl_runner__profile *profile)
{
	memset(c, 0, sizeof(*c));
	add_box(c, host, profile);
	jsl_runner__add_java(c, host, profile);
	return c->failed ? -ENOMEM : 0;
}

void jsl_runner__command_deinit(struct jsl_runner__command *c)
{
	for (size_t i = 0; i < c->n; i++)
		free(c->argv[i]);
	memset(c, 0, sizeof(*c));
}
