/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A voter for the tests of the journal: journal_voter ID VOTERS ADDRESS DIRECTORY. The
 * ADDRESS has a # in the place of the ID, which is below 10. The first voters are 1 to
 * VOTERS; a higher ID has no vote yet. It appends entries all the time, until the file
 * DIRECTORY/stop exists. When this process has applied one of its own, it writes it to
 * DIRECTORY/answered-ID: that promise has to hold. Its state is the list of all entries.
 *
 * After the stop it appends a last entry. Once that is applied, the state has all that
 * was answered before, and the voter writes it to DIRECTORY/state-ID twice a second.
 *
 * With ACCEPT_LOSS in its environment it counts again after a loss.
 *
 * The file DIRECTORY/ask-ID has a change of the voters, like "add 4", "remove 3" or
 * "lead 2". The voter removes it, and writes the answer to DIRECTORY/answer-ID.
 */

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

#include <event2/event.h>
#include <jsl/journal.h>
#include <jsl/voters.h>

enum { PAUSE_US = 3000, ENTRY = 40, WAITING_MAX = 50 };

static struct {
	struct event_base *base;
	struct jsl_node *node;
	uint64_t id;
	uint64_t life; /* when it started, in us: pids come again */
	const char *dir;
	char *list; /* the state: ENTRY bytes each */
	size_t len, size;
	unsigned number, answered;
	bool stopped; /* the last entry is appended */
	FILE *answers;
} v;

/* With sanitizers each realloc() copies, and a node that copies for long loses its lease.
 */
static void make_room(size_t len)
{
	if (len <= v.size)
		return;
	v.size = 2 * len;
	v.list = realloc(v.list, v.size);
	assert(v.list != NULL);
}

static void apply(void *arg, const struct jsl_node_entry *entry)
{
	(void)arg;
	assert(jsl_blob_len(entry->data) == ENTRY);
	make_room(v.len + ENTRY);
	memcpy(v.list + v.len, jsl_blob_data(entry->data), ENTRY);
	v.len += ENTRY;
}

static struct jsl_blob *save(void *arg)
{
	(void)arg;
	return jsl_blob_new(v.list, v.len);
}

static void load(void *arg, struct jsl_blob *state)
{
	(void)arg;
	v.len = jsl_blob_len(state);
	make_room(v.len);
	if (v.len > 0)
		memcpy(v.list, jsl_blob_data(state), v.len);
}

static void done(void *arg)
{
	(void)arg;
	v.answered++;
	fprintf(v.answers, "%" PRIu64 " %" PRIu64 " %u\n", v.id, v.life, v.answered);
}

static bool append(void)
{
	char entry[ENTRY] = "";
	struct jsl_blob *data;
	bool taken;

	snprintf(entry, sizeof(entry), "%" PRIu64 " %" PRIu64 " %u", v.id, v.life,
		 v.number + 1);
	data = jsl_blob_new(entry, sizeof(entry));
	taken = jsl_node_append(v.node, data, done, NULL) == 0;
	v.number += taken;
	jsl_blob_unref(data);
	return taken;
}

static void write_state(void)
{
	char path[512], temp[520];
	FILE *f;

	snprintf(path, sizeof(path), "%s/state-%" PRIu64, v.dir, v.id);
	snprintf(temp, sizeof(temp), "%s.new", path);
	f = fopen(temp, "w");
	assert(f != NULL);
	for (size_t at = 0; at < v.len; at += ENTRY)
		fprintf(f, "%s\n", v.list + at);
	fclose(f);
	(void)rename(temp, path);
}

static void write_text(const char *name, const char *text)
{
	char path[512], temp[520];
	FILE *f;

	snprintf(path, sizeof(path), "%s/%s-%" PRIu64, v.dir, name, v.id);
	snprintf(temp, sizeof(temp), "%s.new", path);
	f = fopen(temp, "w");
	assert(f != NULL);
	fprintf(f, "%s\n", text);
	fclose(f);
	(void)rename(temp, path);
}

static void changed(void *arg, enum jsl_node_change_end end)
{
	(void)arg;
	write_text("answer", jsl_node_change_str(end));
}

static void ask(void)
{
	char path[512], word[16] = "";
	enum jsl_node_change change;
	uint64_t id = 0;
	FILE *f;
	int n;

	snprintf(path, sizeof(path), "%s/ask-%" PRIu64, v.dir, v.id);
	f = fopen(path, "r");
	if (f == NULL)
		return;
	n = fscanf(f, "%15s %" SCNu64, word, &id);
	fclose(f);
	unlink(path);
	change = word[0] == 'a'	  ? JSL_NODE_ADD_VOTER
		 : word[0] == 'r' ? JSL_NODE_REMOVE_VOTER
				  : JSL_NODE_LEAD;
	if (n != 2 || jsl_node_change(v.node, change, id, NULL, changed, NULL) < 0)
		write_text("answer", "refused");
}

static void tick(evutil_socket_t fd, short what, void *arg)
{
	static unsigned ticks;
	char path[512];

	(void)fd;
	(void)what;
	(void)arg;
	ask();
	snprintf(path, sizeof(path), "%s/stop", v.dir);
	if (access(path, F_OK) != 0) {
		if (v.number - v.answered < WAITING_MAX)
			(void)append();
	} else if (!v.stopped) {
		v.stopped = append();
	} else if (++ticks % 150 == 0 && v.answered == v.number) {
		write_state();
	}
}

static void print(void *arg, enum jsl_log_level level, const char *module,
		  const char *text)
{
	(void)arg;
	if (level <= JSL_LOG_INFO)
		printf("%s: %s\n", module, text);
}

static void fatal(void *arg, int err, const char *text)
{
	(void)arg;
	(void)err;
	printf("fatal: %s\n", text);
	exit(EXIT_FAILURE);
}

static struct jsl_addr address(const char *pattern, size_t id)
{
	struct jsl_addr addr;
	char text[64];

	snprintf(text, sizeof(text), "%s", pattern);
	assert(strchr(text, '#') != NULL && id < 10);
	*strchr(text, '#') = (char)('0' + id);
	assert(jsl_addr_parse(&addr, text) == 0);
	return addr;
}

static void start(size_t n_peers, const char *pattern)
{
	struct jsl_node_journal journal = {.apply = apply, .save = save, .load = load};
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	struct jsl_node_peer peers[JSL_ELECTION_VOTERS_MAX] = {0};
	char text[512];

	for (size_t i = 0; i < n_peers || i < v.id; i++) {
		peers[i].id = i + 1;
		peers[i].vote = i < n_peers;
		peers[i].addr = address(pattern, i + 1);
	}
	journal.size = sizeof(journal);
	journal.headers = JSL_VERSION;
	journal.writer = getenv("JSL_WRITER");
	journal.accept_loss = getenv("ACCEPT_LOSS") != NULL;
	opts.base = v.base;
	opts.cluster = "journal";
	opts.id = v.id;
	opts.peers = peers;
	opts.n_peers = n_peers < v.id ? v.id : n_peers;
	opts.data_dir = v.dir;
	opts.journal = &journal;
	opts.lease_max_ms = 30000; /* as in the programs */
	opts.log = (struct jsl_log){.fn = print, .level = JSL_LOG_INFO};
	opts.callbacks.fatal = fatal;
	if (jsl_node_new(&v.node, &opts, text, sizeof(text)) < 0) {
		printf("%s\n", text);
		exit(EXIT_FAILURE);
	}
}

int main(int argc, char **argv)
{
	const struct timeval pause = {.tv_usec = PAUSE_US};
	struct event *timer;
	struct timeval now;
	char path[512];

	assert(argc == 5);
	v.base = event_base_new();
	v.id = strtoull(argv[1], NULL, 10);
	v.dir = argv[4];
	gettimeofday(&now, NULL);
	v.life = (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_usec;
	setvbuf(stdout, NULL, _IOLBF, 0);
	snprintf(path, sizeof(path), "%s/answered-%" PRIu64, v.dir, v.id);
	v.answers = fopen(path, "a");
	assert(v.answers != NULL);
	setvbuf(v.answers, NULL, _IOLBF, 0);
	start(strtoul(argv[2], NULL, 10), argv[3]);
	timer = event_new(v.base, -1, EV_PERSIST, tick, NULL);
	event_add(timer, &pause);
	event_base_dispatch(v.base);
	return EXIT_SUCCESS;
}
