/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Failed starts; see fitness.h. If an isolation layer cannot be set up, the message names
 * that layer (rule 5).
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>

#include <jsl/err.h>

#include "base/clock.h"
#include "base/log.h"
#include "runner/pool/fitness.h"
#include "runner/sandbox/apparmor.h"

#define NO_BWRAP "bubblewrap is not installed"

enum { BACKOFF_MS = 250, BACKOFF_MAX_MS = 10000 }; /* it doubles with each failure */

/** No JVM can be started, for a known reason. */
static void fit_lost(struct jsl_runner__fitness *f)
{
	for (int kind = JSL_VM_COMPILER; kind <= JSL_VM_RUN; kind++)
		f->failed[kind] = JSL_RUNNER__STARTS_MAX;
}

void jsl_runner__fitness_init(struct jsl_runner__fitness *f,
			      struct jsl_runner__host *host)
{
	f->host = host;
	if (jsl_runner__host_find_bwrap(f->host))
		return;
	snprintf(f->failure, sizeof(f->failure), "No sandbox: %s", NO_BWRAP);
	fit_lost(f);
	jsl_runner__kick(f->host);
}

void jsl_runner__fitness_count(struct jsl_runner__fitness *f,
			       const struct jsl_runner__profile *p, bool started)
{
	struct jsl_runner__profile usual;
	uint32_t *failed;

	assert(p->kind <= JSL_VM_RUN);
	jsl_runner__profile_make(p->kind, NULL, &f->host->limits, &usual);
	if (!jsl_runner__profile_is_same(p, &usual))
		return;
	failed = &f->failed[p->kind];
	if (started)
		*failed = 0;
	else if (*failed < JSL_RUNNER__STARTS_MAX)
		(*failed)++;
}

bool jsl_runner__is_fit(const struct jsl_runner__fitness *f)
{
	return f->failed[JSL_VM_COMPILER] < JSL_RUNNER__STARTS_MAX &&
	       f->failed[JSL_VM_RUN] < JSL_RUNNER__STARTS_MAX;
}

/**
 * A JVM of @p did not start: start none in the background for a while. A user's jar can
 * cause such a failure, and must not take the waiting JVMs from other users.
 */
static void back_off(struct jsl_runner__fitness *f, const struct jsl_runner__profile *p)
{
	f->backoff_ms = f->backoff_ms == 0 ? BACKOFF_MS : f->backoff_ms * 2;
	if (f->backoff_ms > BACKOFF_MAX_MS)
		f->backoff_ms = BACKOFF_MAX_MS;
	if (!jsl_runner__profile_is_custom(p))
		f->not_before_us = jsl_now_us() + (uint64_t)f->backoff_ms * 1000;
	f->host->stats.starts_failed++;
	jsl_runner__kick(f->host);
}

/** Compose f->failure; see jsl_runner__fitness_vm_failed(). */
static void describe(struct jsl_runner__fitness *f, struct jsl_runner__vm *vm,
		     const char *layer, const char *text)
{
	const char *root = f->apparmor_root != NULL ? f->apparmor_root : "";
	char line[160] = "";

	f->sandbox_failed = true;
	if (layer != NULL)
		snprintf(f->failure, sizeof(f->failure), "No sandbox: %s: %s%s", layer,
			 text, jsl_runner__apparmor_hint(root, text));
	else if (jsl_runner__vm_first_line(&vm->setup, line, sizeof(line)))
		snprintf(f->failure, sizeof(f->failure), "No sandbox: %s%s", line,
			 jsl_runner__apparmor_hint(root, line));
	else {
		f->sandbox_failed = false;
		if (!jsl_runner__vm_first_line(&vm->err, line, sizeof(line)))
			(void)jsl_runner__vm_first_line(&vm->out, line, sizeof(line));
		snprintf(f->failure, sizeof(f->failure),
			 "Java could not be started%s: %s",
			 vm->exit.stop == JSL_STOP_START ? " in time" : "", line);
	}
}

void jsl_runner__fitness_vm_failed(struct jsl_runner__fitness *f,
				   struct jsl_runner__vm *vm, const char *layer,
				   const char *text)
{
	describe(f, vm, layer, text);
	jsl_log_write(&f->host->log, JSL_LOG_WARN, "runner", "%s", f->failure);
	back_off(f, &vm->profile);
}

void jsl_runner__fitness_spawn_failed(struct jsl_runner__fitness *f,
				      const struct jsl_runner__profile *p, int err)
{
	const char *why = jsl_strerror(err);

	jsl_runner__fitness_count(f, p, false);
	if (err == -ENOPKG) {
		why = NO_BWRAP;
		fit_lost(f);
	} else if (err == JSL_E_SANDBOX) {
		why = "no control group";
	} else if (err == -ENOSPC) {
		why = "too many namespaces: see user.max_user_namespaces and "
		      "user.max_pid_namespaces";
	}
	snprintf(f->failure, sizeof(f->failure), "No sandbox: %s", why);
	back_off(f, p);
}
