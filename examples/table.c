/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A table that survives kill -9 of all three processes that keep it: table ID DIRECTORY
 * ADDRESS, with the ids 1 to 3. Process 1 has the ADDRESS, like 127.0.0.1:7000, and the
 * others have the next ports. Each line of standard input is "KEY OLD NEW": KEY gets the
 * value NEW if it has the value OLD, or none and OLD is "-". The answer is its value
 * then. A new table answers once all three processes have started.
 *
 * write_row() prints nothing, because a start applies old entries again, and a voter that
 * gets a snapshot skips entries. Its result goes to the process that wrote the line.
 */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <event2/event.h>
#include <jsl/err.h>
#include <jsl/journal.h>

enum { VOTERS = 3, ROWS = 1000, WORD = 32, LINE = 3 * WORD, TIMEOUT_MS = 600000 };

struct row {
	char key[WORD], value[WORD];
};

struct request {
	char key[WORD], old[WORD], new[WORD];
};

/* The same at all voters, since it changes only by entries of the journal. */
static struct row rows[ROWS];

static struct event_base *base;
static struct event *input;
static struct jsl_node *node;
static uint64_t self;
static int status = EXIT_SUCCESS;

/* True if the line has three words that fit. */
static bool parse(const char *line, struct request *ret_r)
{
	char more;

	return sscanf(line, "%31s%*[ \t]%31s%*[ \t]%31s %c", ret_r->key, ret_r->old,
		      ret_r->new, &more) == 3;
}

/* The row of a key, which is new if the key is. NULL if the table is full. */
static struct row *find_row(const char *key)
{
	for (struct row *row = rows; row < rows + ROWS; row++) {
		if (row->key[0] == '\0') {
			strcpy(row->key, key);
			strcpy(row->value, "-");
		}
		if (strcmp(row->key, key) == 0)
			return row;
	}
	return NULL;
}

/* Returns the row, or an empty result if the table is full. */
static struct jsl_blob *write_row(void *arg, const struct jsl_node_entry *entry)
{
	char line[LINE + 1];
	struct request r;
	struct row *row;

	(void)arg;
	snprintf(line, sizeof(line), "%.*s", (int)jsl_blob_len(entry->data),
		 (const char *)jsl_blob_data(entry->data));
	row = parse(line, &r) ? find_row(r.key) : NULL;
	if (row == NULL)
		return NULL;
	if (strcmp(row->value, r.old) == 0)
		strcpy(row->value, r.new);
	return jsl_blob_new(row, sizeof(*row));
}

static struct jsl_blob *save(void *arg)
{
	(void)arg;
	return jsl_blob_new(rows, sizeof(rows));
}

static void load(void *arg, struct jsl_blob *saved)
{
	size_t len = jsl_blob_len(saved);

	(void)arg;
	memset(rows, 0, sizeof(rows));
	memcpy(rows, jsl_blob_data(saved), len < sizeof(rows) ? len : sizeof(rows));
}

static void on_result(void *arg, int err, struct jsl_blob *result)
{
	const struct row *row = jsl_blob_data(result);

	(void)arg;
	if (err < 0)
		fprintf(stderr, "%s\n", jsl_strerror(err));
	else if (jsl_blob_len(result) == sizeof(*row))
		printf("%s=%s\n", row->key, row->value);
	else
		fprintf(stderr, "the table is full, with %d keys\n", ROWS);
	event_add(input, NULL);
}

static void write_line(const char *line)
{
	struct jsl_blob *data;
	char text[LINE + 1];
	struct request r;

	if (!parse(line, &r)) {
		fprintf(stderr, "write KEY OLD NEW, with up to %d bytes each\n",
			WORD - 1);
		return;
	}
	snprintf(text, sizeof(text), "%s %s %s", r.key, r.old, r.new);
	data = jsl_blob_new(text, strlen(text));
	if (jsl_node_write(node, data, TIMEOUT_MS, on_result, NULL) == 0)
		event_del(input); /* until on_result() */
	else
		fprintf(stderr, "%s: cannot write the line: try again\n", r.key);
	jsl_blob_unref(data);
}

static void on_line(evutil_socket_t fd, short what, void *arg)
{
	char *line = NULL;
	size_t size = 0;

	(void)fd;
	(void)what;
	(void)arg;
	if (getline(&line, &size, stdin) < 0)
		event_base_loopbreak(base);
	else
		write_line(line);
	free(line);
}

static void on_fatal(void *arg, int err, const char *text)
{
	(void)arg;
	(void)err;
	fprintf(stderr, "%s\n", text);
	status = EXIT_FAILURE;
	event_base_loopbreak(base);
}

static bool list_peers(struct jsl_node_peer peers[VOTERS], const char *first)
{
	for (unsigned i = 0; i < VOTERS; i++) {
		peers[i] = (struct jsl_node_peer){.id = i + 1, .vote = true};
		if (jsl_addr_parse(&peers[i].addr, first) < 0)
			return false;
		peers[i].addr.port += (uint16_t)i;
	}
	return true;
}

static bool start_node(const struct jsl_node_peer peers[VOTERS], const char *dir)
{
	struct jsl_node_journal journal = JSL_NODE_JOURNAL_INIT;
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	char error[256];

	journal.write = write_row;
	journal.save = save;
	journal.load = load;
	journal.writer = getenv("JSL_WRITER");
	opts.base = base;
	opts.cluster = "table";
	opts.id = self;
	opts.peers = peers;
	opts.n_peers = VOTERS;
	opts.data_dir = dir;
	opts.journal = &journal;
	opts.lease_max_ms = 30000; /* go on with slow disks, too */
	opts.callbacks.fatal = on_fatal;
	if (jsl_node_new(&node, &opts, error, sizeof(error)) == 0)
		return true;
	fprintf(stderr, "%s\n", error);
	return false;
}

int main(int argc, char **argv)
{
	struct jsl_node_peer peers[VOTERS] = {0};

	self = argc == 4 ? strtoull(argv[1], NULL, 10) : 0;
	if (self < 1 || self > VOTERS || !list_peers(peers, argv[3])) {
		fprintf(stderr, "usage: table 1|2|3 DIRECTORY ADDRESS\n");
		return 2;
	}
	setvbuf(stdout, NULL, _IOLBF, 0);
	setvbuf(stdin, NULL, _IONBF, 0); /* so that libevent sees each line */
	base = event_base_new();
	if (base == NULL || !start_node(peers, argv[2]))
		return EXIT_FAILURE;
	input = event_new(base, 0, EV_READ | EV_PERSIST, on_line, NULL);
	if (input == NULL || event_add(input, NULL) < 0)
		on_fatal(NULL, 0, "standard input must be a terminal or a pipe");
	else
		event_base_dispatch(base);
	jsl_node_free(node);
	if (input != NULL)
		event_free(input);
	event_base_free(base);
	return status;
}
