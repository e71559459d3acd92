/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Threads for blocking tasks; see threads.h. The first thread starts at once, so that a
 * submission cannot fail. Others start when all are busy. An eventfd wakes the loop.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <event2/event.h>

#include "app/disk/threads.h"

#define THREADS_MAX 8 /* so that reads go on while several files sync */
#define STACK_BYTES (256u << 10)
#define FDS_AHEAD   4096

struct jsl_threads {
	pthread_mutex_t lock;  /* of the next five fields, and of all lanes */
	struct jsl_list turns; /* lanes with a task to start */
	size_t n_turns, n_idle;
	struct jsl_list ended;
	bool stopping;

	pthread_cond_t work;
	int wake_fd;
	struct event *wake;
	pthread_t threads[THREADS_MAX];
	size_t n_threads;
};

static void queue_turn(struct jsl_threads *t, struct jsl_lane *lane)
{
	jsl_list_push_back(&t->turns, &lane->turn);
	t->n_turns++;
}

/* Called with the lock, which it releases while the task runs. */
static void take_turn(struct jsl_threads *t)
{
	struct jsl_lane *lane =
		jsl_container_of(jsl_list_pop_front(&t->turns), struct jsl_lane, turn);
	struct jsl_task *task = jsl_container_of(lane->tasks.next, struct jsl_task, link);
	bool again;

	t->n_turns--;
	pthread_mutex_unlock(&t->lock);
	again = task->run(task);
	pthread_mutex_lock(&t->lock);
	if (!again) {
		if (jsl_list_empty(&t->ended))
			(void)eventfd_write(t->wake_fd, 1);
		jsl_list_remove(&task->link);
		jsl_list_push_back(&t->ended, &task->link);
	}
	if (!jsl_list_empty(&lane->tasks))
		queue_turn(t, lane);
}

static void *work(void *arg)
{
	struct jsl_threads *t = arg;

	pthread_mutex_lock(&t->lock);
	while (!t->stopping) {
		if (t->n_turns > 0) {
			take_turn(t);
			continue;
		}
		t->n_idle++;
		pthread_cond_wait(&t->work, &t->lock);
		t->n_idle--;
	}
	pthread_mutex_unlock(&t->lock);
	return NULL;
}

/* Signals are left to the thread of the loop. */
static int start_thread(struct jsl_threads *t)
{
	sigset_t all, before;
	pthread_attr_t attr;
	int err = pthread_attr_init(&attr);

	if (err != 0)
		return -err;
	(void)pthread_attr_setstacksize(&attr, STACK_BYTES);
	sigfillset(&all);
	(void)pthread_sigmask(SIG_SETMASK, &all, &before);
	err = pthread_create(&t->threads[t->n_threads], &attr, work, t);
	(void)pthread_sigmask(SIG_SETMASK, &before, NULL);
	pthread_attr_destroy(&attr);
	t->n_threads += err == 0;
	return -err;
}

/* Tasks that end meanwhile wait for the next pass, so that the loop does other work. */
static void on_wake(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_threads *t = arg;
	struct jsl_list ended, *it;
	eventfd_t count;

	(void)what;
	(void)eventfd_read(fd, &count);
	jsl_list_init(&ended);
	pthread_mutex_lock(&t->lock);
	while ((it = jsl_list_pop_front(&t->ended)) != NULL)
		jsl_list_push_back(&ended, it);
	pthread_mutex_unlock(&t->lock);
	while ((it = jsl_list_pop_front(&ended)) != NULL) {
		struct jsl_task *task = jsl_container_of(it, struct jsl_task, link);

		task->end(task);
	}
}

/* Once a process has threads, Linux blocks it for milliseconds whenever its table of
 * descriptors grows. So let the table grow before. */
static void grow_fd_table(int fd)
{
	int high = -1;

	for (int n = FDS_AHEAD; high < 0 && n > fd + 1; n /= 2)
		high = fcntl(fd, F_DUPFD_CLOEXEC, n - 1);
	if (high >= 0)
		(void)close(high);
}

static int start(struct jsl_threads *t, struct event_base *base)
{
	t->wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (t->wake_fd < 0)
		return -errno;
	t->wake = event_new(base, t->wake_fd, EV_READ | EV_PERSIST, on_wake, t);
	if (t->wake == NULL || event_add(t->wake, NULL) < 0)
		return -ENOMEM;
	grow_fd_table(t->wake_fd);
	return start_thread(t);
}

int jsl_threads_new(struct jsl_threads **ret_t, struct event_base *base)
{
	struct jsl_threads *t = malloc(sizeof(*t));
	int r;

	if (t == NULL)
		return -ENOMEM;
	*t = (struct jsl_threads){.lock = PTHREAD_MUTEX_INITIALIZER,
				  .work = PTHREAD_COND_INITIALIZER};
	jsl_list_init(&t->turns);
	jsl_list_init(&t->ended);
	r = start(t, base);
	if (r < 0) {
		jsl_threads_free(t);
		return r;
	}
	*ret_t = t;
	return 0;
}

void jsl_threads_free(struct jsl_threads *t)
{
	if (t == NULL)
		return;
	pthread_mutex_lock(&t->lock);
	t->stopping = true;
	pthread_mutex_unlock(&t->lock);
	pthread_cond_broadcast(&t->work);
	for (size_t i = 0; i < t->n_threads; i++)
		pthread_join(t->threads[i], NULL);
	if (t->wake != NULL)
		event_free(t->wake);
	if (t->wake_fd >= 0)
		(void)close(t->wake_fd);
	free(t);
}

void jsl_lane_init(struct jsl_lane *lane)
{
	jsl_list_init(&lane->turn);
	jsl_list_init(&lane->tasks);
}

void jsl_threads_submit(struct jsl_threads *t, struct jsl_lane *lane,
			struct jsl_task *task)
{
	bool first, all_busy;

	pthread_mutex_lock(&t->lock);
	first = jsl_list_empty(&lane->tasks);
	jsl_list_push_back(&lane->tasks, &task->link);
	if (first)
		queue_turn(t, lane);
	all_busy = t->n_turns > t->n_idle;
	pthread_mutex_unlock(&t->lock);
	if (!first)
		return;
	pthread_cond_signal(&t->work);
	if (all_busy && t->n_threads < THREADS_MAX)
		(void)start_thread(t);
}
