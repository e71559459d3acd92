/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Control groups of boxes; see cgroup.h. Two files of the kernel tell where our own group
 * is: see cgroups(7) and proc_pid_mountinfo(5).
 */

#include "config.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/util.h"
#include "runner/sandbox/cgroup.h"

struct text {
	const char *at;
	size_t len;
};

static bool is_word(struct text t, const char *word)
{
	return t.len == strlen(word) && memcmp(t.at, word, t.len) == 0;
}

/** Cut the part before @separator off *@rest. Returns false at the end. */
static bool take(struct text *rest, char separator, struct text *ret_part)
{
	const char *end;

	if (rest->at == NULL)
		return false;
	*ret_part = *rest;
	end = memchr(rest->at, separator, rest->len);
	if (end == NULL) {
		rest->at = NULL;
		return true;
	}
	ret_part->len = (size_t)(end - rest->at);
	rest->len -= ret_part->len + 1;
	rest->at = end + 1;
	return true;
}

/** True if @word is in a list that is separated by commas. */
static bool has_word(struct text list, const char *word)
{
	struct text part;

	while (take(&list, ',', &part))
		if (is_word(part, word))
			return true;
	return false;
}

/**
 * A line of /proc/self/cgroup is NUMBER:CONTROLLERS:PATH; for version 2 it is 0::PATH.
 */
static bool find_path(const char *groups, const char *controller, struct text *ret_path)
{
	struct text rest = {groups, strlen(groups)}, line, number, controllers;

	while (take(&rest, '\n', &line)) {
		if (!take(&line, ':', &number) || !take(&line, ':', &controllers) ||
		    line.at == NULL)
			continue;
		if (*controller == '\0' ? is_word(number, "0")
					: has_word(controllers, controller)) {
			*ret_path = line;
			return true;
		}
	}
	return false;
}

/** ID PARENT DEVICE ROOT POINT OPTIONS … - TYPE SOURCE OPTIONS */
static bool parse_mount(struct text line, const char *controller, struct text *ret_root,
			struct text *ret_point)
{
	enum { ROOT = 3, POINT = 4 };
	struct text part = {0}, type = {0}, source = {0};

	*ret_root = *ret_point = (struct text){0};
	for (int i = 0; take(&line, ' ', &part) && !is_word(part, "-"); i++) {
		if (i == ROOT)
			*ret_root = part;
		else if (i == POINT)
			*ret_point = part;
	}
	if (ret_point->at == NULL || !take(&line, ' ', &type) ||
	    !take(&line, ' ', &source) || line.at == NULL)
		return false;
	return *controller == '\0'
		       ? is_word(type, "cgroup2")
		       : is_word(type, "cgroup") && has_word(line, controller);
}

static bool find_mount(const char *mounts, const char *controller, struct text *ret_root,
		       struct text *ret_point)
{
	struct text rest = {mounts, strlen(mounts)}, line;

	while (take(&rest, '\n', &line))
		if (parse_mount(line, controller, ret_root, ret_point))
			return true;
	return false;
}

bool jsl_runner__cgroup_dir(const char *groups, const char *mounts,
			    const char *controller, char *dir, size_t size)
{
	struct text path = {0}, root = {0}, point = {0};
	int n;

	if (!find_path(groups, controller, &path) ||
	    !find_mount(mounts, controller, &root, &point))
		return false;
	if (memchr(point.at, '\\', point.len) != NULL)
		return false; /* a blank in the path, which is not supported */
	/* Only part of the hierarchy may be mounted, as in a container. */
	if (!is_word(root, "/")) {
		if (path.len < root.len || memcmp(path.at, root.at, root.len) != 0 ||
		    (path.len > root.len && path.at[root.len] != '/'))
			return false;
		path.at += root.len;
		path.len -= root.len;
	}
	if (is_word(path, "/"))
		path.len = 0;
	n = snprintf(dir, size, "%.*s%.*s", (int)point.len, point.at, (int)path.len,
		     path.at);
	return n > 0 && (size_t)n < size;
}

#define PREFIX "jsl-box-"

enum {
	TEXT_MAX = 65536, /* of a file in /proc or of a control group */
	DIR_SIZE =
		JSL_RUNNER__CGROUP_DIR_MAX + 32, /* of the path of a group below ours */
	PATH_SIZE = DIR_SIZE + 32, /* of the path of a file in such a group */
	TRIES_MAX = 10000,	   /* numbers that other runners use */
	WAIT_MS = 10,
	WAITS_MAX = 1000,
	NOT_DELEGATED = 4096 /* beyond all values of errno */
};

static int open_in(const char *dir, const char *file, int flags)
{
	char path[PATH_SIZE];

	snprintf(path, sizeof(path), "%s/%s", dir, file);
	return open(path, flags | O_CLOEXEC);
}

/** Read the start of a file and add a NUL. Returns false with errno. */
static bool read_text(const char *dir, const char *file, char *text, size_t size)
{
	jsl_autoclose int fd = open_in(dir, file, O_RDONLY);
	size_t len = 0;
	ssize_t n = 1;

	while (fd >= 0 && n > 0 && len < size - 1) {
		n = read(fd, text + len, size - 1 - len);
		if (n > 0)
			len += (size_t)n;
	}
	text[len] = '\0';
	return fd >= 0 && n >= 0;
}

static int write_text(const char *dir, const char *file, const char *text)
{
	jsl_autoclose int fd = open_in(dir, file, O_WRONLY);

	if (fd < 0 || write(fd, text, strlen(text)) < 0)
		return -errno;
	return 0;
}

static int write_number(const char *dir, const char *file, uint64_t n)
{
	char text[24];

	snprintf(text, sizeof(text), "%llu", (unsigned long long)n);
	return write_text(dir, file, text);
}

static bool has_file(const char *dir, const char *file)
{
	char path[PATH_SIZE];

	snprintf(path, sizeof(path), "%s/%s", dir, file);
	return access(path, F_OK) == 0;
}

static void box_dir(const struct jsl_runner__cgroup_parent *p, uint32_t number, char *dir)
{
	snprintf(dir, DIR_SIZE, "%s/" PREFIX "%u", p->dir, number);
}

/** True if this process is the only one in @dir. */
static bool is_ours_alone(const char *dir)
{
	char text[1024], *end;

	return read_text(dir, "cgroup.procs", text, sizeof(text)) &&
	       strtol(text, &end, 10) == (long)getpid() && strcmp(end, "\n") == 0;
}

/** Let the groups below @dir set limits, if that is not so yet. */
static int step_aside(const char *dir)
{
	char path[PATH_SIZE];

	/* The root group may have both processes and limits. */
	if (!has_file(dir, "cgroup.type"))
		return 0;
	if (!is_ours_alone(dir))
		return -EBUSY;
	snprintf(path, sizeof(path), "%s/" JSL_RUNNER__CGROUP_SUPERVISOR, dir);
	if (mkdir(path, 0755) < 0 && errno != EEXIST)
		return -errno;
	return write_text(path, "cgroup.procs", "0");
}

static bool is_marked(const char *dir, const char *attribute)
{
	char value = '0';

	return getxattr(dir, attribute, &value, 1) == 1 && value == '1';
}

/** True if @dir is called like a unit of systemd that can have processes. */
static bool is_unit(const char *dir)
{
	const char *suffix = strrchr(dir, '.');

	return suffix != NULL &&
	       (strcmp(suffix, ".service") == 0 || strcmp(suffix, ".scope") == 0);
}

/*
 * A delegated unit is marked. Old versions of systemd show the mark to root alone, but
 * with User= they give the directory to that user, as an administrator may do, too. Other
 * names are not systemd's: the top of a container, or a group below a delegated one.
 */
bool jsl_runner__cgroup_is_delegated(const char *dir)
{
	char above[PATH_SIZE];
	struct stat own, parent;

	if (!is_unit(dir) || is_marked(dir, "user.delegate") ||
	    is_marked(dir, "trusted.delegate"))
		return true;
	snprintf(above, sizeof(above), "%s/..", dir);
	return stat(dir, &own) == 0 && stat(above, &parent) == 0 &&
	       own.st_uid != parent.st_uid;
}

static int claim_v2(struct jsl_runner__cgroup_parent *p)
{
	char text[1024];
	int err;

	if (!jsl_runner__cgroup_is_delegated(p->dir))
		return -NOT_DELEGATED;
	if (!read_text(p->dir, "cgroup.controllers", text, sizeof(text)))
		return -errno;
	p->memory = strstr(text, "memory") != NULL;
	p->pids = strstr(text, "pids") != NULL;
	if (!p->memory && !p->pids)
		return -ENOTSUP;
	err = step_aside(p->dir);
	if (err == 0 && p->memory)
		err = write_text(p->dir, "cgroup.subtree_control", "+memory");
	if (err == 0 && p->pids)
		err = write_text(p->dir, "cgroup.subtree_control", "+pids");
	return err;
}

/** Remove the group @name if it is empty and its owner is dead. */
static void remove_orphan(int parent, const char *name)
{
	jsl_autoclose int fd =
		openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);

	if (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) == 0)
		(void)unlinkat(parent, name, AT_REMOVEDIR);
}

/** Remove the groups that killed processes left. */
static void sweep(const struct jsl_runner__cgroup_parent *p)
{
	DIR *d = opendir(p->dir);
	const struct dirent *entry;

	while (d != NULL && (entry = readdir(d)) != NULL)
		if (strncmp(entry->d_name, PREFIX, sizeof(PREFIX) - 1) == 0)
			remove_orphan(dirfd(d), entry->d_name);
	if (d != NULL)
		closedir(d);
}

/** Find the hierarchies of version 1 that limit memory and processes. */
static void find_v1(struct jsl_runner__cgroups *g, const char *groups, const char *mounts)
{
	static const char *const controllers[] = {"memory", "pids"};

	for (size_t i = 0; i < 2; i++) {
		struct jsl_runner__cgroup_parent p = {.memory = i == 0, .pids = i == 1};

		if (!jsl_runner__cgroup_dir(groups, mounts, controllers[i], p.dir,
					    sizeof(p.dir)))
			continue;
		if (g->n_parents == 1 && strcmp(g->parents[0].dir, p.dir) == 0)
			g->parents[0].pids = true; /* one hierarchy limits both */
		else
			g->parents[g->n_parents++] = p;
	}
}

static int claim(struct jsl_runner__cgroups *g)
{
	int err = 0;

	for (size_t i = 0; err == 0 && i < g->n_parents; i++) {
		struct jsl_runner__cgroup_parent *p = &g->parents[i];

		if (access(p->dir, W_OK) < 0)
			err = -errno;
		else if (g->v2)
			err = claim_v2(p);
		if (err == 0)
			sweep(p);
	}
	return err;
}

static bool read_own_groups(char groups[TEXT_MAX], char mounts[TEXT_MAX])
{
	return read_text("/proc/self", "cgroup", groups, TEXT_MAX) &&
	       read_text("/proc/self", "mountinfo", mounts, TEXT_MAX);
}

int jsl_runner__cgroups_claim(struct jsl_runner__cgroups *g)
{
	char groups[TEXT_MAX], mounts[TEXT_MAX];
	int err;

	*g = (struct jsl_runner__cgroups){0};
	if (!read_own_groups(groups, mounts)) {
		snprintf(g->why, sizeof(g->why), "/proc: %s", strerrordesc_np(errno));
		return -ENOENT;
	}
	find_v1(g, groups, mounts);
	if (g->n_parents == 0 &&
	    jsl_runner__cgroup_dir(groups, mounts, "", g->parents[0].dir,
				   sizeof(g->parents[0].dir))) {
		g->v2 = true;
		g->n_parents = 1;
	}
	if (g->n_parents == 0) {
		snprintf(g->why, sizeof(g->why), "no cgroup file system is mounted");
		return -ENOENT;
	}
	err = claim(g);
	if (err != 0) {
		snprintf(g->why, sizeof(g->why), "%s is not delegated: %s",
			 g->parents[0].dir,
			 err == -EBUSY		 ? "other processes are in it"
			 : err == -ENOTSUP	 ? "it has no controllers"
			 : err == -NOT_DELEGATED ? "its systemd unit lacks Delegate=yes"
						 : strerrordesc_np(-err));
		g->n_parents = 0;
	}
	return err == -NOT_DELEGATED ? -EPERM : err;
}

static void claim_cpu_v1(struct jsl_runner__cgroups *g, struct jsl_runner__cgroups *apart)
{
	struct jsl_runner__cgroup_parent *p = &apart->parents[0];
	char groups[TEXT_MAX], mounts[TEXT_MAX];

	if (!read_own_groups(groups, mounts) ||
	    !jsl_runner__cgroup_dir(groups, mounts, "cpu", p->dir, sizeof(p->dir)))
		return;
	for (size_t i = 0; i < g->n_parents; i++) {
		g->parents[i].cpu = strcmp(g->parents[i].dir, p->dir) == 0;
		if (g->parents[i].cpu)
			return;
	}
	p->cpu = true;
	apart->n_parents = 1;
	if (claim(apart) != 0)
		apart->n_parents = 0;
}

void jsl_runner__cgroups_claim_cpu(struct jsl_runner__cgroups *g,
				   struct jsl_runner__cgroups *ret_apart)
{
	struct jsl_runner__cgroup_parent *p = &g->parents[0];

	*ret_apart = (struct jsl_runner__cgroups){0};
	if (g->n_parents == 0 || g->lost)
		return;
	if (g->v2)
		p->cpu = write_text(p->dir, "cgroup.subtree_control", "+cpu") == 0;
	else
		claim_cpu_v1(g, ret_apart);
}

static int limit(const struct jsl_runner__cgroup_parent *p, bool v2, const char *dir,
		 uint64_t memory_bytes, uint64_t pids)
{
	int err = 0;

	if (p->memory)
		err = write_number(dir, v2 ? "memory.max" : "memory.limit_in_bytes",
				   memory_bytes);
	/* Otherwise swapped memory would not count. Some kernels lack this limit. */
	if (err == 0 && p->memory && v2 && has_file(dir, "memory.swap.max"))
		err = write_number(dir, "memory.swap.max", 0);
	else if (err == 0 && p->memory && has_file(dir, "memory.memsw.limit_in_bytes"))
		err = write_number(dir, "memory.memsw.limit_in_bytes", memory_bytes);
	if (err == 0 && p->pids)
		err = write_number(dir, "pids.max", pids);
	return err;
}

/**
 * Lock the new group @dir. The kernel unlocks it when we die. Returns -EEXIST if another
 * runner has just taken it for an orphan.
 */
static int hold(struct jsl_runner__cgroup *c, const char *dir)
{
	int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd < 0) {
		int err = errno == ENOENT ? -EEXIST : -errno;

		(void)rmdir(dir);
		return err;
	}
	c->locks[c->n_locks++] = fd;
	return flock(fd, LOCK_EX | LOCK_NB) < 0 || access(dir, F_OK) < 0 ? -EEXIST : 0;
}

static int make(struct jsl_runner__cgroup *c, const struct jsl_runner__cgroups *g,
		const struct jsl_runner__cgroup_parent *p, uint64_t memory_bytes,
		uint64_t pids)
{
	char dir[DIR_SIZE];
	int err, fd;

	box_dir(p, c->number, dir);
	if (mkdir(dir, 0755) < 0)
		return -errno;
	err = hold(c, dir);
	if (err != 0)
		return err;
	err = limit(p, g->v2, dir, memory_bytes, pids);
	if (err != 0)
		return err;
	fd = open_in(dir, "cgroup.procs", O_WRONLY);
	if (fd < 0)
		return -errno;
	c->procs[c->n_procs++] = fd;
	return 0;
}

/** Remove what was made of a group that no process has joined. */
static void undo(struct jsl_runner__cgroup *c, const struct jsl_runner__cgroups *g)
{
	char dir[DIR_SIZE];

	jsl_runner__cgroup_close(c);
	while (c->n_locks > 0) {
		close(c->locks[--c->n_locks]);
		box_dir(&g->parents[c->n_locks], c->number, dir);
		(void)rmdir(dir);
	}
	c->number = 0;
}

int jsl_runner__cgroup_init(struct jsl_runner__cgroup *c, struct jsl_runner__cgroups *g,
			    uint64_t memory_bytes, uint64_t pids)
{
	int err = -EEXIST;

	*c = (struct jsl_runner__cgroup){0};
	if (g->n_parents == 0 || g->lost)
		return 0;
	for (int tries = 0; err == -EEXIST && tries < TRIES_MAX; tries++) {
		c->number = ++g->last;
		err = 0;
		for (size_t i = 0; err == 0 && i < g->n_parents; i++)
			err = make(c, g, &g->parents[i], memory_bytes, pids);
		if (err != 0) /* -EEXIST: another runner uses this number */
			undo(c, g);
	}
	/* systemd has removed our group, or has taken its controllers away. */
	g->lost = !g->required && (err == -ENOENT || err == -ENODEV);
	return g->lost ? 0 : err;
}

int jsl_runner__cgroup_set_pids(const struct jsl_runner__cgroup *c,
				const struct jsl_runner__cgroups *g, uint64_t pids)
{
	char dir[DIR_SIZE];

	for (size_t i = 0; c->number != 0 && i < g->n_parents; i++) {
		box_dir(&g->parents[i], c->number, dir);
		if (g->parents[i].pids)
			return write_number(dir, "pids.max", pids);
	}
	return 0;
}

bool jsl_runner__cgroup_has_weight(const struct jsl_runner__cgroup *c,
				   const struct jsl_runner__cgroups *g)
{
	for (size_t i = 0; i < g->n_parents; i++)
		if (g->parents[i].cpu)
			return c->number != 0;
	return false;
}

void jsl_runner__cgroup_set_weight(const struct jsl_runner__cgroup *c,
				   const struct jsl_runner__cgroups *g, uint32_t weight)
{
	enum { V2_USUAL = 100, V2_MIN = 1, V2_MAX = 10000, V1_MIN = 2 };
	uint64_t value =
		g->v2 ? jsl_max(weight * V2_USUAL / JSL_RUNNER__CGROUP_WEIGHT, V2_MIN)
		      : jsl_max(weight, V1_MIN);
	char dir[DIR_SIZE];

	if (g->v2)
		value = jsl_min(value, V2_MAX);
	for (size_t i = 0; c->number != 0 && i < g->n_parents; i++) {
		if (!g->parents[i].cpu)
			continue;
		box_dir(&g->parents[i], c->number, dir);
		(void)write_number(dir, g->v2 ? "cpu.weight" : "cpu.shares", value);
	}
}

void jsl_runner__cgroup_close(struct jsl_runner__cgroup *c)
{
	while (c->n_procs > 0)
		close(c->procs[--c->n_procs]);
}

bool jsl_runner__cgroup_overran(const struct jsl_runner__cgroup *c,
				const struct jsl_runner__cgroups *g)
{
	char dir[DIR_SIZE], text[1024];
	const char *line;

	if (c->number == 0 || !g->parents[0].memory)
		return false;
	box_dir(&g->parents[0], c->number, dir);
	if (!read_text(dir, g->v2 ? "memory.events" : "memory.oom_control", text,
		       sizeof(text)))
		return false;
	line = strstr(text, "oom_kill ");
	return line != NULL && strtoull(line + strlen("oom_kill "), NULL, 10) > 0;
}

/** Returns false while the group has processes. */
static bool remove_box(const struct jsl_runner__cgroups *g, uint32_t number)
{
	char dir[DIR_SIZE];
	bool gone = true;

	for (size_t i = 0; i < g->n_parents; i++) {
		box_dir(&g->parents[i], number, dir);
		if (rmdir(dir) < 0 && errno == EBUSY)
			gone = false;
	}
	return gone;
}

static void remove_left(struct jsl_runner__cgroups *g)
{
	size_t kept = 0;

	for (size_t i = 0; i < g->n_left; i++)
		if (!remove_box(g, g->left[i]))
			g->left[kept++] = g->left[i];
	g->n_left = kept;
}

void jsl_runner__cgroup_deinit(struct jsl_runner__cgroup *c,
			       struct jsl_runner__cgroups *g)
{
	jsl_runner__cgroup_close(c);
	while (c->n_locks > 0)
		close(c->locks[--c->n_locks]);
	if (c->number == 0)
		return;
	remove_left(g);
	/* If too many groups are left, the next process removes them. */
	if (!remove_box(g, c->number) && g->n_left < JSL_RUNNER__CGROUP_LEFT_MAX)
		g->left[g->n_left++] = c->number;
	c->number = 0;
}

void jsl_runner__cgroups_deinit(struct jsl_runner__cgroups *g)
{
	for (int i = 0; i < WAITS_MAX && g->n_left > 0; i++) {
		remove_left(g);
		if (g->n_left > 0)
			(void)poll(NULL, 0, WAIT_MS);
	}
}
