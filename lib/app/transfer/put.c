/* SPDX-License-Identifier: BSD-2-Clause */
/* The uploads of a worker; see put.h. */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include <event2/event.h>

#include "app/transfer/put.h"
#include "app/transfer/send.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/util.h"

#define READ_BYTES (64u << 10)

struct put {
	struct jsl_list node; /* in the open ones, until it has ended */
	struct jsl_puts *of;
	struct jsl_runner_collected file;
	jsl_runner_put_fn done;
	void *tag;
	struct event *timer;   /* begins the next try */
	struct jsl_send *send; /* NULL: between tries, and after the end */
	uint64_t offset;
	unsigned tries;
};

static void stop(struct put *p)
{
	jsl_send_free(jsl_steal(&p->send));
	event_del(p->timer);
	jsl_list_remove(&p->node);
}

/* The arguments may point into the send. */
static void end(struct put *p, const uint8_t *sha256, const char *why)
{
	p->done(p->tag, sha256, why);
	stop(p);
}

static void on_ready(void *arg)
{
	struct put *p = arg;
	char data[READ_BYTES];

	while (p->offset < p->file.size) {
		ssize_t n = pread(p->file.fd, data,
				  jsl_min(sizeof(data), p->file.size - p->offset),
				  (off_t)p->offset);

		if (n <= 0) {
			end(p, NULL, "the worker cannot read the file");
			return;
		}
		p->offset += (uint64_t)n;
		if (!jsl_send_write(p->send, (struct jsl_bytes){data, (size_t)n}))
			return;
	}
	jsl_send_finish(p->send);
}

static void on_end(void *arg, const struct jsl_send_end *e)
{
	struct put *p = arg;
	uint64_t us = p->of->pause_us << (p->tries - 1);
	struct timeval pause = jsl_timeval(us);

	if (e->kind == JSL_TRANSFER_FAILED && p->tries < JSL_PUTS_TRIES_MAX &&
	    event_add(p->timer, &pause) == 0)
		jsl_send_free(jsl_steal(&p->send));
	else
		end(p, e->kind == JSL_TRANSFER_OK ? e->sha256 : NULL, e->why);
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct put *p = arg;

	(void)fd;
	(void)what;
	p->tries++;
	p->offset = 0;
	p->send = jsl_send_new(&(struct jsl_send_opts){
		.net = p->of->net,
		.n_sends = &p->of->n_sends,
		.owner = p->file.owner,
		.size = p->file.size,
		.on_ready = on_ready,
		.on_end = on_end,
		.arg = p,
	});
	if (p->send == NULL)
		end(p, NULL, "the worker is out of memory");
}

int jsl_puts_begin(void *arg, const struct jsl_runner_collected *file,
		   jsl_runner_put_fn done, void *tag, void **ret_handle)
{
	struct jsl_puts *all = arg;
	jsl_autofree struct put *p = NULL;

	if (all->net == NULL)
		return -ESHUTDOWN;
	p = malloc(sizeof(*p));
	if (p == NULL)
		return -ENOMEM;
	*p = (struct put){.of = all, .file = *file, .done = done, .tag = tag};
	p->timer = evtimer_new(all->net->base, on_timer, p);
	if (p->timer == NULL)
		return -ENOMEM;
	event_active(p->timer, EV_TIMEOUT, 0);
	jsl_list_push_back(&all->open, &p->node);
	*ret_handle = jsl_steal(&p);
	return 0;
}

void jsl_puts_release(void *arg, void *handle)
{
	struct put *p = handle;

	(void)arg;
	stop(p);
	event_free(p->timer);
	free(p);
}

void jsl_puts_init(struct jsl_puts *p, const struct jsl_net *net, uint64_t pause_us)
{
	*p = (struct jsl_puts){.net = net, .pause_us = pause_us};
	jsl_list_init(&p->open);
}

void jsl_puts_deinit(struct jsl_puts *p)
{
	if (p->net == NULL)
		return;
	jsl_list_foreach_safe (it, &p->open)
		stop(jsl_container_of(it, struct put, node));
	p->net = NULL;
}
