/* SPDX-License-Identifier: BSD-2-Clause */
/* The JVMs that are kept ready; see prewarm.h. */

#include "config.h"

#include "runner/prewarm.h"
#include "runner/runner_int.h"

enum {
	RUN_JVMS_MAX = 4,     /* that are kept ready, for each JDK */
	JAR_COMPILERS_MAX = 4 /* with the jars of jobs, that stay warm */
};

static void make_usual(const struct jsl_runner *r, enum jsl_runner__kind kind,
		       struct jsl_runner__profile *ret_profile)
{
	jsl_runner__profile_make(kind, NULL, &r->host.limits, ret_profile);
}

static bool is_starting(const struct jsl_runner *r, enum jsl_runner__kind kind)
{
	struct jsl_runner__profile usual;

	make_usual(r, kind, &usual);
	jsl_list_foreach (it, &r->pool.entries) {
		const struct jsl_runner__pooled *e = jsl_runner__pooled_of(it);

		if (jsl_runner__pooled_state(e) == JSL_POOL_STARTING && !e->warmed_up &&
		    jsl_runner__profile_is_same(&e->vm->profile, &usual))
			return true;
	}
	return false;
}

/** Try to start a JVM of a failed kind. One kind is enough, because jobs need both. */
static void probe(struct jsl_runner *r)
{
	enum jsl_runner__kind kind = JSL_VM_COMPILER;
	struct jsl_runner__profile p;

	if (!r->warm && r->fit == NULL)
		return;
	if (r->pool.fitness.failed[kind] < JSL_RUNNER__STARTS_MAX)
		kind = JSL_VM_RUN;
	if (is_starting(r, kind))
		return;
	make_usual(r, kind, &p);
	jsl_runner__pool_start_background(&r->pool, &p);
}

/**
 * True if a JVM is starting that no job waits for. Even under constant load one more JVM
 * starts than jobs need: while a job runs, the JVM for the next one starts.
 */
static bool is_starting_ahead(const struct jsl_runner *r)
{
	jsl_list_foreach (it, &r->pool.entries) {
		const struct jsl_runner__pooled *e = jsl_runner__pooled_of(it);

		if (jsl_runner__pooled_state(e) == JSL_POOL_STARTING &&
		    jsl_runner__pool_supply(&r->pool, &e->vm->profile) >
			    jsl_runner__jobs_demand(&r->jobs, &e->vm->profile, NULL))
			return true;
	}
	/* Under load the builder starts slowly, and must not delay the JVMs for jobs. */
	return jsl_runner__builder_is_starting(&r->archives.builder) &&
	       jsl_runner__jobs_demand(&r->jobs, &r->archives.builder.vm->profile,
				       NULL) == 0;
}

/**
 * Start one JVM: first a compiler, then run JVMs, and last the spare compiler. Returns
 * true if @jdk (NULL: the default) needs no more, with or without @junit.
 */
static bool refill_jdk(struct jsl_runner *r, const struct jsl_runner__jdk *jdk,
		       bool junit)
{
	uint32_t pool = r->slots < RUN_JVMS_MAX ? r->slots : RUN_JVMS_MAX;
	struct jsl_runner__profile compiler, run;
	uint32_t compilers, worn = 0;

	jsl_runner__profile_make(JSL_VM_COMPILER, jdk, &r->host.limits, &compiler);
	jsl_runner__profile_make(JSL_VM_RUN, jdk, &r->host.limits, &run);
	compiler.junit = run.junit = junit;
	jsl_list_foreach (it, &r->pool.entries) {
		const struct jsl_runner__pooled *e = jsl_runner__pooled_of(it);

		worn += jsl_runner__profile_is_same(&e->vm->profile, &compiler) &&
			jsl_runner__pooled_state(e) <= JSL_POOL_BUSY &&
			jsl_runner__pooled_is_worn(e);
	}
	compilers = jsl_runner__pool_supply(&r->pool, &compiler) - worn;
	if (compilers == 0)
		jsl_runner__pool_start_background(&r->pool, &compiler);
	else if (jsl_runner__pool_supply(&r->pool, &run) <
		 jsl_runner__jobs_demand(&r->jobs, &run, NULL) + pool)
		jsl_runner__pool_start_background(&r->pool, &run);
	else if (compilers < 2 && r->slots > 1 && r->host.stats.jobs > 0)
		jsl_runner__pool_start_background(&r->pool, &compiler);
	else
		return true;
	return false;
}

/**
 * While the runner is idle, let one JVM after the other load the classes that most
 * programs need. While jobs wait this would cost them time: it takes a quarter of a JVM's
 * start, and not every program needs these classes.
 */
static void warm_up(struct jsl_runner *r)
{
	if (!jsl_list_empty(&r->jobs.active))
		return;
	jsl_list_foreach (it, &r->pool.entries) {
		struct jsl_runner__pooled *e = jsl_runner__pooled_of(it);

		if (jsl_runner__pooled_state(e) == JSL_POOL_READY &&
		    e->vm->profile.kind == JSL_VM_RUN && !e->warmed_up) {
			jsl_runner__pool_warm_up(e);
			return;
		}
	}
}

static bool keeps_junit(const struct jsl_runner *r, const struct jsl_runner__jdk *jdk)
{
	return jsl_runner__junit_is_used(jdk != NULL ? jdk : &r->host.jdk);
}

static bool refill_both(struct jsl_runner *r, const struct jsl_runner__jdk *jdk)
{
	return refill_jdk(r, jdk, false) &&
	       (!keeps_junit(r, jdk) || refill_jdk(r, jdk, true));
}

/** The default JDK comes first, then the JDKs that jobs have requested. */
void jsl_runner__prewarm_refill(struct jsl_runner *r)
{
	if (!jsl_runner__is_fit(&r->pool.fitness)) {
		probe(r);
		return;
	}
	if (!r->warm || is_starting_ahead(r) || !refill_both(r, NULL))
		return;
	for (size_t i = 0; i < r->host.n_jdks; i++)
		if (r->host.jdks[i].used && !refill_both(r, &r->host.jdks[i]))
			return;
	warm_up(r);
}

static bool has_jars(const struct jsl_runner__pooled *e)
{
	return e->vm->profile.kind == JSL_VM_COMPILER && e->vm->profile.bundle != NULL;
}

/**
 * Many jobs come with the same jars, such as those of a class with its tests. So the
 * compilers with jars that have worked last stay warm.
 */
static bool is_recent(const struct jsl_runner *r, const struct jsl_runner__pooled *e)
{
	uint32_t later = 0;

	jsl_list_foreach (it, &r->pool.entries) {
		const struct jsl_runner__pooled *other = jsl_runner__pooled_of(it);

		later += has_jars(other) &&
			 jsl_runner__pooled_state(other) <= JSL_POOL_BUSY &&
			 other->acquired_us > e->acquired_us;
	}
	return e->uses > 0 && later < JAR_COMPILERS_MAX;
}

/** True if the idle JVM @e is still needed. */
static bool is_wanted(struct jsl_runner *r, const struct jsl_runner__pooled *e)
{
	const struct jsl_runner__profile *p = &e->vm->profile;
	struct jsl_runner__profile usual;

	if (jsl_runner__jobs_demand(&r->jobs, p, NULL) > 0)
		return !jsl_runner__pooled_is_worn(e) ||
		       jsl_runner__pool_count(&r->pool, p, JSL_POOL_READY) < 2;
	if (has_jars(e))
		return r->warm && !jsl_runner__pooled_is_worn(e) && is_recent(r, e);
	jsl_runner__profile_make(p->kind, p->jdk, &r->host.limits, &usual);
	usual.junit = p->junit && keeps_junit(r, p->jdk);
	if (!r->warm || !jsl_runner__profile_is_same(p, &usual))
		return false;
	return !jsl_runner__pooled_is_worn(e) ||
	       jsl_runner__pool_count(&r->pool, p, JSL_POOL_READY) < 2;
}

/** True if no JVM is needed, not even to learn whether one starts. */
static bool is_resting(const struct jsl_runner *r)
{
	return !r->warm && jsl_list_empty(&r->jobs.active) &&
	       jsl_runner__is_fit(&r->pool.fitness);
}

/** True if the job of @e has gone. Its files may vanish during its start. */
static bool is_orphan(const struct jsl_runner *r, const struct jsl_runner__pooled *e)
{
	return jsl_runner__profile_is_custom(&e->vm->profile) &&
	       jsl_runner__jobs_demand(&r->jobs, &e->vm->profile, NULL) == 0;
}

void jsl_runner__prewarm_trim(struct jsl_runner *r)
{
	jsl_list_foreach (it, &r->pool.entries) {
		struct jsl_runner__pooled *e = jsl_runner__pooled_of(it);

		if (jsl_runner__pooled_state(e) == JSL_POOL_READY && !is_wanted(r, e)) {
			r->host.stats.compiler_recycles += jsl_runner__pooled_is_worn(e);
			jsl_runner__pool_stop(e);
		} else if (jsl_runner__pooled_state(e) == JSL_POOL_STARTING &&
			   (is_resting(r) || is_orphan(r, e))) {
			jsl_runner__pool_stop(e);
		}
	}
}
