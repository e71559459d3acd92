/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Keeps the note up to date (L31). It has a process of its own, so neither an entry nor
 * the record ever waits for it. It is written soon after a batch, which is enough if only
 * the node is killed, and synced more rarely. An old note is never wrong, so a failure
 * is only logged.
 */

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include <event2/event.h>

#include "base/clock.h"
#include "io/journal_disk_int.h"
#include "io/release.h"

enum { WRITE_US = 20000, SYNC_US = 500000, RETRY_US = 999999, CLOSE_MS = 5000 };

static void on_answer(void *arg, uint64_t number, int err);

static void wake(struct jsl_io_journal__noting *n, uint64_t after_us)
{
	(void)evtimer_add(n->timer, &(struct timeval){.tv_usec = (long)after_us});
}

static int send_note(struct jsl_io_journal *j, bool sync)
{
	struct jsl_io_journal__noting *n = &j->noting;
	struct jsl_writer_command c = {.op = JSL_WRITER_NOTE,
				       .flags = sync ? JSL_WRITER_SYNC : 0,
				       .len = JSL_JOURNAL_NOTE_LEN,
				       .name = NOTE};
	uint8_t data[JSL_JOURNAL_NOTE_LEN];
	int r = jsl_io_journal__start_writer(j, &n->channel, on_answer);

	jsl_journal_note_encode(&n->note, data);
	if (r == 0)
		r = jsl_io_writer_send(n->channel.writer, &c, data);
	if (r < 0)
		return r;
	n->channel.pending++;
	n->unsent = false;
	if (sync)
		n->sync_us = 0;
	return 0;
}

static void try_again(struct jsl_io_journal *j, int err)
{
	struct jsl_io_journal__noting *n = &j->noting;

	n->unsent = true;
	n->sync_us = jsl_now_us();
	wake(n, RETRY_US);
	if (!n->failing)
		j->opts.news(j->opts.arg, JSL_IO_JOURNAL_NO_NOTE, err);
	n->failing = true;
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_io_journal *j = arg;
	struct jsl_io_journal__noting *n = &j->noting;
	bool sync = jsl_now_us() >= n->sync_us;
	int r = n->unsent || sync ? send_note(j, sync) : 0;

	(void)fd;
	(void)what;
	if (r < 0)
		try_again(j, r);
	else if (n->channel.pending == 0)
		wake(n, WRITE_US);
}

/* The timer runs while a sync is still to come, and the writer has nothing to do. */
static void go_on(struct jsl_io_journal__noting *n)
{
	if (n->sync_us != 0 && n->channel.pending == 0 &&
	    !evtimer_pending(n->timer, NULL))
		wake(n, WRITE_US);
}

static void on_answer(void *arg, uint64_t number, int err)
{
	struct jsl_io_journal *j = arg;
	struct jsl_io_journal__noting *n = &j->noting;
	bool pending = n->channel.pending > 0;

	n->channel.pending = 0;
	n->channel.ended = (number & JSL_WRITER_ENDED) != 0;
	if (!pending)
		return;
	if (err < 0) {
		try_again(j, err);
		return;
	}
	n->failing = false;
	go_on(n);
}

int jsl_io_journal__note_init(struct jsl_io_journal *j)
{
	j->noting.timer = evtimer_new(j->opts.base, on_timer, j);
	return j->noting.timer != NULL ? 0 : -ENOMEM;
}

struct jsl_journal_note jsl_io_journal__note_of(const struct jsl_io_journal *j)
{
	struct jsl_journal_note note = {.file = j->file.number, .batch = j->batch};

	memcpy(note.salt, j->file.salt, sizeof(note.salt));
	return note;
}

void jsl_io_journal__note(struct jsl_io_journal *j, const struct jsl_journal_note *note)
{
	struct jsl_io_journal__noting *n = &j->noting;

	n->note = *note;
	n->unsent = true;
	if (n->sync_us == 0)
		n->sync_us = jsl_now_us() + SYNC_US;
	go_on(n);
}

/* Waits for the last sync, because the end of a container would kill the writer. */
void jsl_io_journal__note_deinit(struct jsl_io_journal *j)
{
	struct jsl_io_journal__noting *n = &j->noting;

	if (n->sync_us != 0 && j->pid == getpid())
		(void)send_note(j, true);
	if (n->channel.pending > 0)
		jsl_io_writer_wait(n->channel.writer, CLOSE_MS);
	jsl_io_writer_free(n->channel.writer);
	jsl_io_event_free(n->timer);
}
