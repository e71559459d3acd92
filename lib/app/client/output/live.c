/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The output of a run as it comes; see live.h. A gateway drops a client that stops
 * reading. So output is held back when its reader, such as a pager, takes no more.
 */

#include "config.h"

#include <errno.h>
#include <poll.h>
#include <string.h>

#include "app/client/base/json.h"
#include "app/client/output/live.h"
#include "base/cleanup.h"
#include "base/util.h"

#define STALL_MS    1000
#define PIECE_BYTES 4096 /* a pipe that is ready takes this without blocking */

void client_live_init(struct client_live *live, const struct client *c)
{
	*live = (struct client_live){0};
	client_out_init(&live->out.to, stdout, c);
	client_out_init(&live->err.to, stderr, c);
}

void client_live_deinit(struct client_live *live)
{
	free(live->out.printed.data);
	free(live->err.printed.data);
}

static bool is_ready(FILE *file)
{
	struct pollfd fd = {.fd = fileno(file), .events = POLLOUT};

	return fd.fd < 0 || poll(&fd, 1, STALL_MS) != 0;
}

/* Print or skip the beginning of @data. Returns its length, or 0 to hold it back. */
static size_t take(struct client_live_stream *s, const char *data, size_t len)
{
	if (s->at < s->printed.len) {
		len = jsl_min(len, s->printed.len - s->at);
		return memcmp(s->printed.data + s->at, data, len) == 0 ? len : 0;
	}
	len = jsl_min(len, (size_t)PIECE_BYTES);
	if (!is_ready(s->to.file) ||
	    client_buffer_add(&s->printed, data, len, CLIENT_BODY_MAX) != 0)
		return 0;
	client_out_write(&s->to, data, len);
	(void)fflush(s->to.file);
	return len;
}

int client_live_write(struct client_live *live, struct client_live_stream *stream,
		      struct jsl_bytes bytes)
{
	for (size_t i = 0, n; !live->held && i < bytes.len; i += n) {
		n = take(stream, (const char *)bytes.data + i, bytes.len - i);
		stream->at += n;
		live->held = n == 0;
	}
	return ferror(stdout) ? -EIO : 0;
}

void client_live_restart(struct client_live *live)
{
	live->out.restarted = live->out.printed.len > 0;
	live->err.restarted = live->err.printed.len > 0;
	live->out.at = live->err.at = 0;
}

static void end_stream(struct client_live_stream *s, const json_t *result,
		       const char *key, const char *key_base64)
{
	jsl_autofree char *memory = NULL;
	struct jsl_bytes all = client_get_bytes(result, key, key_base64, &memory);

	if (s->restarted && (s->printed.len > all.len ||
			     memcmp(s->printed.data, all.data, s->printed.len) != 0)) {
		client_complain("the program ran again; its %s starts from the beginning",
				key);
		s->printed.len = 0;
	} else {
		s->printed.len -= s->to.n_held; /* an incomplete character */
	}
}

void client_live_end(struct client_live *live, const json_t *result)
{
	end_stream(&live->err, result, "stderr", "stderr_base64");
	end_stream(&live->out, result, "stdout", "stdout_base64");
}
