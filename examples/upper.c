/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Converts a file of any size to upper case on another node. The file follows a request
 * as a stream, and the result follows the reply. Both flow at the same time, and the
 * slowest part sets the pace, so neither process holds more than a few windows.
 *
 *	upper 127.0.0.1:7000 &                  # the server, which is node 1
 *	upper 127.0.0.1:7000 2 input > output   # a client, with any other id
 *
 * The client exits with 0 only if its output is complete. For brevity it uses blocking
 * I/O, which suits files. A pipe or a socket needs an event, because the node cannot work
 * while the loop is blocked.
 *
 *	cc upper.c $(pkg-config --cflags --libs libjsl libevent_core)
 */

#include <ctype.h>
#include <errno.h>
#include <event2/event.h>
#include <stdio.h>
#include <stdlib.h>

#include <jsl/err.h>
#include <jsl/request.h>

#define SERVER	     1
#define BUFFER_BYTES 65536

static struct event_base *base;
static struct jsl_node *node;

static size_t min(size_t a, size_t b)
{
	return a < b ? a : b;
}

/* ---- the server ---- */

struct conversion {
	struct jsl_stream *in;
	struct jsl_stream_writer *out;
};

/* Returns 1 after some bytes, 0 at the end, -EAGAIN, or the error of either stream. */
static int convert_some(struct conversion *c)
{
	unsigned char buffer[BUFFER_BYTES];
	int r, room = jsl_stream_room(c->out);
	struct jsl_bytes bytes;
	size_t len;

	if (room <= 0)
		return room < 0 ? room : -EAGAIN;
	r = jsl_stream_peek(c->in, &bytes);
	if (r != 1)
		return r;
	len = min(min(bytes.len, (size_t)room), sizeof(buffer));
	for (size_t i = 0; i < len; i++)
		buffer[i] =
			(unsigned char)toupper(((const unsigned char *)bytes.data)[i]);
	jsl_stream_consume(c->in, len);
	r = jsl_stream_write(c->out, buffer, len);
	return r < 0 ? r : 1;
}

static void convert(void *arg)
{
	struct conversion *c = arg;
	int r;

	while ((r = convert_some(c)) == 1)
		;
	if (r == -EAGAIN)
		return;
	jsl_stream_close(c->out, r); /* the result is complete only if the input was */
	jsl_stream_unref(c->in);
	free(c);
}

static void on_request(void *arg, const struct jsl_node_request *request)
{
	struct conversion *c = request->stream != NULL ? malloc(sizeof(*c)) : NULL;
	struct jsl_stream *result;

	(void)arg;
	if (c == NULL || jsl_stream_new(&result, &c->out, base) < 0) {
		jsl_node_abort_request(node, request->id);
		free(c);
		return;
	}
	c->in = jsl_stream_ref(request->stream);
	jsl_stream_on_readable(c->in, convert, c);
	jsl_stream_on_writable(c->out, convert, c);
	/* If the reply fails, nobody keeps the result, so convert() gets -EPIPE. */
	(void)jsl_node_reply_stream(node, request->id, NULL, result);
	jsl_stream_unref(result);
}

/* ---- the client ---- */

static FILE *file;
static struct jsl_stream_writer *upload;
static bool asked;
static int status = EXIT_FAILURE;

static void finish(int err)
{
	if (err == 0 && (fflush(stdout) != 0 || ferror(stdout)))
		err = -EIO;
	if (err == 0)
		status = EXIT_SUCCESS;
	else
		fprintf(stderr, "upper: the output is incomplete: %s\n",
			jsl_strerror(err));
	jsl_node_leave(node);
}

static void send_file(void *arg)
{
	char buffer[BUFFER_BYTES];
	int r = 0;

	(void)arg;
	while (r == 0 && !feof(file) && (r = jsl_stream_room(upload)) > 0) {
		size_t len = fread(buffer, 1, min((size_t)r, sizeof(buffer)), file);

		r = ferror(file) ? -EIO : jsl_stream_write(upload, buffer, len);
	}
	if (r < 0 || feof(file)) {
		jsl_stream_close(upload, r);
		upload = NULL;
	}
}

static void print_result(void *arg)
{
	struct jsl_stream *result = arg;
	struct jsl_bytes bytes;
	int r;

	while ((r = jsl_stream_peek(result, &bytes)) == 1) {
		(void)fwrite(bytes.data, 1, bytes.len, stdout);
		jsl_stream_consume(result, bytes.len);
	}
	if (r == -EAGAIN)
		return; /* the stream calls this function again */
	jsl_stream_unref(result);
	finish(r);
}

static void on_reply(void *arg, const struct jsl_node_reply *reply)
{
	(void)arg;
	if (reply->stream != NULL)
		jsl_stream_on_readable(reply->stream, print_result,
				       jsl_stream_ref(reply->stream));
	else
		finish(reply->err < 0 ? reply->err : -EPROTO);
}

static int ask(void)
{
	struct jsl_stream *stream;
	int r = jsl_stream_new(&stream, &upload, base);

	if (r < 0)
		return r;
	jsl_stream_on_writable(upload, send_file, NULL);
	r = jsl_node_request_stream(node, SERVER, NULL, stream, 0, on_reply, NULL, NULL);
	jsl_stream_unref(stream); /* the node has its own reference */
	return r;
}

static void on_member(void *arg, const struct jsl_gossip_change *change)
{
	int r;

	(void)arg;
	if (asked || change->entry.id != SERVER)
		return;
	asked = true;
	r = ask();
	if (r < 0)
		finish(r);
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
	fprintf(stderr, "upper: %s\n", text);
	on_left(arg);
}

static bool start_node(const struct jsl_addr *server, uint64_t id)
{
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	char error[256];

	opts.base = base;
	opts.cluster = "upper";
	opts.id = id;
	opts.callbacks = (struct jsl_node_callbacks){.left = on_left, .fatal = on_fatal};
	if (id == SERVER) {
		opts.addr = *server;
		opts.on_request = on_request;
	} else {
		(void)jsl_addr_parse(&opts.addr, "127.0.0.1:0");
		opts.join = server;
		opts.n_join = 1;
		opts.callbacks.member = on_member;
	}
	if (jsl_node_new(&node, &opts, error, sizeof(error)) == 0)
		return true;
	fprintf(stderr, "upper: %s\n", error);
	return false;
}

int main(int argc, char **argv)
{
	uint64_t id = argc == 4 ? strtoull(argv[2], NULL, 10) : SERVER;
	struct jsl_addr server;

	if ((argc != 2 && id <= SERVER) || jsl_addr_parse(&server, argv[1]) < 0) {
		fprintf(stderr, "usage: upper ADDRESS [ID FILE]\n");
		return 2;
	}
	if (id != SERVER && (file = fopen(argv[3], "r")) == NULL) {
		perror(argv[3]);
		return EXIT_FAILURE;
	}
	base = event_base_new();
	if (base == NULL || !start_node(&server, id))
		return EXIT_FAILURE;
	event_base_dispatch(base);
	jsl_stream_close(upload, -ECANCELED);
	jsl_node_free(node);
	event_base_free(base);
	return status;
}
