/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The inotify instances of an application. The kernel limits them for each user, and all
 * sandboxes have the same user. So jsl-box creates each instance for the application, and
 * asks the runner whenever the application wants more of them at once than before.
 *
 * An epoll set forgets a file when its last descriptor is closed, in whichever process.
 * Such a set therefore counts the instances that the application still holds.
 */

#include "config.h"

#include "box.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/inotify.h>
#include <sys/syscall.h>

#include "base/cleanup.h"

enum {
	RETRY_US = 1000000
}; /* after a refusal, so that a loop cannot occupy the runner */

/* The setting belongs to the user namespace. A kernel without inotify lacks it. */
void box_limit_watches(void)
{
	jsl_autoclose int fd =
		open("/proc/sys/user/max_inotify_watches", O_WRONLY | O_CLOEXEC);

	if (fd < 0 ? errno != ENOENT : dprintf(fd, "%d", JSL_BOX_WATCHES_MAX) < 0)
		box_die("file watchers", errno);
}

void box_watchers_init(struct box_watchers *w)
{
	*w = (struct box_watchers){.open = epoll_create1(EPOLL_CLOEXEC)};
	if (w->open < 0)
		box_die("file watchers", errno);
}

static uint32_t count_open(const struct box_watchers *w)
{
	char path[40];

	snprintf(path, sizeof(path), "/proc/self/fdinfo/%d", w->open);
	return box_count_lines(path, "tfd:", JSL_BOX_WATCHERS_MAX);
}

static void refuse(const struct box_watchers *w, enum jsl_box_limit limit)
{
	box_report_limit(limit);
	box_filter_fail(&w->call, EMFILE);
}

static void create(const struct box_watchers *w)
{
	int flags = w->call.nr == SYS_inotify_init1 ? w->call.args[0] : 0;
	jsl_autoclose int fd = inotify_init1(flags);
	struct epoll_event none = {0};

	if (fd < 0 && errno == EMFILE)
		refuse(w, JSL_BOX_LIMIT_OWNER_WATCHERS);
	else if (fd < 0 || epoll_ctl(w->open, EPOLL_CTL_ADD, fd, &none) < 0)
		box_filter_fail(&w->call, errno);
	else
		box_filter_return_fd(&w->call, fd, flags & O_CLOEXEC);
}

static bool creates_watcher(int nr)
{
#ifdef SYS_inotify_init
	if (nr == SYS_inotify_init)
		return true;
#endif
	return nr == SYS_inotify_init1;
}

bool box_watchers_serve(struct box_watchers *w, const struct box_call *call,
			uint64_t now_us)
{
	if (!creates_watcher(call->nr))
		return false;
	w->call = *call;
	if (count_open(w) < w->granted) {
		create(w);
	} else if (w->granted == JSL_BOX_WATCHERS_MAX) {
		refuse(w, JSL_BOX_LIMIT_WATCHERS);
	} else if (now_us < w->next_request_us) {
		refuse(w, JSL_BOX_LIMIT_OWNER_WATCHERS);
	} else {
		w->is_asking = true;
		w->next_request_us = now_us + RETRY_US;
		box_send(&(struct jsl_box_message){.type = JSL_BOX_WANTS_WATCHER});
	}
	return true;
}

void box_watchers_resume(struct box_watchers *w, bool granted)
{
	w->is_asking = false;
	if (!granted) {
		refuse(w, JSL_BOX_LIMIT_OWNER_WATCHERS);
		return;
	}
	w->granted++;
	w->next_request_us = 0;
	create(w);
}
