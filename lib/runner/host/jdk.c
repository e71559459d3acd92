/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds the JDKs, and notices when one is replaced; see jdk.h.
 */

#include "config.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/clock.h"
#include "base/format.h"
#include "base/util.h"
#include "base/which.h"
#include "runner/host/host.h"

/* Of the packages junit4 and junit5, and those that they depend on. */
const char *const jsl_runner__junit_jars[] = {
	"/usr/share/java/junit-jupiter-api.jar",
	"/usr/share/java/junit-jupiter-engine.jar",
	"/usr/share/java/junit-jupiter-params.jar",
	"/usr/share/java/junit-platform-commons.jar",
	"/usr/share/java/junit-platform-engine.jar",
	"/usr/share/java/junit-platform-launcher.jar",
	"/usr/share/java/opentest4j.jar",
	"/usr/share/java/apiguardian-api.jar",
	"/usr/share/java/univocity-parsers.jar",
	"/usr/share/java/junit4.jar",
	"/usr/share/java/hamcrest.jar",
};

bool jsl_runner__junit_is_used(const struct jsl_runner__jdk *jdk)
{
	return jsl_now_us() < jdk->junit_until_us;
}

static int no_jdk(char *errmsg, size_t size, const char *program, const char *where)
{
	return jsl_refuse(errmsg, size, JSL_E_NO_JDK,
			  "no usable JDK: %s is not in %s "
			  "(Debian: default-jdk-headless)",
			  program, where);
}

/** Find the home of the `java` in PATH: the directory above its bin. */
static char *default_home(void)
{
	jsl_autofree char *java = jsl_which("java");
	char *slash;

	for (int up = 0; up < 2; up++) {
		slash = java != NULL ? strrchr(java, '/') : NULL;
		if (slash == NULL || slash == java)
			return NULL;
		*slash = '\0';
	}
	return jsl_steal(&java);
}

/** Read the line JAVA_VERSION="17.0.15" of the file `release`. */
static char *read_version(const char *home)
{
	jsl_autofree char *path = jsl_format("%s/release", home);
	char line[256], version[64] = "unknown";
	FILE *f;

	if (path == NULL)
		return NULL;
	f = fopen(path, "re");
	while (f != NULL && fgets(line, sizeof(line), f) != NULL)
		if (sscanf(line, "JAVA_VERSION=\"%63[0-9a-z.+_-]\"", version) == 1)
			break;
	if (f != NULL)
		fclose(f);
	return strdup(version);
}

static bool has_program(const char *home, const char *name, char **ret_path)
{
	*ret_path = jsl_format("%s/bin/%s", home, name);
	return *ret_path != NULL && access(*ret_path, X_OK) == 0;
}

static int add_paths(struct jsl_runner__jdk *jdk, char *errmsg, size_t size)
{
	int err = jsl_runner__jdk_add_paths(jdk);

	if (err != -E2BIG)
		return err;
	return jsl_refuse(errmsg, size, JSL_E_NO_JDK,
			  "no usable JDK: links in %s lead to more than %d places",
			  jdk->home, JSL_RUNNER__JDK_PATHS_MAX);
}

/**
 * True if the file @path differs from @stamp, which is then updated. False if the file is
 * missing.
 */
static bool is_another(const char *path, struct jsl_runner__jdk_stamp *stamp)
{
	struct stat st;
	bool same;

	if (stat(path, &st) < 0)
		return false;
	same = stamp->dev == st.st_dev && stamp->ino == st.st_ino &&
	       stamp->mtime.tv_sec == st.st_mtim.tv_sec &&
	       stamp->mtime.tv_nsec == st.st_mtim.tv_nsec;
	*stamp = (struct jsl_runner__jdk_stamp){st.st_dev, st.st_ino, st.st_mtim};
	return !same;
}

static bool is_another_part(const struct jsl_runner__jdk *jdk, const char *name,
			    struct jsl_runner__jdk_stamp *stamp)
{
	jsl_autofree char *path = jsl_format("%s/%s", jdk->home, name);

	return path != NULL && is_another(path, stamp);
}

static bool has_other_jars(struct jsl_runner__jdk *jdk)
{
	bool other = false;

	for (size_t i = 0; jdk->classpath != NULL && i < jdk->classpath->n; i++)
		other |= is_another(jdk->classpath->jars[i].path, &jdk->jars[i]);
	for (size_t i = 0; i < JSL_RUNNER__JUNIT_JARS; i++)
		other |= is_another(jsl_runner__junit_jars[i],
				    &jdk->jars[JSL_RUNNER_CLASSPATH_MAX + i]);
	return other;
}

bool jsl_runner__jdk_was_replaced(struct jsl_runner__jdk *jdk)
{
	bool release = is_another_part(jdk, "release", &jdk->stamps[0]);
	bool modules = is_another_part(jdk, "lib/modules", &jdk->stamps[1]);
	bool jvm = is_another_part(jdk, "lib/server/libjvm.so", &jdk->stamps[2]);
	bool jars = has_other_jars(jdk);
	char *version;

	jdk->checked_us = jsl_now_us();
	if (!release && !modules && !jvm)
		return jars;
	jdk->edition++;
	version = read_version(jdk->home);
	if (version != NULL) {
		free(jdk->version);
		jdk->version = version;
	}
	return true;
}

int jsl_runner__jdk_find(struct jsl_runner__jdk *jdk, const char *home, char *errmsg,
			 size_t errmsg_size)
{
	jsl_autofree char *javac = NULL;

	jdk->home = home != NULL ? realpath(home, NULL) : default_home();
	if (jdk->home == NULL)
		return no_jdk(errmsg, errmsg_size, "java", home != NULL ? home : "PATH");
	if (!has_program(jdk->home, "java", &jdk->java))
		return no_jdk(errmsg, errmsg_size, "java", jdk->home);
	if (!has_program(jdk->home, "javac", &javac))
		return no_jdk(errmsg, errmsg_size, "javac", jdk->home);
	jdk->version = read_version(jdk->home);
	if (jdk->version == NULL)
		return -ENOMEM;
	(void)jsl_runner__jdk_was_replaced(jdk);
	return add_paths(jdk, errmsg, errmsg_size);
}

void jsl_runner__jdk_deinit(struct jsl_runner__jdk *jdk)
{
	for (size_t i = 0; i < jdk->n_paths; i++)
		free(jdk->paths[i]);
	free(jdk->name);
	free(jdk->home);
	free(jdk->java);
	free(jdk->version);
	for (size_t i = 0; i < JSL_COUNT(jdk->archives); i++)
		free(jdk->archives[i].path);
	free(jdk->interpreter);
	free(jdk->interpreter_real);
	memset(jdk, 0, sizeof(*jdk));
}

bool jsl_runner_jdk_name_ok(const char *name)
{
	size_t len = strspn(name, "abcdefghijklmnopqrstuvwxyz"
				  "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._+-");

	return len > 0 && len <= JSL_RUNNER_JDK_NAME_MAX && name[len] == '\0';
}

int jsl_runner__jdks_pick(struct jsl_runner__host *host, const char *name,
			  struct jsl_runner__jdk **ret_jdk)
{
	*ret_jdk = NULL;
	if (name == NULL || *name == '\0')
		return 0;
	for (size_t i = 0; i < host->n_jdks; i++)
		if (strcmp(host->jdks[i].name, name) == 0) {
			*ret_jdk = &host->jdks[i];
			return 0;
		}
	return JSL_E_NO_JDK;
}

struct jsl_runner__jdk *jsl_runner__jdks_of(struct jsl_runner__host *host,
					    const struct jsl_runner__jdk *jdk)
{
	/* The caller's pointer is const, but the JDK belongs to the host. */
	return jdk != NULL ? (struct jsl_runner__jdk *)jdk : &host->jdk;
}

static int check_name(struct jsl_runner__host *host, const char *name, char *errmsg,
		      size_t size)
{
	struct jsl_runner__jdk *twin;
	bool ok = name != NULL && jsl_runner_jdk_name_ok(name);

	if (ok && jsl_runner__jdks_pick(host, name, &twin) != 0)
		return 0;
	return jsl_refuse(errmsg, size, -EINVAL,
			  ok ? "runner: two JDKs have the name \"%s\""
			     : "runner: \"%s\" is not a valid name of a JDK: use 1 to 32 "
			       "letters, digits or ._+-",
			  name != NULL ? name : "");
}

/* Make the text "17.0.15 21=21.0.3 …". */
static int describe(struct jsl_runner__host *host, char *errmsg, size_t size)
{
	char text[JSL_RUNNER_JDKS_TEXT_MAX + 1];
	int len = snprintf(text, sizeof(text), "%s", host->jdk.version);

	for (size_t i = 0; i < host->n_jdks && len < (int)sizeof(text); i++)
		len += snprintf(text + len, sizeof(text) - (size_t)len, " %s=%s",
				host->jdks[i].name, host->jdks[i].version);
	if (len >= (int)sizeof(text))
		return jsl_refuse(errmsg, size, -EINVAL,
				  "runner: the names and versions of the JDKs are too "
				  "long together");
	host->jdks_text = strdup(text);
	return host->jdks_text != NULL ? 0 : -ENOMEM;
}

int jsl_runner__jdks_default(struct jsl_runner__jdk *jdk,
			     const struct jsl_runner_opts *opts, char *errmsg,
			     size_t size)
{
	int err = jsl_runner__jdk_find(jdk, opts->java_home, errmsg, size);

	if (err != JSL_E_NO_JDK || opts->java_home != NULL || opts->n_jdks == 0)
		return err;
	/* There is no java in PATH: the first JDK of the list is the default. */
	jsl_runner__jdk_deinit(jdk);
	return jsl_runner__jdk_find(jdk, opts->jdks[0].home, errmsg, size);
}

/* Give each JDK the class path, and those that have them the preview features. */
static void equip(struct jsl_runner__host *host, const struct jsl_runner_opts *opts)
{
	for (size_t i = 0; i <= host->n_jdks; i++) {
		struct jsl_runner__jdk *jdk = i > 0 ? &host->jdks[i - 1] : &host->jdk;

		jdk->classpath = &host->classpath;
		jdk->preview =
			i > 0 && opts->jdks_preview != NULL && opts->jdks_preview[i - 1];
		(void)jsl_runner__jdk_was_replaced(jdk); /* notes the jars */
	}
}

int jsl_runner__jdks_find(struct jsl_runner__host *host,
			  const struct jsl_runner_opts *opts, char *errmsg, size_t size)
{
	int err = jsl_runner__jdks_default(&host->jdk, opts, errmsg, size);

	if (err == 0 && opts->n_jdks > JSL_RUNNER_JDKS_MAX)
		err = -EINVAL;
	if (err != 0)
		return err;
	host->jdks = calloc(opts->n_jdks + 1, sizeof(*host->jdks));
	if (host->jdks == NULL)
		return -ENOMEM;
	for (size_t i = 0; i < opts->n_jdks; i++) {
		struct jsl_runner__jdk *jdk = &host->jdks[i];

		err = check_name(host, opts->jdks[i].name, errmsg, size);
		if (err == 0 && opts->jdks[i].home == NULL)
			err = -EINVAL;
		if (err != 0)
			return err;
		host->n_jdks++;
		jdk->name = strdup(opts->jdks[i].name);
		if (jdk->name == NULL)
			return -ENOMEM;
		err = jsl_runner__jdk_find(jdk, opts->jdks[i].home, errmsg, size);
		if (err != 0)
			return err;
	}
	equip(host, opts);
	return describe(host, errmsg, size);
}

void jsl_runner__jdks_deinit(struct jsl_runner__host *host)
{
	for (size_t i = 0; i < host->n_jdks; i++)
		jsl_runner__jdk_deinit(&host->jdks[i]);
	free(host->jdks);
	free(host->jdks_text);
	jsl_runner__jdk_deinit(&host->jdk);
}
