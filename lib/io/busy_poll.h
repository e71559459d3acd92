/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_IO_BUSY_POLL_H
#define JSL_IO_BUSY_POLL_H

/*
 * Busy polling: while messages follow each other closely, the loop does not sleep between
 * them. Waking an idle core takes longer than a short job, above all in a virtual
 * machine. Polling gives way to every other process that wants the core.
 */

#include <stdbool.h>
#include <stdint.h>

/* Polling begins after this many messages, each within STREAK_GAP_US of the last. */
#define JSL_IO_POLL_STREAK	  32
#define JSL_IO_POLL_STREAK_GAP_US 1000
/* It waits this long for the next message. */
#define JSL_IO_POLL_WAIT_US 200
/*
 * After polling for this long the loop sleeps once, so that EVLOOP_NONBLOCK returns and
 * events of a low priority run.
 */
#define JSL_IO_POLL_SPELL_US 5000
/*
 * A wait without a message adds its length times COST to a debt, which time pays off.
 * Above DEBT_MAX_US nothing is polled. So such waits take at most 1/COST of the time.
 * They include the time that other processes got, so a busy machine hardly polls.
 */
#define JSL_IO_POLL_COST	20
#define JSL_IO_POLL_DEBT_MAX_US 200000
/* One wait counts for at most this long, because the process may have been stopped. */
#define JSL_IO_POLL_LOSS_MAX_US 20000

/** Decides when to poll, without I/O. All zeros is a valid start. */
struct jsl_io_poll_rule {
	uint64_t heard_us; /* the last message */
	uint64_t spell_us; /* when polling began */
	uint64_t paid_us;  /* when the debt is paid */
	uint32_t streak;
	bool polling;
};

/** A message has come. Returns true if polling begins. */
bool jsl_io_poll_rule_heard(struct jsl_io_poll_rule *r, uint64_t now_us);

/** The loop has made a pass. Returns true if polling goes on. */
bool jsl_io_poll_rule_passed(struct jsl_io_poll_rule *r, uint64_t now_us);

struct event_base;
struct jsl_io_busy_poll;

/** Create a poller (given) for @base (borrowed). Returns 0; -ENOMEM. */
int jsl_io_busy_poll_new(struct jsl_io_busy_poll **ret_p, struct event_base *base);

/** NULL is fine. */
void jsl_io_busy_poll_free(struct jsl_io_busy_poll *p);

/** A message has come at @now_us. */
void jsl_io_busy_poll_heard(struct jsl_io_busy_poll *p, uint64_t now_us);

#endif
