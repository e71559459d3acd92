/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Busy polling; see busy_poll.h. A timer of 0 s keeps the loop awake: libevent then looks
 * at its sockets without waiting.
 */

#include <errno.h>
#include <sched.h>
#include <stdlib.h>

#include <event2/event.h>

#include "io/busy_poll.h"
#include "base/clock.h"

struct jsl_io_busy_poll {
	struct jsl_io_poll_rule rule;
	struct event *pass;
	bool heard; /* since the last pass */
};

bool jsl_io_poll_rule_heard(struct jsl_io_poll_rule *r, uint64_t now_us)
{
	if (now_us - r->heard_us > JSL_IO_POLL_STREAK_GAP_US)
		r->streak = 0;
	if (r->streak < JSL_IO_POLL_STREAK)
		r->streak++;
	r->heard_us = now_us;
	if (r->polling || r->streak < JSL_IO_POLL_STREAK ||
	    r->paid_us > now_us + JSL_IO_POLL_DEBT_MAX_US)
		return false;
	r->polling = true;
	r->spell_us = now_us;
	return true;
}

static void add_debt(struct jsl_io_poll_rule *r, uint64_t now_us, uint64_t lost_us)
{
	if (lost_us > JSL_IO_POLL_LOSS_MAX_US)
		lost_us = JSL_IO_POLL_LOSS_MAX_US;
	if (r->paid_us < now_us)
		r->paid_us = now_us;
	r->paid_us += lost_us * JSL_IO_POLL_COST;
}

bool jsl_io_poll_rule_passed(struct jsl_io_poll_rule *r, uint64_t now_us)
{
	uint64_t waited_us = now_us - r->heard_us;

	if (waited_us > JSL_IO_POLL_WAIT_US)
		add_debt(r, now_us, waited_us);
	if (waited_us > JSL_IO_POLL_WAIT_US ||
	    now_us - r->spell_us > JSL_IO_POLL_SPELL_US)
		r->polling = false;
	return r->polling;
}

static void stay_awake(struct jsl_io_busy_poll *p)
{
	static const struct timeval at_once;

	if (evtimer_add(p->pass, &at_once) < 0)
		p->rule.polling = false;
}

static void on_pass(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_io_busy_poll *p = arg;

	(void)fd;
	(void)what;
	if (!p->heard) /* otherwise an answer may still wait to be sent */
		(void)sched_yield();
	p->heard = false;
	if (jsl_io_poll_rule_passed(&p->rule, jsl_now_us()))
		stay_awake(p);
}

int jsl_io_busy_poll_new(struct jsl_io_busy_poll **ret_p, struct event_base *base)
{
	struct jsl_io_busy_poll *p = calloc(1, sizeof(*p));

	if (p == NULL)
		return -ENOMEM;
	p->pass = evtimer_new(base, on_pass, p);
	if (p->pass == NULL) {
		free(p);
		return -ENOMEM;
	}
	*ret_p = p;
	return 0;
}

void jsl_io_busy_poll_free(struct jsl_io_busy_poll *p)
{
	if (p == NULL)
		return;
	event_free(p->pass);
	free(p);
}

void jsl_io_busy_poll_heard(struct jsl_io_busy_poll *p, uint64_t now_us)
{
	p->heard = true;
	if (jsl_io_poll_rule_heard(&p->rule, now_us))
		stay_awake(p);
}
