/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A counter that three voters keep, and that any node can change or read. Voter 1 has the
 * ADDRESS, and the others have the next ports. A higher ID is a node without a vote.
 *
 *	counter 127.0.0.1:7000 1 /var/tmp/counter &	also with the ids 2 and 3
 *	counter 127.0.0.1:7000 100 +5			adds 5, and prints the new value
 *	counter 127.0.0.1:7000 100 get			prints the value
 *
 * Each addition counts once, also if the leader dies meanwhile. The exit status 3 says
 * that its outcome is unknown.
 *
 *	cc counter.c $(pkg-config --cflags --libs libjsl libevent_core)
 */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <event2/event.h>
#include <jsl/err.h>
#include <jsl/journal.h>

enum { VOTERS = 3, TIMEOUT_MS = 60000, EXIT_UNKNOWN = 3 };

static struct event_base *base;
static struct jsl_node *node;
static int status = EXIT_SUCCESS;

static uint64_t number_in(const struct jsl_blob *blob)
{
	uint64_t n = 0;

	if (jsl_blob_len(blob) == sizeof(n))
		memcpy(&n, jsl_blob_data(blob), sizeof(n));
	return n;
}

/* ---- the state, at each voter ---- */

static uint64_t counter;

static struct jsl_blob *save(void *arg)
{
	(void)arg;
	return jsl_blob_new(&counter, sizeof(counter));
}

static void load(void *arg, struct jsl_blob *saved)
{
	(void)arg;
	counter = number_in(saved);
}

static struct jsl_blob *write_state(void *arg, const struct jsl_node_entry *entry)
{
	counter += number_in(entry->data);
	return save(arg);
}

static struct jsl_blob *read_state(void *arg, struct jsl_blob *query)
{
	(void)query;
	return save(arg);
}

/* ---- the caller ---- */

static void on_result(void *arg, int err, struct jsl_blob *result)
{
	(void)arg;
	if (err == 0) {
		printf("%" PRIu64 "\n", number_in(result));
	} else {
		fprintf(stderr, "%s\n", jsl_strerror(err));
		status = err == JSL_E_UNKNOWN ? EXIT_UNKNOWN : EXIT_FAILURE;
	}
	jsl_node_leave(node);
}

static void ask(const char *what)
{
	uint64_t amount = strtoull(what, NULL, 10);
	struct jsl_blob *entry = jsl_blob_new(&amount, sizeof(amount));
	int r = what[0] == '+' ? jsl_node_write(node, entry, TIMEOUT_MS, on_result, NULL)
			       : jsl_node_read(node, NULL, TIMEOUT_MS, on_result, NULL);

	jsl_blob_unref(entry);
	if (r < 0)
		on_result(NULL, r, NULL);
}

/* ---- the node ---- */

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
	opts.cluster = "counter";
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
	uint64_t id = argc == 4 ? strtoull(argv[2], NULL, 10) : 0;

	if (id == 0 ||
	    (id > VOTERS && argv[3][0] != '+' && strcmp(argv[3], "get") != 0)) {
		fprintf(stderr, "usage: counter ADDRESS 1|2|3 DIRECTORY\n"
				"       counter ADDRESS ID +N|get\n");
		return 2;
	}
	base = event_base_new();
	if (base == NULL || !start_node(argv[1], id, id <= VOTERS ? argv[3] : NULL))
		return EXIT_FAILURE;
	if (id > VOTERS)
		ask(argv[3]);
	event_base_dispatch(base);
	jsl_node_free(node);
	event_base_free(base);
	return status;
}
