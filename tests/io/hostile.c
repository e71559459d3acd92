/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Runs the cases of share/hostile; see hostile.h.
 */

#include "config.h"

#include <check.h>
#include <glob.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <unistd.h>

#include "hostile.h"
#include "processes.h"

/* Prints what it finds in /tmp, which must be empty. */
#define HARMLESS                                                                        \
	MAIN("System.out.print(\"fine \" + new java.io.File(\"/tmp\").list().length + " \
	     "System.getenv().size() + (int)Math.sqrt(args.length));")
#define HARMLESS_OUTPUT "fine 030"

struct left {
	int processes, descriptors, mounts, files;
};

static int count_lines(const char *path)
{
	FILE *f = fopen(path, "re");
	int n = 0, c;

	ck_assert_ptr_nonnull(f);
	while ((c = getc(f)) != EOF)
		n += c == '\n';
	fclose(f);
	return n;
}

static void count_left(struct left *l)
{
	pid_t pids[PIDS_MAX];

	l->processes = descendants(getpid(), pids, 0);
	l->descriptors = count_descriptors();
	l->mounts = count_lines("/proc/self/mountinfo");
	l->files = count_entries(".");
}

/*
 * Hides what other processes of this machine mount meanwhile. Without the right to do
 * this, the runner has no right to mount anything here either.
 */
static void own_mounts(void)
{
	if (unshare(CLONE_NEWNS) != 0)
		return;
	ck_assert_int_eq(mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL), 0);
	/* A network namespace that another test deletes would vanish here, too. */
	(void)umount2("/run/netns", MNT_DETACH);
}

void seen_copy(char *to, size_t size, const void *from, size_t len)
{
	len = len < size - 1 ? len : size - 1;
	if (len > 0)
		memcpy(to, from, len);
	to[len] = '\0';
}

void seen_result(void *arg, const struct jsl_result *r)
{
	struct seen *s = arg;

	s->done = true;
	snprintf(s->status, sizeof(s->status), "%s", jsl_status_str(r->status));
	snprintf(s->message, sizeof(s->message), "%s", r->message);
	snprintf(s->detail, sizeof(s->detail), "%s%.*s", r->detail,
		 (int)(r->error_output.len < 200 ? r->error_output.len : 200),
		 (const char *)r->error_output.data);
	seen_copy(s->output, sizeof(s->output), r->output.data, r->output.len);
	for (size_t i = 0; i < r->n_denied; i++)
		snprintf(s->denied + strlen(s->denied),
			 sizeof(s->denied) - strlen(s->denied), "%s ", r->denied[i]);
	event_base_loopbreak(s->f->base);
}

void seen_start(struct fixture *f, struct seen *s, const char *source, size_t len,
		const struct jsl_limits *limits)
{
	struct jsl_bytes file = {source, len};
	struct jsl_spec spec = {.sources = &file, .n_sources = 1};
	struct jsl_runner_job *job;

	memset(s, 0, sizeof(*s));
	s->f = f;
	if (limits != NULL) {
		spec.limits = *limits;
		spec.application = f->application;
	}
	ck_assert_int_eq(jsl_runner_run(f->runner, &spec, seen_result, s, &job), 0);
}

void seen_wait(struct seen *s)
{
	while (!s->done)
		ck_assert_int_ge(event_base_dispatch(s->f->base), 0);
}

static void expect_harmless(const struct seen *s, const char *when, const char *name)
{
	ck_assert_msg(strcmp(s->status, "ok") == 0 &&
			      strcmp(s->output, HARMLESS_OUTPUT) == 0,
		      "the job %s %s: %s: %s %s%s", when, name, s->status, s->message,
		      s->detail, s->output);
}

void seen_expect(const struct seen *s, const char *name,
		 const struct hostile_result *want)
{
	if (getenv("JSL_HOSTILE") != NULL)
		fprintf(stderr, "%s: %s: %s\ndenied: %s\n%s%s\n", name, s->status,
			s->message, s->denied, s->detail, s->output);
	ck_assert_msg(
		strcmp(s->status, want->status) == 0 &&
			strncmp(s->message, want->message, strlen(want->message)) == 0 &&
			strncmp(s->output, want->output, strlen(want->output)) == 0,
		"%s: %s: %s\n%s%s", name, s->status, s->message, s->detail, s->output);
}

void hostile_check_neighbour(struct fixture *f, const char *name)
{
	struct seen neighbour;

	seen_start(f, &neighbour, HARMLESS, strlen(HARMLESS), NULL);
	seen_wait(&neighbour);
	expect_harmless(&neighbour, "beside", name);
}

static void run_case(struct fixture *f, const char *path, hostile_fn attack)
{
	struct hostile_case c;
	const char *wrong = hostile_case_init(&c, path);

	ck_assert_msg(wrong == NULL, "%s: %s", path, wrong);
	if (f->application != 0 && c.application.status[0] != '\0')
		c.program = c.handler = c.application;
	/* Beside other tests, a case needs the longest time limit to use up its CPU time.
	 */
	if (c.limits.cpu_ms != 0)
		c.limits.wall_ms = 0;
	attack(f, &c);
	hostile_case_deinit(&c);
}

/*
 * jsl-box and java are not sanitized, and the runner's code is the same for each program.
 * So a sanitizer build runs only some of them.
 */
#ifdef JSL_SANITIZED
enum { STEP = 6 };
#else
enum { STEP = 2 };
#endif

void hostile_run_kind(const char *kind, size_t first, hostile_fn attack)
{
	const char *only = getenv("JSL_HOSTILE");
	const char *profile = getenv("JSL_HOSTILE_PROFILE");
	char pattern[512], dir[] = "/tmp/jsl-test-XXXXXX";
	struct left before, after;
	struct fixture f;
	glob_t found;

	snprintf(pattern, sizeof(pattern), "%s/share/hostile/%s-*.java",
		 getenv("JSL_SRC"), kind);
	ck_assert_int_eq(glob(pattern, 0, NULL, &found), 0);
	ck_assert_ptr_nonnull(mkdtemp(dir)); /* where a crash would leave its files */
	ck_assert_int_eq(chdir(dir), 0);
	own_mounts();
	count_left(&before);
	if (fixture_init(&f)) {
		struct seen last;

		f.application = profile != NULL && strcmp(profile, "application") == 0;
		for (size_t i = first; i < found.gl_pathc; i += STEP)
			if (only == NULL || strstr(found.gl_pathv[i], only) != NULL)
				run_case(&f, found.gl_pathv[i], attack);
		seen_start(&f, &last, HARMLESS, strlen(HARMLESS), NULL);
		seen_wait(&last);
		expect_harmless(&last, "after", kind);
		fixture_deinit(&f);
		count_left(&after);
		ck_assert_int_eq(after.processes, before.processes);
		ck_assert_int_eq(after.descriptors, before.descriptors);
		ck_assert_int_eq(after.mounts, before.mounts);
		ck_assert_int_eq(after.files, before.files);
	}
	globfree(&found);
	ck_assert_int_eq(rmdir(dir), 0);
}
