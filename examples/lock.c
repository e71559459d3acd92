/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Named locks that three voters keep for nodes without a vote. Voter 1 has the ADDRESS,
 * and the others have the next ports. Each holder has a higher ID of its own.
 *
 *	lock 127.0.0.1:7000 1 /var/tmp/lock &	also with the ids 2 and 3
 *	lock 127.0.0.1:7000 100 printer		waits, then holds the lock until SIGTERM
 *
 * The leader frees a lock when its holder has left, or gossip has found it dead. That
 * holder may only be paused, and act once more. So each holder gets a fencing token, the
 * index of its entry. A resource keeps the highest token, and refuses lower ones.
 *
 *	cc lock.c $(pkg-config --cflags --libs libjsl libevent_core)
 */

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <event2/event.h>
#include <jsl/journal.h>

enum { VOTERS = 3, LOCKS = 256, NAME_SIZE = 32, TICK_MS = 200, TIMEOUT_MS = 10000 };
/* After a start, a leader needs some ticks to hear of all members. */
enum { UNHEARD_TICKS = 25 };

/* A row of the state, and also a request and its result. */
struct lock {
	char name[NAME_SIZE];
	uint64_t id, boot; /* of the holder's process */
	uint64_t token;	   /* 0: it is free. In a write: take it; else free this token */
};

static struct event_base *base;
static struct jsl_node *node;
static int status = EXIT_SUCCESS;

static struct lock lock_in(const struct jsl_blob *blob)
{
	struct lock l = {0};

	if (jsl_blob_len(blob) == sizeof(l))
		memcpy(&l, jsl_blob_data(blob), sizeof(l));
	return l;
}

/* ---- the state, at each voter ---- */

static struct lock locks[LOCKS];

/* The row of a held lock, or else a free row. NULL if the table is full. */
static struct lock *find(const char name[NAME_SIZE])
{
	struct lock *free_row = NULL;

	for (struct lock *l = locks; l < locks + LOCKS; l++) {
		if (l->token == 0)
			free_row = l;
		else if (memcmp(l->name, name, NAME_SIZE) == 0)
			return l;
	}
	return free_row;
}

static struct jsl_blob *read_state(void *arg, struct jsl_blob *query)
{
	struct lock request = lock_in(query), *l = find(request.name);

	(void)arg;
	return l != NULL ? jsl_blob_new(l, sizeof(*l)) : NULL;
}

static struct jsl_blob *write_state(void *arg, const struct jsl_node_entry *entry)
{
	struct lock request = lock_in(entry->data), *l = find(request.name);

	if (l != NULL && l->token == 0 && request.token == 0) {
		*l = request;
		l->token = entry->index;
	} else if (l != NULL && l->token == request.token) {
		*l = (struct lock){0};
	}
	return read_state(arg, entry->data);
}

static struct jsl_blob *save(void *arg)
{
	(void)arg;
	return jsl_blob_new(locks, sizeof(locks));
}

static void load(void *arg, struct jsl_blob *saved)
{
	(void)arg;
	if (jsl_blob_len(saved) == sizeof(locks))
		memcpy(locks, jsl_blob_data(saved), sizeof(locks));
}

/* ---- the leader ---- */

static bool is_gone(const struct lock *l, unsigned *unheard)
{
	const struct jsl_gossip_entry *m = jsl_node_member(node, l->id);

	if (m == NULL || m->boot < l->boot)
		return ++*unheard > UNHEARD_TICKS;
	*unheard = 0;
	return m->boot > l->boot ||
	       (m->state != JSL_GOSSIP_ALIVE && m->state != JSL_GOSSIP_SUSPECT);
}

/* A write that fails is made again at the next tick. One that comes late frees no newer
 * holder's lock, because it names the token. */
static void free_orphans(void)
{
	static unsigned unheard[LOCKS];

	for (size_t i = 0; i < LOCKS && jsl_node_is_current(node); i++) {
		struct jsl_blob *entry;

		if (locks[i].token == 0)
			unheard[i] = 0;
		if (locks[i].token == 0 || !is_gone(&locks[i], &unheard[i]))
			continue;
		entry = jsl_blob_new(&locks[i], sizeof(locks[i]));
		(void)jsl_node_write(node, entry, TIMEOUT_MS, NULL, NULL);
		jsl_blob_unref(entry);
	}
}

/* ---- a holder ---- */

static struct lock mine; /* token 0: this process waits for the lock */
static bool asking, seen_free;

static void on_result(void *arg, int err, struct jsl_blob *result)
{
	struct lock l = lock_in(result);

	(void)arg;
	asking = seen_free = false;
	if (err < 0) /* also an unknown outcome: the next read tells */
		return;
	if (mine.token != 0 && l.token != mine.token) {
		printf("lost %s\n", mine.name);
		status = EXIT_FAILURE;
		jsl_node_leave(node);
	} else if (mine.token == 0 && l.id == mine.id && l.boot == mine.boot) {
		mine.token = l.token;
		printf("holds %s, token %" PRIu64 "\n", mine.name, mine.token);
	}
	seen_free = mine.token == 0 && l.token == 0;
}

/* Reads cost no write to a disk, so this process writes only for a free lock. */
static void ask(void)
{
	struct jsl_blob *request = jsl_blob_new(&mine, sizeof(mine));

	asking = (seen_free ? jsl_node_write : jsl_node_read)(node, request, TIMEOUT_MS,
							      on_result, NULL) == 0;
	jsl_blob_unref(request);
}

/* ---- the node ---- */

static void on_tick(evutil_socket_t fd, short what, void *arg)
{
	(void)fd, (void)what, (void)arg;
	if (mine.id <= VOTERS)
		free_orphans();
	else if (!asking)
		ask();
}

static void on_term(evutil_socket_t fd, short what, void *arg)
{
	(void)fd, (void)what, (void)arg;
	jsl_node_leave(node);
}

static void on_left(void *arg)
{
	(void)arg;
	event_base_loopbreak(base);
}

static void on_fatal(void *arg, int err, const char *text)
{
	(void)err;
	fprintf(stderr, "%s\n", text);
	status = EXIT_FAILURE;
	on_left(arg);
}

/* @dir is NULL for a node without a vote. */
static bool start_node(const char *first, uint64_t id, const char *dir)
{
	struct jsl_node_journal journal = JSL_NODE_JOURNAL_INIT;
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	struct jsl_node_peer peers[VOTERS];
	char error[256] = "ADDRESS must be like 127.0.0.1:7000";

	for (unsigned i = 0; i < VOTERS; i++) {
		peers[i] = (struct jsl_node_peer){.id = i + 1, .vote = true};
		if (jsl_addr_parse(&peers[i].addr, first) < 0)
			return fprintf(stderr, "%s\n", error), false;
		peers[i].addr.port += (uint16_t)i;
	}
	journal.write = write_state;
	journal.read = read_state;
	journal.save = save;
	journal.load = load;
	journal.writer = getenv("JSL_WRITER");
	opts.base = base;
	opts.cluster = "lock";
	opts.id = id;
	opts.peers = peers;
	opts.n_peers = VOTERS;
	opts.data_dir = dir;
	opts.journal = dir != NULL ? &journal : NULL;
	if (dir == NULL)
		(void)jsl_addr_parse(&opts.addr, "127.0.0.1:0");
	opts.lease_max_ms = 30000; /* go on with slow disks, too */
	opts.callbacks = (struct jsl_node_callbacks){.left = on_left, .fatal = on_fatal};
	if (jsl_node_new(&node, &opts, error, sizeof(error)) < 0)
		return fprintf(stderr, "%s\n", error), false;
	return true;
}

int main(int argc, char **argv)
{
	struct event *tick, *term;

	mine.id = argc == 4 ? strtoull(argv[2], NULL, 10) : 0;
	if (mine.id == 0 || (mine.id > VOTERS && strlen(argv[3]) >= NAME_SIZE)) {
		fprintf(stderr, "usage: lock ADDRESS 1|2|3 DIRECTORY\n"
				"       lock ADDRESS ID NAME (up to 31 bytes)\n");
		return 2;
	}
	setvbuf(stdout, NULL, _IOLBF, 0);
	base = event_base_new();
	if (base == NULL ||
	    !start_node(argv[1], mine.id, mine.id <= VOTERS ? argv[3] : NULL))
		return EXIT_FAILURE;
	snprintf(mine.name, sizeof(mine.name), "%s", argv[3]);
	mine.boot = jsl_node_member(node, mine.id)->boot;
	tick = event_new(base, -1, EV_PERSIST, on_tick, NULL);
	term = evsignal_new(base, SIGTERM, on_term, NULL);
	event_add(tick, &(struct timeval){.tv_usec = TICK_MS * 1000});
	event_add(term, NULL);
	event_base_dispatch(base);
	event_free(tick);
	event_free(term);
	jsl_node_free(node);
	event_base_free(base);
	return status;
}
