/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-peer --restore; see restore.h. It reads the whole file and builds the new
 * state in memory before it creates a directory or writes a byte.
 */

#include <errno.h>
#include <grp.h>
#include <inttypes.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <event2/util.h>

#include <jsl/err.h>
#include <jsl/journal.h>

#include "base/cleanup.h"
#include "app/daemon/daemon.h"
#include "app/peer/restore.h"
#include "app/store/backup/file.h"
#include "app/store/restore.h"
#include "base/clock.h"

#define MB	 (UINT64_C(1) << 20)
#define FILE_MAX (1024 * MB) /* a backup is smaller than the highest journal-mb */

#define ADVICE_COPY    "Use another copy of a file that jsl-client backup has written"
#define ADVICE_UPGRADE "Upgrade jsl-peer to restore it"
#define ADVICE_MEMORY  "A restore needs three times the size of the file"

struct restore {
	const char *program;
	const struct options *options;
	const struct jsl_conf *conf;
	const char *name; /* of the file, for messages */
	struct jsl_backup backup;
	struct jsl_restored restored;
};

static int refuse(const struct restore *r, int err, const char *why)
{
	return daemon_fail(r->program, "%s %s. %s.", r->name, why,
			   err == JSL_E_VERSION ? ADVICE_UPGRADE
			   : err == -ENOMEM	? ADVICE_MEMORY
						: ADVICE_COPY);
}

/* ---- the file ---- */

/* Reads one byte more than the head announces, to notice a longer file. A foreign file
 * ends after its head. Returns the bytes (given), or NULL with errno. */
static uint8_t *read_all(FILE *in, size_t *ret_len)
{
	uint8_t head[JSL_BACKUP_HEAD_LEN], *file;
	size_t len = fread(head, 1, sizeof(head), in), size = len + 1;
	uint64_t length = jsl_backup_length(head, len);

	if (length > len && length <= FILE_MAX)
		size = (size_t)length + 1;
	if (length > FILE_MAX)
		errno = EFBIG;
	if (ferror(in) || length > FILE_MAX || (file = malloc(size)) == NULL)
		return NULL;
	memcpy(file, head, len);
	*ret_len = len + fread(file + len, 1, size - len, in);
	if (!ferror(in))
		return file;
	free(file);
	return NULL;
}

static uint8_t *read_file(const struct restore *r, size_t *ret_len)
{
	bool is_input = strcmp(r->options->restore, "-") == 0;
	FILE *in = is_input ? stdin : fopen(r->options->restore, "rbe");
	uint8_t *file = in != NULL ? read_all(in, ret_len) : NULL;
	int err = errno;

	if (in != NULL && !is_input)
		fclose(in);
	if (file == NULL && err == EFBIG)
		(void)refuse(r, JSL_E_CORRUPT,
			     "is damaged: its head announces more than any store holds");
	else if (file == NULL)
		(void)daemon_fail(r->program, "cannot read %s: %s", r->name,
				  strerror(err));
	return file;
}

/* The clock of this host may be behind that of the old leader. */
static uint64_t wall_us(const struct jsl_backup *b)
{
	uint64_t us = jsl_wall_us();

	return us / 1000 > b->created_ms ? us : b->created_ms * 1000;
}

/* Sets r->backup, without its state, and r->restored. */
static int load(struct restore *r)
{
	char why[JSL_BACKUP_WHY_MAX];
	size_t len = 0;
	jsl_autofree uint8_t *file = read_file(r, &len);
	uint64_t seed;
	int err;

	if (file == NULL)
		return 1;
	err = jsl_backup_check(file, len, &r->backup, why);
	if (err < 0)
		return refuse(r, err, why);
	evutil_secure_rng_get_bytes(&seed, sizeof(seed));
	err = jsl_store_restore(
		(ProtobufCBinaryData){r->backup.state_len, (uint8_t *)r->backup.state},
		wall_us(&r->backup), seed, &r->restored);
	r->backup.state = NULL;
	if (err == JSL_E_VERSION)
		return refuse(r, err, "is a backup of a later release");
	if (err == -ENOMEM)
		return refuse(r, err, "does not fit into memory");
	return err < 0 ? refuse(r, err, "is damaged: its state cannot be read") : 0;
}

static int check_room(const struct restore *r)
{
	if (r->restored.bytes <= r->conf->jobs.journal_mb * MB)
		return 0;
	return daemon_fail(r->program,
			   "%s is too large: journal-mb is %" PRIu32
			   " in %s. Set it to at least %" PRIu64 " for all voters.",
			   r->name, r->conf->jobs.journal_mb, r->options->config,
			   (r->restored.bytes + MB - 1) / MB);
}

/* ---- the directory ---- */

/* Root restores for a service: the files must belong to the owner of its directory. */
static int become_owner(const struct restore *r, const char *dir)
{
	struct stat st;

	if (geteuid() != 0 || stat(dir, &st) < 0 || st.st_uid == 0)
		return 0;
	if (setgroups(0, NULL) < 0 || setgid(st.st_gid) < 0 || setuid(st.st_uid) < 0)
		return daemon_fail(r->program,
				   "cannot become user %u, who owns %s: %s. Run the "
				   "restore as that user.",
				   (unsigned)st.st_uid, dir, strerror(errno));
	return 0;
}

static int write_voter(const struct restore *r, const char *dir)
{
	struct jsl_node_opts node = JSL_NODE_OPTS_INIT;
	char errmsg[JSL_CONF_ERRMSG_MAX] = "out of memory";
	jsl_autofree struct jsl_node_peer *peers = daemon_peers(r->conf, &node.n_peers);

	node.cluster = r->conf->cluster.name;
	node.id = r->options->id;
	node.peers = peers;
	node.data_dir = dir;
	if (peers == NULL ||
	    jsl_node_restore(&node, r->restored.snapshot, r->backup.epoch, errmsg,
			     sizeof(errmsg)) < 0)
		return daemon_fail(r->program, "cannot restore %s: %s", r->name, errmsg);
	return 0;
}

/* ---- the report ---- */

static const char *plural(uint64_t n)
{
	return n == 1 ? "" : "s";
}

static void print_contents(const struct restore *r, const char *dir)
{
	const struct jsl_restored *x = &r->restored;
	time_t made = (time_t)(r->backup.created_ms / 1000);
	char when[48] = "an unknown time";
	struct tm tm;

	if (gmtime_r(&made, &tm) != NULL)
		(void)strftime(when, sizeof(when), "%Y-%m-%d %H:%M:%S UTC", &tm);
	printf("Restored the backup of %s into %s/peer-%" PRIu64 ":\n", when, dir,
	       r->options->id);
	printf("%" PRIu64 " job%s (%" PRIu64 " unfinished), %" PRIu64
	       " function%s, %" PRIu64 " key%s.\n",
	       x->jobs, plural(x->jobs), x->unfinished, x->functions,
	       plural(x->functions), x->keys, plural(x->keys));
}

static void print_steps(const struct restore *r, const char *dir)
{
	const struct passwd *user = getpwuid(geteuid());
	size_t voters = 0;

	for (size_t i = 0; i < r->conf->n_peers; i++)
		voters += r->conf->peers[i].vote;
	printf("Next steps:\n");
	if (geteuid() == 0)
		printf("- The files belong to root. If the peer runs as another user: "
		       "chown -R USER: %s\n",
		       dir);
	else if (user != NULL)
		printf("- The files belong to the user %s.\n", user->pw_name);
	printf("- Stop all voters of the old cluster, and start this peer.\n");
	if (voters > 1)
		printf("- Start the other voters with empty directories, and without "
		       "--restore. The store opens when all %zu are there.\n",
		       voters);
	if (r->restored.keys > 0)
		printf("- Check jsl-client keys: a key that was deleted after the backup "
		       "works again.\n");
}

static int check_voter(const struct restore *r)
{
	char errmsg[JSL_CONF_ERRMSG_MAX];
	const struct jsl_conf_node *self;

	if (jsl_conf_pick(r->conf, false, r->options->id, &self, errmsg, sizeof(errmsg)) <
	    0)
		return daemon_fail(r->program, "%s", errmsg);
	if (!self->vote)
		return daemon_fail(r->program,
				   "peer %" PRIu64 " has no vote in %s, so it keeps no "
				   "store. Give --id of a voter.",
				   self->id, r->options->config);
	return 0;
}

int peer_restore(const char *program, const struct options *o,
		 const struct jsl_conf *conf)
{
	struct restore r = {.program = program, .options = o, .conf = conf};
	char state_dir[DAEMON_PATH_MAX];
	const char *dir = o->data_dir != NULL
				  ? o->data_dir
				  : options_state_dir(state_dir, sizeof(state_dir));
	struct daemon_paths paths;
	struct options only_data = {.data_dir = dir, .log_dir = dir};
	bool failed;

	r.name = strcmp(o->restore, "-") == 0 ? "standard input" : o->restore;
	failed = check_voter(&r) != 0 || load(&r) != 0 || check_room(&r) != 0 ||
		 become_owner(&r, dir) != 0 ||
		 daemon_paths(&paths, program, &only_data) != 0 ||
		 write_voter(&r, dir) != 0;
	jsl_blob_unref(r.restored.snapshot);
	if (failed)
		return 1;
	print_contents(&r, dir);
	print_steps(&r, dir);
	return 0;
}
