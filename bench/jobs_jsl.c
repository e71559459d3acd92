/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The client of POST /jobs for bench/jobs.py:
 *
 *	jobs_jsl PORT FIELDS SIZE WINDOW COUNT SECONDS
 *
 * A request is JSON of SIZE bytes: FIELDS, and a source that fills the rest. Each of
 * WINDOW connections has one request on its way. After a 503 the client prints
 * "refused", pauses and sends the request again.
 */

#include "config.h"

#include <arpa/inet.h>
#include <string.h>
#include <sys/epoll.h>

#include "dispatch.h"

enum { WINDOW_MAX = 1000, PAUSE_US = 1000 };

static struct link {
	int fd;
	size_t job, len;
	char answer[4096];
} links[WINDOW_MAX];
static struct dispatch run;
static char *request;
static int request_len;

static void make_request(const char *fields)
{
	int pad = (int)run.size - (int)(strlen(fields) + strlen("{,\"source\":\"\"}"));

	if (pad < (int)strlen("class A {}"))
		dispatch_die("SIZE is too small");
	request_len = asprintf(&request,
			       "POST /jobs HTTP/1.1\r\nHost: 127.0.0.1\r\n"
			       "Content-Type: application/json\r\n"
			       "Content-Length: %zu\r\n\r\n{%s,\"source\":\"%*s\"}",
			       run.size, fields, pad, "class A {}");
	if (request_len < 0)
		dispatch_die("out of memory");
}

static void post(struct link *l)
{
	l->len = 0;
	if (write(l->fd, request, (size_t)request_len) != request_len)
		dispatch_die("cannot write to the gateway");
}

static void open_link(struct link *l, int poller, uint16_t port)
{
	struct sockaddr_in to = {.sin_family = AF_INET,
				 .sin_port = htons(port),
				 .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	struct epoll_event readable = {.events = EPOLLIN, .data.ptr = l};

	l->fd = socket(AF_INET, SOCK_STREAM, 0);
	if (l->fd < 0 || connect(l->fd, (struct sockaddr *)&to, sizeof(to)) < 0 ||
	    epoll_ctl(poller, EPOLL_CTL_ADD, l->fd, &readable) < 0)
		dispatch_die("cannot connect to the gateway");
	if (dispatch_next(&run, &l->job))
		post(l);
}

/** Read once. Returns the HTTP code if the answer is complete, otherwise 0. */
static unsigned long read_answer(struct link *l)
{
	ssize_t n = read(l->fd, l->answer + l->len, sizeof(l->answer) - 1 - l->len);
	const char *gap, *length;

	if (n <= 0)
		dispatch_die("cannot read from the gateway");
	l->len += (size_t)n;
	l->answer[l->len] = '\0';
	gap = strstr(l->answer, "\r\n\r\n");
	length = strstr(l->answer, "Content-Length:");
	if (gap == NULL || length == NULL ||
	    strlen(gap + 4) < strtoul(length + strlen("Content-Length:"), NULL, 10))
		return 0;
	return strtoul(l->answer + strlen("HTTP/1.1"), NULL, 10);
}

static void on_readable(struct link *l)
{
	unsigned long code = read_answer(l);

	if (code == 503) {
		puts("refused");
		usleep(PAUSE_US);
		post(l);
	} else if (code == 200 || code == 202) {
		if (dispatch_result(&run, l->job) && dispatch_next(&run, &l->job))
			post(l);
	} else if (code != 0) {
		dispatch_die(l->answer);
	}
}

int main(int argc, char **argv)
{
	struct epoll_event ready[WINDOW_MAX];
	int poller = epoll_create1(0);

	if (argc != 7)
		dispatch_die("usage: jobs_jsl PORT FIELDS " DISPATCH_ARGS);
	dispatch_init(&run, argv + 3);
	if (run.window > WINDOW_MAX)
		dispatch_die("WINDOW is too large");
	make_request(argv[2]);
	for (size_t i = 0; i < run.window; i++)
		open_link(&links[i], poller, (uint16_t)strtoul(argv[1], NULL, 10));
	while (!run.over) {
		int n = epoll_wait(poller, ready, WINDOW_MAX, -1);

		for (int i = 0; i < n; i++)
			on_readable(ready[i].data.ptr);
	}
	dispatch_rest();
}
