/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * One JVM in its sandbox; see vm.h. To stop a JVM, the runner asks jsl-box, which reports
 * how the JVM ended. If that takes too long, the runner kills bwrap, and everything in
 * the sandbox dies with it.
 *
 * The runner talks to jsl-box through a control socket, and passes classes in a memory
 * file. It writes standard input to a pipe, and reads four pipes: frames, standard
 * output, standard error and the output of the set-up. The JVM has ended when the socket
 * and the first three pipes are closed.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <event2/buffer.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

#include <jsl/err.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/util.h"
#include "io/release.h"
#include "runner/files/bundle.h"
#include "runner/jvm/command.h"
#include "runner/jvm/launch.h"
#include "runner/jvm/vm_int.h"

enum { GRACE_MS = 2000 }; /* for jsl-box to end a JVM */
enum { LOG_KEEP = 4096, SETUP_TEXT_MAX = 4096, IOVECS = 16, READ_MAX = 1 << 16 };
enum { OUTPUT_READ_MAX = 1 << 14, PIPE_BYTES = 1 << 16, PIPE_PAGES = 16 };
enum { WIDE_PIPE_BYTES = 1 << 18 };

int jsl_runner__vm_send(struct jsl_runner__vm *vm, const struct jsl_box_message *m,
			const int *fds, size_t n_fds)
{
	if (vm->control < 0 ||
	    jsl_box_send(vm->control, m, fds, n_fds, MSG_DONTWAIT) >= 0)
		return 0;
	return errno == EPIPE || errno == ECONNRESET ? 0 : -errno;
}

void jsl_runner__vm_tell(struct jsl_runner__vm *vm, uint32_t type, uint32_t cpu_ms)
{
	struct jsl_box_message m = {
		.type = type,
		.cpu_ms = cpu_ms,
		.room.files = jsl_runner__profile_descriptors(&vm->profile)};

	(void)jsl_runner__vm_send(vm, &m, NULL, 0);
}

static void start_timer(struct jsl_runner__vm *vm, struct event *timer, uint32_t ms)
{
	struct timeval tv = jsl_runner__timeval(ms);

	/* libevent counts from the start of this pass, which would shorten a limit. */
	(void)event_base_update_cache_time(vm->host->base);
	(void)event_add(timer, &tv);
}

/** Enter STOPPING or ENDED, where the kill timer replaces the owner's deadline. */
static void wind_down(struct jsl_runner__vm *vm, enum jsl_runner__vm_state state)
{
	assert(state != JSL_VM_ALIVE && state >= vm->state);
	vm->state = state;
	event_del(&vm->owner.deadline);
	start_timer(vm, &vm->kill_timer, GRACE_MS);
}

void jsl_runner__vm_stop(struct jsl_runner__vm *vm, enum jsl_runner__stop why)
{
	if (vm->state != JSL_VM_ALIVE)
		return;
	assert(why != JSL_STOP_NONE);
	vm->exit.stop = why;
	jsl_runner__vm_tell(vm, JSL_BOX_KILL, 0);
	wind_down(vm, JSL_VM_STOPPING);
}

/* ---- the owner ---- */

static void on_deadline(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__vm *vm = arg;
	uint32_t more_ms = 0;

	(void)fd;
	(void)what;
	if (vm->owner.ops->on_deadline != NULL)
		more_ms = vm->owner.ops->on_deadline(vm->owner.arg);
	if (more_ms > 0)
		start_timer(vm, &vm->owner.deadline, more_ms);
	else
		jsl_runner__vm_stop(vm, vm->owner.deadline_reason);
}

void jsl_runner__vm_set_deadline(struct jsl_runner__vm *vm, uint32_t ms,
				 enum jsl_runner__stop why)
{
	event_del(&vm->owner.deadline);
	vm->owner.deadline_reason = why;
	if (vm->state == JSL_VM_ALIVE && ms != JSL_RUNNER__NO_DEADLINE)
		start_timer(vm, &vm->owner.deadline, ms);
}

static void release_owner(struct jsl_runner__vm *vm)
{
	if (vm->owner.ops == NULL)
		return;
	if (vm->owner.ops->on_release != NULL)
		vm->owner.ops->on_release(vm->owner.arg);
	event_del(&vm->owner.deadline);
	jsl_runner__vm_hold(vm, JSL_STDOUT, false);
	jsl_runner__vm_hold(vm, JSL_STDERR, false);
}

void jsl_runner__vm_set_owner(struct jsl_runner__vm *vm,
			      const struct jsl_runner__vm_ops *ops, void *arg)
{
	assert(ops != NULL || vm->state == JSL_VM_ENDED);
	release_owner(vm);
	vm->owner = (struct jsl_runner__vm_owner){
		.ops = ops, .arg = arg, .since_us = jsl_now_us()};
	evtimer_assign(&vm->owner.deadline, vm->host->base, on_deadline, vm);
}

static void apply_priority(struct jsl_runner__vm *vm)
{
	bool low = vm->priority != JSL_PRIORITY_NORMAL;

	if (vm->box_pid <= 0)
		return; /* it is set when jsl-box reports its pid */
	if (low)
		jsl_runner__child_to_background(vm->box_pid);
	else if (vm->host->can_background)
		jsl_runner__child_to_foreground(vm->box_pid);
	/* Between groups that have a weight, the nice value has no effect. */
	if (vm->priority != JSL_PRIORITY_WEIGHTED)
		jsl_runner__cgroup_set_weight(&vm->group, &vm->host->groups,
					      JSL_RUNNER__CGROUP_WEIGHT / (low ? 3 : 1));
}

void jsl_runner__vm_set_priority(struct jsl_runner__vm *vm,
				 enum jsl_runner__priority priority)
{
	if (vm->priority == priority)
		return;
	vm->priority = priority;
	apply_priority(vm);
}

/* ---- pipes and the control socket ---- */

/**
 * The kernel killed a process in the box, perhaps jsl-box itself, because the control
 * group reached its memory limit.
 */
static void note_overrun(struct jsl_runner__vm *vm)
{
	struct jsl_runner__vm_exit *f = &vm->exit;

	if (f->used.hit != JSL_BOX_HIT_NONE ||
	    !jsl_runner__cgroup_overran(&vm->group, &vm->host->groups))
		return;
	f->used.hit = JSL_BOX_HIT_MEMORY;
	if (!f->reported)
		f->wait_status = SIGKILL;
	f->reported = true;
}

/** If the JVM and its streams have ended, tell its owner. This happens once. */
static void check_end(struct jsl_runner__vm *vm)
{
	if (vm->state == JSL_VM_ENDED || vm->control >= 0 || vm->frames.fd >= 0 ||
	    vm->out.fd >= 0 || vm->err.fd >= 0)
		return; /* vm->setup is not waited for */
	vm->exit.wall_us = jsl_now_us() - vm->owner.since_us;
	vm->exit.total_mb = jsl_runner__total_mb(&vm->profile);
	note_overrun(vm);
	jsl_runner__outbound_deinit(&vm->outbound);
	/* bwrap ends after its child; then its CPU time and memory count as ours. */
	wind_down(vm, JSL_VM_ENDED);
	vm->owner.ops->on_exit(vm->owner.arg);
	jsl_runner__vm_set_owner(vm, NULL, NULL);
	if (!vm->exit.reported)
		jsl_runner__child_kill(&vm->child);
	jsl_runner__kick(vm->host);
}

static void close_stream(struct jsl_runner__stream *s)
{
	if (s->fd < 0)
		return;
	event_del(&s->ev);
	jsl_io_close(&s->fd);
}

static size_t frame_max(const struct jsl_runner__vm *vm)
{
	if (vm->owner.ops->frame_max != 0)
		return vm->owner.ops->frame_max;
	if (vm->profile.kind != JSL_VM_RUN)
		return JSL_RUNNER__CLASSES_MAX + (4u << 20);
	return ((size_t)vm->host->limits.output_kb << 10) + (1u << 20);
}

/** Handle complete frames. Returns false at a malformed one. */
static bool take_frames(struct jsl_runner__vm *vm)
{
	struct evbuffer *buf = vm->frames.buf;
	struct jsl_runner__frame f;
	int rc;

	while ((rc = jsl_runner__frame_peek(buf, frame_max(vm), &f.type, &f.len)) > 0) {
		const size_t size = JSL_RUNNER__FRAME_HEAD + f.len;
		uint8_t *head = evbuffer_pullup(buf, (ev_ssize_t)size);

		if (head == NULL)
			return true; /* no memory: try again with the next bytes */
		f.fields = head + JSL_RUNNER__FRAME_HEAD;
		if (!vm->owner.ops->on_frame(vm->owner.arg, &f))
			return false;
		evbuffer_drain(buf, size);
	}
	return rc == 0;
}

/** Handle whole frames in @data without a copy, and buffer the rest. */
static bool take_bytes(struct jsl_runner__vm *vm, uint8_t *data, size_t len)
{
	struct evbuffer *buf = vm->frames.buf;

	while (len > 0) {
		struct jsl_runner__frame f;
		size_t n;

		if (evbuffer_get_length(buf) == 0 &&
		    jsl_runner__frame_parse(data, len, frame_max(vm), &f.type, &f.len) >
			    0) {
			n = JSL_RUNNER__FRAME_HEAD + f.len;
			f.fields = data + JSL_RUNNER__FRAME_HEAD;
			if (!vm->owner.ops->on_frame(vm->owner.arg, &f))
				return false;
		} else {
			n = jsl_min(len, jsl_runner__frame_missing(buf));
			if (evbuffer_add(buf, data, n) < 0 || !take_frames(vm))
				return false;
		}
		data += n;
		len -= n;
	}
	return true;
}

/**
 * Read from the pipe of frames once. After a malformed frame the rest is ignored. Returns
 * true if the pipe may have more.
 */
static bool read_frames(struct jsl_runner__vm *vm)
{
	struct jsl_runner__stream *s = &vm->frames;
	uint8_t narrow[READ_MAX], *data = vm->wide != NULL ? vm->wide : narrow;
	const ssize_t size = vm->wide != NULL ? WIDE_PIPE_BYTES : READ_MAX;
	ssize_t n = read(s->fd, data, (size_t)size);

	if (n == 0 || (n < 0 && errno != EAGAIN && errno != EINTR))
		close_stream(s);
	if (n <= 0 || vm->frames_bad)
		return false;
	if (take_bytes(vm, data, (size_t)n))
		return n == size;
	vm->frames_bad = true;
	evbuffer_drain(s->buf, evbuffer_get_length(s->buf));
	if (vm->owner.ops->on_malformed != NULL)
		vm->owner.ops->on_malformed(vm->owner.arg);
	return false;
}

static void on_frames(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__stream *s = arg;

	(void)fd;
	(void)what;
	(void)read_frames(s->vm);
	check_end(s->vm);
}

bool jsl_runner__vm_catch_up(struct jsl_runner__vm *vm)
{
	bool more = vm->frames.fd >= 0 && !vm->is_quarantined;

	for (int i = 0; more && i < PIPE_PAGES; i++) /* a page has 64 KB at most */
		more = read_frames(vm);
	check_end(vm);
	return vm->state == JSL_VM_ALIVE;
}

/** Remove the last @excess bytes of @buf. */
static void cut_tail(struct evbuffer *buf, size_t excess)
{
	size_t keep = evbuffer_get_length(buf) - excess;
	struct evbuffer *head = evbuffer_new();

	if (head != NULL)
		(void)evbuffer_remove_buffer(buf, head, keep);
	(void)evbuffer_drain(buf, evbuffer_get_length(buf));
	if (head == NULL)
		return;
	(void)evbuffer_add_buffer(buf, head);
	evbuffer_free(head);
}

/** Keep the start of the output for the log. Returns 0, or -1 without memory. */
static int keep_output(struct jsl_runner__stream *s, struct jsl_bytes bytes)
{
	size_t total =
		evbuffer_get_length(s->vm->out.buf) + evbuffer_get_length(s->vm->err.buf);
	size_t len = jsl_min(bytes.len, LOG_KEEP - jsl_min(total, (size_t)LOG_KEEP));

	return len > 0 ? evbuffer_add(s->buf, bytes.data, len) : 0;
}

bool jsl_runner__vm_first_line(struct jsl_runner__stream *s, char *line, size_t size)
{
	size_t n;

	if (s->fd >= 0)
		while (evbuffer_read(s->buf, s->fd, SETUP_TEXT_MAX) > 0)
			;
	n = (size_t)evbuffer_copyout(s->buf, line, size - 1);
	line[n] = '\0';
	line[strcspn(line, "\n")] = '\0';
	return line[0] != '\0';
}

/** Returns 0, or a negative number without memory. */
static int take_output(struct jsl_runner__stream *s, struct jsl_bytes bytes)
{
	const struct jsl_runner__vm_owner *owner = &s->vm->owner;
	enum jsl_stdio stream = s == &s->vm->out ? JSL_STDOUT : JSL_STDERR;

	if (owner->ops->on_output == NULL)
		return keep_output(s, bytes);
	return owner->ops->on_output(owner->arg, stream, bytes);
}

static void end_output(struct jsl_runner__stream *s)
{
	if (s->fd >= 0)
		(void)take_output(s, (struct jsl_bytes){"", 0});
	close_stream(s);
}

/** Returns true if the stream has more. */
static bool after_read(struct jsl_runner__stream *s, const char *data, ssize_t n)
{
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return false;
	if (n <= 0 || take_output(s, (struct jsl_bytes){data, (size_t)n}) < 0)
		end_output(s);
	return s->fd >= 0 && n == OUTPUT_READ_MAX;
}

void jsl_runner__vm_hold(struct jsl_runner__vm *vm, enum jsl_stdio stream, bool held)
{
	struct jsl_runner__stream *s = stream == JSL_STDOUT ? &vm->out : &vm->err;

	held = held && vm->control >= 0;
	if (held == vm->owner.holds[stream] || s->fd < 0)
		return;
	vm->owner.holds[stream] = held;
	(void)(held ? event_del(&s->ev) : event_add(&s->ev, NULL));
}

void jsl_runner__vm_quarantine(struct jsl_runner__vm *vm, bool on)
{
	struct jsl_runner__stream *streams[] = {&vm->frames, &vm->out, &vm->err};

	if (vm->control < 0) /* it has ended, and nothing would close the streams */
		return;
	vm->is_quarantined = on;
	for (size_t i = 0; i < JSL_COUNT(streams); i++)
		if (streams[i]->fd >= 0)
			(void)(on ? event_del(&streams[i]->ev)
				  : event_add(&streams[i]->ev, NULL));
}

/** Read all that the pipe of stdout holds now, unless it is held. */
static void read_stdout(struct jsl_runner__stream *s)
{
	char data[OUTPUT_READ_MAX];
	bool more = s->fd >= 0;

	for (int i = 0;
	     more && !s->vm->owner.holds[JSL_STDOUT] && i < PIPE_BYTES / OUTPUT_READ_MAX;
	     i++)
		more = after_read(s, data, read(s->fd, data, sizeof(data)));
}

/** Bytes of stderr follow all bytes that the program wrote to stdout before them. */
static void read_stderr(struct jsl_runner__stream *s)
{
	char data[OUTPUT_READ_MAX];
	ssize_t n = read(s->fd, data, sizeof(data));

	if (n > 0)
		read_stdout(&s->vm->out);
	(void)after_read(s, data, n);
}

static void on_output(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__stream *s = arg;

	(void)fd;
	(void)what;
	if (s == &s->vm->out)
		read_stdout(s);
	else
		read_stderr(s);
	check_end(s->vm);
}

static void on_setup(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__stream *s = arg;
	struct jsl_runner__vm *vm = s->vm;
	int n = evbuffer_read(s->buf, fd, READ_MAX);

	(void)what;
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n <= 0)
		close_stream(s);
	else if (evbuffer_get_length(s->buf) > SETUP_TEXT_MAX)
		cut_tail(s->buf, evbuffer_get_length(s->buf) - SETUP_TEXT_MAX);
	check_end(vm);
}

void jsl_runner__vm_close_input(struct jsl_runner__vm *vm)
{
	if (vm->stdin_fd < 0)
		return;
	event_del(&vm->stdin_ev);
	jsl_io_close(&vm->stdin_fd);
	jsl_io_close(&vm->stdin_reader);
}

void jsl_runner__vm_write(struct jsl_runner__vm *vm)
{
	struct evbuffer_iovec pieces[IOVECS];
	ssize_t n = 0;

	if (vm->stdin_fd < 0 || vm->state == JSL_VM_ENDED)
		return;
	while (evbuffer_get_length(vm->to_vm) > 0) {
		int count = evbuffer_peek(vm->to_vm, -1, NULL, pieces, IOVECS);

		n = writev(vm->stdin_fd, pieces, count < IOVECS ? count : IOVECS);
		if (n < 0)
			break;
		evbuffer_drain(vm->to_vm, (size_t)n);
	}
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		(void)event_add(&vm->stdin_ev, NULL);
	else if (n < 0)
		jsl_runner__vm_close_input(vm);
	else if (vm->owner.ops->on_drained != NULL)
		vm->owner.ops->on_drained(vm->owner.arg);
}

void jsl_runner__vm_widen(struct jsl_runner__vm *vm, bool is_wide)
{
	const int bytes = is_wide ? WIDE_PIPE_BYTES : PIPE_BYTES;

	if (is_wide == (vm->wide != NULL))
		return;
	free(vm->wide);
	vm->wide = is_wide ? malloc(WIDE_PIPE_BYTES) : NULL;
	(void)fcntl(vm->stdin_fd, F_SETPIPE_SZ, bytes);
	(void)fcntl(vm->frames.fd, F_SETPIPE_SZ, bytes);
}

size_t jsl_runner__vm_unread(const struct jsl_runner__vm *vm)
{
	int in_pipe = 0;

	if (vm->stdin_reader < 0 || ioctl(vm->stdin_reader, FIONREAD, &in_pipe) < 0)
		return 0;
	return evbuffer_get_length(vm->to_vm) + (size_t)in_pipe;
}

static void close_control(struct jsl_runner__vm *vm)
{
	if (vm->control < 0)
		return;
	event_del(&vm->control_ev);
	jsl_io_close(&vm->control);
	jsl_runner__vm_hold(vm, JSL_STDOUT, false);
	jsl_runner__vm_hold(vm, JSL_STDERR, false);
}

/** The ancillary data of a message of jsl-box. */
struct enclosure {
	pid_t pid; /* of the sender, as the kernel reports it */
	int fds[JSL_BOX_FDS_MAX];
	size_t n_fds;
};

static void read_enclosure(const struct cmsghdr *c, struct enclosure *e)
{
	struct ucred cred;

	if (c->cmsg_type == SCM_CREDENTIALS) {
		memcpy(&cred, CMSG_DATA(c), sizeof(cred));
		e->pid = cred.pid;
	} else if (c->cmsg_type == SCM_RIGHTS) {
		e->n_fds = jsl_min((c->cmsg_len - CMSG_LEN(0)) / sizeof(int),
				   JSL_COUNT(e->fds));
		memcpy(e->fds, CMSG_DATA(c), e->n_fds * sizeof(int));
	}
}

/** The caller closes the descriptors in @ret_e. */
static ssize_t receive(int fd, struct jsl_box_message *m, struct enclosure *ret_e)
{
	union {
		struct cmsghdr align;
		char buf[CMSG_SPACE(sizeof(struct ucred)) +
			 CMSG_SPACE(sizeof(ret_e->fds))];
	} control;
	struct iovec iov = {m, sizeof(*m)};
	struct msghdr msg = {.msg_iov = &iov,
			     .msg_iovlen = 1,
			     .msg_control = control.buf,
			     .msg_controllen = sizeof(control.buf)};
	ssize_t n = recvmsg(fd, &msg, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);

	*ret_e = (struct enclosure){0};
	for (struct cmsghdr *c = n > 0 ? CMSG_FIRSTHDR(&msg) : NULL; c != NULL;
	     c = CMSG_NXTHDR(&msg, c))
		read_enclosure(c, ret_e);
	return n;
}

static void setup_failed(struct jsl_runner__vm *vm, const char *layer, const char *why)
{
	if (vm->exit.failed_layer[0] == '\0') {
		snprintf(vm->exit.failed_layer, sizeof(vm->exit.failed_layer), "%s",
			 layer);
		vm->exit.failed_why = why;
	}
	if (vm->owner.ops->on_setup_failed != NULL)
		vm->owner.ops->on_setup_failed(vm->owner.arg, layer, why);
}

static void on_listening(struct jsl_runner__vm *vm, struct enclosure *e)
{
	int err = jsl_runner__outbound_open(vm, e->fds, e->n_fds);

	if (err == 0)
		return;
	setup_failed(vm, "destinations", jsl_strerror(err));
	jsl_runner__vm_stop(vm, JSL_STOP_START);
}

/**
 * A call that is denied to a compiler, or before a job came, was made by the JDK itself.
 * The table of allowed calls does not know this JDK.
 */
static void on_denied(struct jsl_runner__vm *vm, const struct jsl_box_message *m)
{
	struct jsl_runner__vm_exit *f = &vm->exit;

	if (m->in_job == 0 || vm->profile.kind != JSL_VM_RUN) {
		jsl_log_write(&vm->host->log, JSL_LOG_VERBOSE, "runner",
			      "denied a system call of the JDK: %s", m->name);
		return;
	}
	if (m->is_new_call && f->n_denied < JSL_BOX_DENIED_MAX)
		memcpy(f->denied[f->n_denied++], m->name, sizeof(m->name));
	if (vm->owner.ops->on_denied != NULL)
		vm->owner.ops->on_denied(vm->owner.arg, m);
}

static void on_reached(struct jsl_runner__vm *vm, const struct jsl_box_message *m)
{
	if (vm->owner.ops->on_limit != NULL && m->limit < JSL_BOX_LIMITS)
		vm->owner.ops->on_limit(vm->owner.arg, (enum jsl_box_limit)m->limit);
}

/** All JVMs of an account share a budget. A JVM keeps its part until it ends. */
static void on_wants_watcher(struct jsl_runner__vm *vm)
{
	struct jsl_box_message m = {.type = JSL_BOX_WATCHER};
	uint32_t used = 0;

	jsl_list_foreach (it, &vm->set->all) {
		const struct jsl_runner__vm *other =
			jsl_container_of(it, struct jsl_runner__vm, link);

		if (other->account == vm->account && other->state != JSL_VM_ENDED)
			used += other->watchers;
	}
	if (used < vm->host->applications.owner_watchers)
		vm->watchers++;
	else
		m.err = EMFILE;
	(void)jsl_runner__vm_send(vm, &m, NULL, 0);
}

/** Give the owner what the JVM printed before, such as a warning about an option. */
static void replay_output(struct jsl_runner__stream *s)
{
	char data[LOG_KEEP];
	int n = evbuffer_remove(s->buf, data, sizeof(data));

	if (n > 0)
		(void)take_output(s, (struct jsl_bytes){data, (size_t)n});
}

static void on_written(struct jsl_runner__vm *vm, const struct jsl_box_message *m)
{
	if (vm->profile.has_options) {
		replay_output(&vm->out);
		replay_output(&vm->err);
	}
	vm->exit.classes_errno = m->err;
	if (m->err != 0)
		jsl_runner__vm_stop(vm, JSL_STOP_CLASSES);
	else if (vm->state == JSL_VM_ALIVE)
		jsl_runner__vm_write(vm);
}

static void on_exited(struct jsl_runner__vm *vm, const struct jsl_box_message *m,
		      struct enclosure *e)
{
	struct jsl_runner__vm_exit *f = &vm->exit;

	f->reported = true;
	f->wait_status = m->wait_status;
	f->used = m->used;
	memcpy(f->denied_last, m->name, sizeof(m->name));
	if (vm->owner.ops->on_files != NULL)
		vm->owner.ops->on_files(vm->owner.arg, m, e->fds, e->n_fds);
}

static void on_response(struct jsl_runner__vm *vm, const struct jsl_box_message *m,
			struct enclosure *e)
{
	const struct jsl_runner__vm_ops *ops = vm->owner.ops;

	if (m->type == JSL_BOX_PAUSED && ops->on_paused != NULL)
		ops->on_paused(vm->owner.arg, m->serial);
	else if (ops->on_sleep != NULL)
		ops->on_sleep(vm->owner.arg, m, e->fds, e->n_fds);
}

static void vm_abandon(struct jsl_runner__vm *vm)
{
	vm->frames_bad |= vm->frames.fd >= 0;
	close_control(vm);
	close_stream(&vm->frames);
	end_output(&vm->out);
	end_output(&vm->err);
	check_end(vm);
}

static void on_control(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__vm *vm = arg;
	struct jsl_box_message m;
	struct enclosure e;
	ssize_t n = receive(fd, &m, &e);

	m.name[sizeof(m.name) - 1] = '\0';
	m.command[sizeof(m.command) - 1] = '\0';
	(void)what;
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n != (ssize_t)sizeof(m)) {
		close_control(vm);
	} else if (m.type == JSL_BOX_LISTENING) {
		on_listening(vm, &e);
	} else if (m.type == JSL_BOX_STARTED) {
		vm->box_pid = e.pid;
		apply_priority(vm);
	} else if (m.type == JSL_BOX_FAILED) {
		setup_failed(vm, m.name, strerrordesc_np(m.err));
	} else if (m.type == JSL_BOX_WRITTEN) {
		on_written(vm, &m);
	} else if (m.type == JSL_BOX_EXITED) {
		on_exited(vm, &m, &e);
		close_control(vm); /* the box is empty: nothing more will come */
	} else if (m.type == JSL_BOX_DENIED) {
		on_denied(vm, &m);
	} else if (m.type == JSL_BOX_REACHED) {
		on_reached(vm, &m);
	} else if (m.type == JSL_BOX_WANTS_WATCHER) {
		on_wants_watcher(vm);
	} else {
		on_response(vm, &m, &e);
	}
	for (size_t i = 0; i < e.n_fds; i++)
		jsl_io_close(&e.fds[i]);
	if (vm->control < 0 && vm->is_quarantined)
		vm_abandon(vm);
	check_end(vm);
}

/** bwrap has ended, and the box with it. Wait only briefly for the rest of the output. */
static void on_child(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__vm *vm = arg;

	(void)fd;
	(void)what;
	event_del(&vm->ended_ev);
	(void)jsl_runner__child_reap(&vm->child, 0);
	if (vm->state != JSL_VM_ENDED)
		wind_down(vm, JSL_VM_STOPPING);
	jsl_runner__kick(vm->host);
}

static void on_keeper(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__vm *vm = arg;

	(void)fd;
	(void)what;
	(void)jsl_runner__child_reap(&vm->keeper, 0);
	jsl_runner__kick(vm->host);
}

static void on_stdin(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	jsl_runner__vm_write(arg);
}

static void vm_io_deinit(struct jsl_runner__vm *vm)
{
	struct jsl_runner__stream *streams[] = {&vm->frames, &vm->out, &vm->err,
						&vm->setup};

	close_control(vm);
	jsl_runner__vm_close_input(vm);
	jsl_io_close(&vm->classes_fd);
	jsl_runner__outbound_deinit(&vm->outbound);
	for (size_t i = 0; i < JSL_COUNT(streams); i++) {
		close_stream(streams[i]);
		if (streams[i]->buf != NULL)
			evbuffer_free(streams[i]->buf);
	}
	free(vm->wide);
	if (vm->to_vm != NULL)
		evbuffer_free(vm->to_vm);
	if (vm->child.pidfd >= 0)
		event_del(&vm->ended_ev);
	if (vm->keeper.pidfd >= 0)
		event_del(&vm->keeper_ev);
}

static void watch_stream(struct jsl_runner__stream *s, struct event_base *base,
			 event_callback_fn fn)
{
	if (s->fd < 0)
		return;
	event_assign(&s->ev, base, s->fd, EV_READ | EV_PERSIST, fn, s);
	(void)event_add(&s->ev, NULL);
}

static void vm_watch(struct jsl_runner__vm *vm)
{
	struct event_base *base = vm->host->base;

	watch_stream(&vm->frames, base, on_frames);
	watch_stream(&vm->out, base, on_output);
	watch_stream(&vm->err, base, on_output);
	watch_stream(&vm->setup, base, on_setup);
	if (vm->control >= 0) {
		event_assign(&vm->control_ev, base, vm->control, EV_READ | EV_PERSIST,
			     on_control, vm);
		(void)event_add(&vm->control_ev, NULL);
	}
	if (vm->stdin_fd >= 0)
		event_assign(&vm->stdin_ev, base, vm->stdin_fd, EV_WRITE, on_stdin, vm);
	if (vm->child.pidfd >= 0) {
		event_assign(&vm->ended_ev, base, vm->child.pidfd, EV_READ, on_child, vm);
		(void)event_add(&vm->ended_ev, NULL);
	}
	if (vm->keeper.pidfd >= 0) {
		event_assign(&vm->keeper_ev, base, vm->keeper.pidfd, EV_READ, on_keeper,
			     vm);
		(void)event_add(&vm->keeper_ev, NULL);
	}
}

/* ---- its life ---- */

/** jsl-box did not end the JVM in time, or bwrap or the pipes have outlived it. */
static void on_kill_timer(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__vm *vm = arg;

	(void)fd;
	(void)what;
	if (vm->state == JSL_VM_STOPPING && vm->child.pidfd < 0)
		vm_abandon(vm);
	jsl_runner__child_kill(&vm->child);
}

/** True if only jsl-box itself can remove the directories of @vm. */
static bool has_own_dir(const struct jsl_runner__vm *vm)
{
	return vm->host->isolation == JSL_ISOLATION_NONE && vm->control >= 0 &&
	       jsl_runner__profile_has_classes(&vm->profile);
}

static void vm_kill(struct jsl_runner__vm *vm)
{
	if (has_own_dir(vm))
		jsl_runner__vm_tell(vm, JSL_BOX_KILL, 0);
	else
		jsl_runner__child_kill(&vm->child);
}

static void vm_free(struct jsl_runner__vm *vm)
{
	jsl_list_remove(&vm->link);
	release_owner(vm);
	event_del(&vm->kill_timer);
	vm_kill(vm);
	vm_io_deinit(vm);
	if (!jsl_runner__child_reap(&vm->child, GRACE_MS))
		jsl_runner__child_kill(&vm->child);
	(void)jsl_runner__child_reap(&vm->child, JSL_RUNNER__REAP_MS);
	if (!jsl_runner__child_reap(&vm->keeper, JSL_RUNNER__REAP_MS))
		jsl_io_close(&vm->keeper.pidfd); /* it must keep the lock */
	jsl_runner__cgroup_deinit(&vm->group, &vm->host->groups);
	jsl_runner__cgroup_deinit(&vm->cpu_group, &vm->host->cpu_groups);
	if (vm->profile.bundle != NULL)
		vm->profile.bundle->n_vms--;
	free(vm);
}

int jsl_runner__vm_new(struct jsl_runner__vm **ret_vm, struct jsl_runner__vms *vms,
		       const struct jsl_runner__profile *profile,
		       enum jsl_runner__priority priority,
		       const struct jsl_runner__vm_ops *ops, void *arg)
{
	struct jsl_runner__vm *vm = calloc(1, sizeof(*vm));
	int err;

	if (vm == NULL)
		return -ENOMEM;
	vm->host = vms->host;
	vm->set = vms;
	vm->profile = *profile;
	if (profile->application)
		vm->account = profile->launch->owner;
	if (profile->bundle != NULL)
		profile->bundle->n_vms++;
	vm->priority = priority;
	vm->child.pidfd = vm->control = vm->stdin_fd = vm->stdin_reader = -1;
	vm->keeper.pidfd = vm->classes_fd = -1;
	vm->frames.fd = vm->out.fd = vm->err.fd = vm->setup.fd = -1;
	jsl_list_init(&vm->link);
	evtimer_assign(&vm->kill_timer, vm->host->base, on_kill_timer, vm);
	err = jsl_runner__vm_spawn(vm);
	vm_watch(vm); /* also after an error: the clean-up removes these events */
	vm->profile.archive = NULL; /* these are borrowed for the start */
	vm->profile.app_archive = NULL;
	vm->profile.files = NULL;
	vm->profile.sockets = NULL;
	vm->profile.launch = NULL;
	vm->profile.volume = NULL;
	if (err != 0) {
		vm_free(vm);
		return err;
	}
	jsl_runner__vm_set_owner(vm, ops, arg);
	jsl_list_push_back(&vms->all, &vm->link);
	*ret_vm = vm;
	return 0;
}

int jsl_runner__vm_give_classes(struct jsl_runner__vm *vm, struct evbuffer *classes)
{
	size_t len = evbuffer_get_length(classes);
	const void *fields = evbuffer_pullup(classes, -1);
	ssize_t n;

	if (fields == NULL && len > 0)
		return -ENOMEM;
	n = pwrite(vm->classes_fd, fields, len, 0);
	if (n < 0)
		return -errno;
	if ((size_t)n < len)
		return -ENOMEM;
	jsl_io_close(&vm->classes_fd);
	return 0;
}

void jsl_runner__vm_go(struct jsl_runner__vm *vm, uint32_t wall_ms, uint32_t cpu_ms)
{
	vm->owner.since_us = jsl_now_us();
	jsl_runner__vm_set_deadline(vm, wall_ms, JSL_STOP_WALL);
	jsl_runner__vm_tell(vm, JSL_BOX_GO, cpu_ms);
}

/* ---- all JVMs ---- */

void jsl_runner__vms_init(struct jsl_runner__vms *vms, struct jsl_runner__host *host)
{
	vms->host = host;
	jsl_list_init(&vms->all);
}

void jsl_runner__vms_reap(struct jsl_runner__vms *vms)
{
	jsl_list_foreach_safe (it, &vms->all) {
		struct jsl_runner__vm *vm =
			jsl_container_of(it, struct jsl_runner__vm, link);

		if (vm->state == JSL_VM_ENDED && vm->child.pidfd < 0 &&
		    vm->keeper.pidfd < 0)
			vm_free(vm);
	}
}

bool jsl_runner__vms_have_volume(const struct jsl_runner__vms *vms, uint64_t id)
{
	jsl_list_foreach (it, &vms->all) {
		const struct jsl_runner__vm *vm =
			jsl_container_of(it, struct jsl_runner__vm, link);

		if (vm->profile.volume_id == id)
			return true;
	}
	return false;
}

void jsl_runner__vms_deinit(struct jsl_runner__vms *vms)
{
	/* Kill all of them before waiting for the first. */
	jsl_list_foreach (it, &vms->all)
		vm_kill(jsl_container_of(it, struct jsl_runner__vm, link));
	jsl_list_foreach_safe (it, &vms->all)
		vm_free(jsl_container_of(it, struct jsl_runner__vm, link));
}
