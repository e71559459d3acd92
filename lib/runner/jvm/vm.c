/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * One JVM in its box: STARTING -> READY -> BUSY -> … -> STOPPING -> ENDED. To end it, the
 * runner asks jsl-box, which reports how the JVM ended. If that takes too long, the
 * runner kills bwrap, and everything in the box dies with it.
 *
 * The runner talks to jsl-box through a control socket, and gives it the classes of a job
 * in a file in memory. It writes standard input to a pipe, and reads from pipes: frames,
 * standard output, standard error and the output of the set-up. It reads all of them to
 * their end. After that and the report of jsl-box, nothing of the box is left.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <event2/buffer.h>
#include <signal.h>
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
#include "runner/box/box_proto.h"
#include "runner/instance/call_frame.h"
#include "runner/runner_int.h"

enum { LOG_KEEP = 4096, IOVECS = 16, READ_MAX = 1 << 16 };
enum { OUTPUT_READ_MAX = 1 << 14, PIPE_BYTES = 1 << 16, PIPE_PAGES = 16 };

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

/**
 * Enter @state, or enter it again, for at most @ms; see on_timer(). Nothing else changes
 * the state or sets the timer, so the timeout of one state cannot expire in another.
 */
static void enter(struct jsl_runner__vm *vm, enum jsl_runner__vm_state state, uint32_t ms)
{
	struct timeval tv = jsl_runner__timeval(ms);

	vm->state = state;
	event_del(&vm->timer);
	if (ms == JSL_RUNNER__NO_TIMEOUT)
		return;
	/* libevent counts from the start of this pass, which would shorten a limit. */
	(void)event_base_update_cache_time(vm->r->base);
	(void)event_add(&vm->timer, &tv);
}

void jsl_runner__vm_stop(struct jsl_runner__vm *vm, enum jsl_runner__stop why)
{
	if (vm->state == JSL_VM_STOPPING || vm->state == JSL_VM_ENDED)
		return;
	assert(why != JSL_STOP_NONE);
	vm->facts.stop = why;
	jsl_runner__vm_tell(vm, JSL_BOX_KILL, 0);
	enter(vm, JSL_VM_STOPPING, JSL_RUNNER__GRACE_MS);
}

void jsl_runner__vm_dismiss(struct jsl_runner__vm *vm)
{
	if (vm->state == JSL_VM_READY || (vm->state == JSL_VM_STARTING && vm->rehearsed))
		jsl_runner__vm_stop(vm, JSL_STOP_DISMISSED);
}

void jsl_runner__vm_set_priority(struct jsl_runner__vm *vm)
{
	bool serves = vm->service.gauges != NULL;

	if (vm->box_pid <= 0)
		return; /* it is set when jsl-box reports its pid */
	if (vm->background || serves)
		jsl_runner__child_to_background(vm->box_pid);
	else if (vm->r->can_background)
		jsl_runner__child_to_foreground(vm->box_pid);
	/* Between groups that have a weight, the nice value has no effect. */
	if (!serves)
		jsl_runner__cgroup_set_weight(&vm->group, &vm->r->groups,
					      JSL_RUNNER__CGROUP_WEIGHT /
						      (vm->background ? 3 : 1));
}

static uint32_t start_timeout_ms(const struct jsl_runner__vm *vm)
{
	if (vm->profile.kind == JSL_VM_ARCHIVER)
		return JSL_RUNNER__ARCHIVE_BUILD_MS;
	return vm->background ? JSL_RUNNER__WARM_UP_MS : JSL_RUNNER__START_MS;
}

void jsl_runner__vm_boost(struct jsl_runner__vm *vm)
{
	if (!vm->background)
		return;
	vm->background = false;
	if (vm->state == JSL_VM_STARTING)
		enter(vm, JSL_VM_STARTING, start_timeout_ms(vm));
	jsl_runner__vm_set_priority(vm);
}

/** A JVM that only some jobs can use does not wait for ever. */
static void become_idle(struct jsl_runner__vm *vm)
{
	if (vm->profile.bundle != NULL)
		enter(vm, JSL_VM_READY, JSL_RUNNER__JAR_COMPILER_MS);
	else if (vm->profile.junit)
		enter(vm, JSL_VM_READY, JSL_RUNNER__JUNIT_MS);
	else
		enter(vm, JSL_VM_READY, JSL_RUNNER__NO_TIMEOUT);
}

static void vm_ready(struct jsl_runner__vm *vm)
{
	struct jsl_runner *r = vm->r;
	uint64_t took = jsl_now_us() - vm->started_us;

	*(vm->profile.kind == JSL_VM_COMPILER ? &r->stats.compiler_start_us
					      : &r->stats.pool_start_us) += took;
	become_idle(vm);
	r->backoff_ms = 0;
	if (!vm->was_ready)
		jsl_runner__fit_note(r, &vm->profile, true);
	vm->was_ready = true;
	if (vm->outdated)
		jsl_runner__vm_dismiss(vm);
	jsl_runner__kick(r);
}

void jsl_runner__vm_rest(struct jsl_runner__vm *vm)
{
	become_idle(vm);
	vm->job = NULL;
	jsl_runner__vm_tell(vm, JSL_BOX_REST, 0);
}

/**
 * The kernel killed a process in the box, perhaps jsl-box itself, because the control
 * group reached its memory limit.
 */
static void note_overrun(struct jsl_runner__vm *vm)
{
	struct jsl_runner__facts *f = &vm->facts;

	if (vm->served == 0 || f->used.hit != JSL_BOX_HIT_NONE ||
	    !jsl_runner__cgroup_overran(&vm->group, &vm->r->groups))
		return;
	f->used.hit = JSL_BOX_HIT_MEMORY;
	if (!f->reported)
		f->wait_status = SIGKILL;
	f->reported = true;
}

/** If the JVM and its streams have ended, tell its job. This happens once. */
static void check_end(struct jsl_runner__vm *vm)
{
	struct jsl_runner_job *job = vm->job;

	if (vm->state == JSL_VM_ENDED || vm->control >= 0 || vm->frames.fd >= 0 ||
	    vm->out.fd >= 0 || vm->err.fd >= 0)
		return; /* vm->setup is not waited for */
	if (vm->busy_us != 0)
		vm->facts.wall_us = jsl_now_us() - vm->busy_us;
	if (vm->profile.kind == JSL_VM_ARCHIVER)
		jsl_runner__archives_ended(vm);
	else if (vm->served == 0 && vm->facts.stop != JSL_STOP_DISMISSED)
		jsl_runner__start_failed(vm->r, vm, NULL, NULL);
	note_overrun(vm);
	jsl_runner__feed_end(&vm->input);
	jsl_runner__outbound_deinit(&vm->outbound);
	vm->job = NULL;
	/* bwrap ends after its child; then its CPU time and memory count as ours. */
	enter(vm, JSL_VM_ENDED, JSL_RUNNER__GRACE_MS);
	if (!vm->facts.reported)
		jsl_runner__child_kill(&vm->child);
	if (job != NULL)
		jsl_runner__job_vm_ended(job, vm);
	jsl_runner__kick(vm->r);
}

static void close_stream(struct jsl_runner__stream *s)
{
	if (s->fd < 0)
		return;
	event_del(&s->ev);
	jsl_io_close(&s->fd);
}

/** Returns the instance that @vm runs, or NULL. */
static struct jsl_instance *instance_of(const struct jsl_runner__vm *vm)
{
	return vm->profile.kind == JSL_VM_RUN && vm->job != NULL ? vm->job->instance
								 : NULL;
}

static size_t frame_max(const struct jsl_runner__vm *vm)
{
	if (vm->profile.kind != JSL_VM_RUN)
		return JSL_RUNNER__CLASSES_MAX + (4u << 20);
	if (instance_of(vm) != NULL)
		return JSL_RUNNER__REPORT_MAX;
	return ((size_t)vm->r->limits.output_kb << 10) + (1u << 20);
}

/** Returns false if the frame is malformed. */
static bool take_frame(struct jsl_runner__vm *vm, uint8_t type,
		       struct jsl_runner__reader fields)
{
	if (vm->profile.kind == JSL_VM_ARCHIVER) {
		jsl_runner__archives_frame(vm, type, fields);
	} else if (type == JSL_FRAME_READY && vm->state == JSL_VM_STARTING) {
		vm_ready(vm);
	} else if (instance_of(vm) != NULL && type != JSL_FRAME_ENDED &&
		   type != JSL_FRAME_AWAITS) {
		return jsl_runner__instance_frame(instance_of(vm), type, fields);
	} else if (vm->job != NULL) {
		jsl_runner__job_frame(vm->job, type, fields);
	} else if (type == JSL_FRAME_COMPILED && vm->state == JSL_VM_BUSY) {
		jsl_runner__vm_rest(vm); /* the job was cancelled */
		jsl_runner__kick(vm->r);
	}
	return true;
}

/** A compiler gets no variables, so its messages stay as they are. */
static const struct jsl_runner__mask *mask_of(const struct jsl_runner__vm *vm)
{
	return vm->profile.kind == JSL_VM_RUN && vm->job != NULL ? vm->job->mask : NULL;
}

/** Handle complete frames. Returns false at a malformed one. */
static bool take_frames(struct jsl_runner__vm *vm)
{
	struct evbuffer *buf = vm->frames.buf;
	size_t len;
	uint8_t type;
	int rc;

	while ((rc = jsl_runner__frame_peek(buf, frame_max(vm), &type, &len)) > 0) {
		const size_t size = JSL_RUNNER__FRAME_HEAD + len;
		uint8_t *frame = evbuffer_pullup(buf, (ev_ssize_t)size);

		if (frame == NULL)
			return true; /* no memory: try again with the next bytes */
		jsl_runner__mask_fields(mask_of(vm), frame + JSL_RUNNER__FRAME_HEAD, len);
		if (!take_frame(vm, type,
				(struct jsl_runner__reader){
					frame + JSL_RUNNER__FRAME_HEAD, frame + size}))
			return false;
		evbuffer_drain(buf, size);
	}
	return rc == 0;
}

/**
 * Read from the pipe of frames once. After a malformed frame the rest is ignored. Returns
 * true if the pipe may have more.
 */
static bool read_frames(struct jsl_runner__vm *vm)
{
	struct jsl_runner__stream *s = &vm->frames;
	char data[READ_MAX];
	ssize_t n = read(s->fd, data, sizeof(data));

	if (n == 0 || (n < 0 && errno != EAGAIN && errno != EINTR))
		close_stream(s);
	if (n <= 0 || vm->frames_bad)
		return false;
	if (evbuffer_add(s->buf, data, (size_t)n) == 0 && take_frames(vm))
		return n == READ_MAX;
	vm->frames_bad = true;
	evbuffer_drain(s->buf, evbuffer_get_length(s->buf));
	if (instance_of(vm) != NULL)
		jsl_runner__instance_forged(instance_of(vm));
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

void jsl_runner__vm_catch_up(struct jsl_runner__vm *vm)
{
	bool more = vm->frames.fd >= 0;

	for (int i = 0; more && i < PIPE_PAGES; i++) /* a page has 64 KB at most */
		more = read_frames(vm);
	check_end(vm);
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

/** The last bytes may arrive after the box has ended. They count too. */
static void stop_for_output(struct jsl_runner__vm *vm)
{
	jsl_runner__vm_stop(vm, JSL_STOP_OUTPUT);
	if (vm->facts.stop == JSL_STOP_NONE)
		vm->facts.stop = JSL_STOP_OUTPUT;
}

/**
 * Keep the output of a program up to its limit. Of other JVMs keep a little for the log.
 * Returns 0, or -1 without memory.
 */
static int keep_output(struct jsl_runner__stream *s, struct jsl_bytes bytes)
{
	struct jsl_runner__vm *vm = s->vm;
	struct jsl_runner_job *job = vm->profile.kind == JSL_VM_RUN ? vm->job : NULL;
	size_t total =
		evbuffer_get_length(vm->out.buf) + evbuffer_get_length(vm->err.buf);
	size_t len = jsl_min(bytes.len, LOG_KEEP - jsl_min(total, (size_t)LOG_KEEP));

	if (instance_of(vm) != NULL) {
		jsl_runner__instance_output(
			instance_of(vm),
			s == &vm->out ? JSL_INSTANCE_STDOUT : JSL_INSTANCE_STDERR, bytes);
		return 0;
	}
	if (job != NULL) {
		len = jsl_runner__output_add(
			&job->output, s == &vm->out ? JSL_STDOUT : JSL_STDERR, bytes);
		if (len > 0)
			jsl_runner__live_note(job);
		if (s == &vm->out && len < bytes.len)
			jsl_runner__checker_add(
				job->checker,
				(struct jsl_bytes){(const char *)bytes.data + len,
						   bytes.len - len});
		if (job->output.exceeded)
			stop_for_output(vm);
		if (s == &vm->out)
			jsl_runner__verdict_add(job, bytes);
	}
	return evbuffer_add(s->buf, bytes.data, len);
}

void jsl_runner__vm_add_error_output(struct jsl_runner__vm *vm, const char *text)
{
	(void)keep_output(&vm->err, (struct jsl_bytes){text, strlen(text)});
}

/** The stdout of a program is its answer. All other output is a log (S28). */
static bool is_log(const struct jsl_runner__stream *s)
{
	return s == &s->vm->err || (s->vm->job != NULL && s->vm->job->takes_calls);
}

/** Returns 0, or a negative number without memory. */
static int take_output(struct jsl_runner__stream *s, struct jsl_bytes bytes)
{
	const struct jsl_runner__mask *mask = is_log(s) ? mask_of(s->vm) : NULL;
	int err = mask != NULL ? jsl_runner__mask_stream(mask, &s->cursor, &bytes) : 0;

	return err == 0 && bytes.len > 0 ? keep_output(s, bytes) : err;
}

/** The bytes that the mask holds back cannot become a value any more. */
static void end_output(struct jsl_runner__stream *s)
{
	struct jsl_bytes rest = jsl_runner__mask_rest(&s->cursor);

	if (rest.len > 0)
		(void)keep_output(s, rest);
	jsl_runner__mask_cursor_deinit(&s->cursor);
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

void jsl_runner__vm_hold_stdout(struct jsl_runner__vm *vm, bool held)
{
	held = held && vm->control >= 0;
	if (held == vm->stdout_held || vm->out.fd < 0)
		return;
	vm->stdout_held = held;
	(void)(held ? event_del(&vm->out.ev) : event_add(&vm->out.ev, NULL));
}

/** Read all that the pipe of stdout holds now, unless it is held. */
static void read_stdout(struct jsl_runner__stream *s)
{
	char data[OUTPUT_READ_MAX];
	bool more = s->fd >= 0;

	for (int i = 0; more && !s->vm->stdout_held && i < PIPE_BYTES / OUTPUT_READ_MAX;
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
	else if (evbuffer_get_length(s->buf) > JSL_RUNNER__SETUP_TEXT_MAX)
		cut_tail(s->buf,
			 evbuffer_get_length(s->buf) - JSL_RUNNER__SETUP_TEXT_MAX);
	check_end(vm);
}

static void close_stdin(struct jsl_runner__vm *vm)
{
	jsl_runner__feed_end(&vm->input);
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

	while (vm->stdin_fd >= 0 && evbuffer_get_length(vm->to_vm) > 0) {
		int count = evbuffer_peek(vm->to_vm, -1, NULL, pieces, IOVECS);

		n = writev(vm->stdin_fd, pieces, count < IOVECS ? count : IOVECS);
		if (n < 0)
			break;
		evbuffer_drain(vm->to_vm, (size_t)n);
	}
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		(void)event_add(&vm->stdin_ev, NULL);
	else if (n >= 0 && vm->input != NULL)
		jsl_runner__feed_next(vm->input);
	else if (n < 0 || vm->close_stdin)
		close_stdin(vm); /* the JVM has everything */
}

/** After a failure the pipe stays open, so the program never sees a shorter input. */
static void on_input(void *arg, const struct jsl_bytes *piece)
{
	struct jsl_runner__vm *vm = arg;

	if (piece == NULL || evbuffer_add(vm->to_vm, piece->data, piece->len) < 0) {
		jsl_runner__vm_stop(vm, JSL_STOP_FILE);
		return;
	}
	if (piece->len == 0)
		jsl_runner__feed_end(&vm->input);
	jsl_runner__vm_write(vm);
}

int jsl_runner__vm_give_input(struct jsl_runner__vm *vm, const char *path, uint64_t size)
{
	if (path == NULL)
		return 0;
	return jsl_runner__feed_new(&vm->input, vm->r, path, size, on_input, vm);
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
	jsl_runner__vm_hold_stdout(vm, false);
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

static void on_listening(struct jsl_runner__vm *vm, struct enclosure *e)
{
	int err = jsl_runner__outbound_open(vm, e->fds, e->n_fds);

	if (err == 0)
		return;
	jsl_runner__start_failed(vm->r, vm, "destinations", jsl_strerror(err));
	jsl_runner__vm_stop(vm, JSL_STOP_START);
}

/**
 * A call that is denied to a compiler, or before a job came, was made by the JDK itself.
 * The table of allowed calls does not know this JDK.
 */
static void on_denied(struct jsl_runner__vm *vm, const struct jsl_box_message *m)
{
	struct jsl_runner__facts *f = &vm->facts;

	if (m->in_job == 0 || vm->profile.kind != JSL_VM_RUN)
		jsl_log_write(&vm->r->log, JSL_LOG_VERBOSE, "runner",
			      "denied a system call of the JDK: %s", m->name);
	else if (f->n_denied < JSL_BOX_DENIED_MAX)
		memcpy(f->denied[f->n_denied++], m->name, sizeof(m->name));
}

static void on_written(struct jsl_runner__vm *vm, const struct jsl_box_message *m)
{
	vm->facts.classes_errno = m->err;
	if (m->err != 0)
		jsl_runner__vm_stop(vm, JSL_STOP_CLASSES);
	else if (vm->state == JSL_VM_BUSY)
		jsl_runner__vm_write(vm);
}

static void on_exited(struct jsl_runner__vm *vm, const struct jsl_box_message *m,
		      struct enclosure *e)
{
	struct jsl_runner__facts *f = &vm->facts;

	f->reported = true;
	f->wait_status = m->wait_status;
	f->used = m->used;
	memcpy(f->denied_last, m->name, sizeof(m->name));
	if (vm->job != NULL)
		jsl_runner__collection_take(&vm->job->collection, m, e->fds, e->n_fds);
}

static void on_control(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__vm *vm = arg;
	struct jsl_box_message m;
	struct enclosure e;
	ssize_t n = receive(fd, &m, &e);

	m.name[sizeof(m.name) - 1] = '\0';
	(void)what;
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n != (ssize_t)sizeof(m)) {
		close_control(vm);
	} else if (m.type == JSL_BOX_LISTENING) {
		on_listening(vm, &e);
	} else if (m.type == JSL_BOX_STARTED) {
		vm->box_pid = e.pid;
		jsl_runner__vm_set_priority(vm);
	} else if (m.type == JSL_BOX_FAILED) {
		jsl_runner__start_failed(vm->r, vm, m.name, strerrordesc_np(m.err));
	} else if (m.type == JSL_BOX_WRITTEN) {
		on_written(vm, &m);
	} else if (m.type == JSL_BOX_EXITED) {
		on_exited(vm, &m, &e);
		close_control(vm); /* the box is empty: nothing more will come */
	} else if (m.type == JSL_BOX_DENIED) {
		on_denied(vm, &m);
	}
	for (size_t i = 0; i < e.n_fds; i++)
		jsl_io_close(&e.fds[i]);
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
	if (vm->state == JSL_VM_STARTING)
		enter(vm, JSL_VM_STARTING, JSL_RUNNER__GRACE_MS);
	else if (vm->state != JSL_VM_ENDED)
		enter(vm, JSL_VM_STOPPING, JSL_RUNNER__GRACE_MS);
	jsl_runner__kick(vm->r);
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
	close_stdin(vm);
	jsl_io_close(&vm->classes_fd);
	jsl_runner__outbound_deinit(&vm->outbound);
	for (size_t i = 0; i < JSL_COUNT(streams); i++) {
		close_stream(streams[i]);
		jsl_runner__mask_cursor_deinit(&streams[i]->cursor);
		if (streams[i]->buf != NULL)
			evbuffer_free(streams[i]->buf);
	}
	if (vm->to_vm != NULL)
		evbuffer_free(vm->to_vm);
	if (vm->child.pidfd >= 0)
		event_del(&vm->ended_ev);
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
	struct event_base *base = vm->r->base;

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
}

/* ---- its life ---- */

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__vm *vm = arg;

	(void)fd;
	(void)what;
	switch (vm->state) {
	case JSL_VM_STARTING:
		if (vm->child.pidfd < 0)
			vm_abandon(vm);
		else
			jsl_runner__vm_stop(vm, JSL_STOP_START);
		break;
	case JSL_VM_BUSY: jsl_runner__vm_stop(vm, JSL_STOP_WALL); break;
	case JSL_VM_STOPPING: /* jsl-box did not end the JVM in time */
		if (vm->child.pidfd < 0)
			vm_abandon(vm);
		jsl_runner__child_kill(&vm->child);
		break;
	case JSL_VM_ENDED: jsl_runner__child_kill(&vm->child); break;
	case JSL_VM_READY: jsl_runner__vm_dismiss(vm); break; /* see become_idle() */
	}
}

int jsl_runner__vm_new(struct jsl_runner *r, const struct jsl_runner__profile *profile,
		       bool background)
{
	struct jsl_runner__vm *vm = calloc(1, sizeof(*vm));
	int err;

	if (vm == NULL)
		return -ENOMEM;
	vm->r = r;
	vm->profile = *profile;
	if (profile->bundle != NULL)
		profile->bundle->n_vms++;
	/* No job ever waits for an archiver, so it may stay at a low priority. */
	vm->background =
		background && (r->can_background || profile->kind == JSL_VM_ARCHIVER);
	vm->child.pidfd = vm->control = vm->stdin_fd = vm->stdin_reader = -1;
	vm->classes_fd = -1;
	vm->frames.fd = vm->out.fd = vm->err.fd = vm->setup.fd = -1;
	vm->started_us = jsl_now_us();
	jsl_list_init(&vm->link);
	evtimer_assign(&vm->timer, r->base, on_timer, vm);
	vm->archived = profile->archive != NULL;
	err = jsl_runner__vm_spawn(vm);
	vm_watch(vm); /* also after an error: the clean-up removes these events */
	vm->profile.archive = NULL; /* these are borrowed for the start */
	vm->profile.files = NULL;
	vm->profile.sockets = NULL;
	if (err != 0) {
		jsl_runner__vm_free(vm);
		return err;
	}
	enter(vm, JSL_VM_STARTING, start_timeout_ms(vm));
	jsl_list_push_back(&r->vms, &vm->link);
	r->stats.archived_starts += vm->archived;
	if (profile->kind != JSL_VM_ARCHIVER)
		(*(profile->kind == JSL_VM_COMPILER ? &r->stats.compiler_starts
						    : &r->stats.pool_starts))++;
	return 0;
}

/** True if only jsl-box itself can remove the directories of @vm. */
static bool has_own_dir(const struct jsl_runner__vm *vm)
{
	return vm->r->host.isolation == JSL_ISOLATION_NONE && vm->control >= 0 &&
	       jsl_runner__profile_has_classes(&vm->profile);
}

void jsl_runner__vm_kill(struct jsl_runner__vm *vm)
{
	if (has_own_dir(vm))
		jsl_runner__vm_tell(vm, JSL_BOX_KILL, 0);
	else
		jsl_runner__child_kill(&vm->child);
}

void jsl_runner__vm_free(struct jsl_runner__vm *vm)
{
	jsl_list_remove(&vm->link);
	event_del(&vm->timer);
	jsl_runner__vm_kill(vm);
	vm_io_deinit(vm);
	if (!jsl_runner__child_reap(&vm->child, JSL_RUNNER__GRACE_MS))
		jsl_runner__child_kill(&vm->child);
	(void)jsl_runner__child_reap(&vm->child, JSL_RUNNER__REAP_MS);
	jsl_runner__cgroup_deinit(&vm->group, &vm->r->groups);
	jsl_runner__service_deinit(vm);
	if (vm->profile.bundle != NULL)
		vm->profile.bundle->n_vms--;
	free(vm);
}

void jsl_runner__vm_rehearse(struct jsl_runner__vm *vm)
{
	assert(vm->state == JSL_VM_READY && vm->profile.kind == JSL_VM_RUN);
	if (jsl_runner__frame_begin(vm->to_vm, JSL_FRAME_REHEARSE, 0) != 0)
		return;
	vm->rehearsed = true;
	vm->started_us = jsl_now_us();
	enter(vm, JSL_VM_STARTING, JSL_RUNNER__START_MS);
	jsl_runner__vm_write(vm);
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
	/* An attempt for another job may have left more. */
	return ftruncate(vm->classes_fd, n) < 0 ? -errno : 0;
}

void jsl_runner__vm_occupy(struct jsl_runner__vm *vm, struct jsl_runner_job *job,
			   uint32_t wall_ms)
{
	assert(vm->state == (job != NULL ? JSL_VM_READY : JSL_VM_STARTING));
	assert(vm->job == NULL);
	vm->job = job;
	vm->busy_us = jsl_now_us();
	enter(vm, JSL_VM_BUSY, wall_ms);
	vm->served++;
	jsl_io_close(&vm->classes_fd);
}

void jsl_runner__vm_go(struct jsl_runner__vm *vm, struct jsl_runner_job *job)
{
	bool compiler = vm->profile.kind == JSL_VM_COMPILER;
	uint32_t wall_ms = compiler ? job->limits.compile_wall_ms : job->limits.wall_ms;

	jsl_runner__vm_boost(vm);
	jsl_runner__vm_occupy(vm, job, wall_ms);
	if (!compiler)
		jsl_runner__vm_tell(vm, JSL_BOX_WRITE_CLASSES, 0);
	/* A compilation has a limit of wall time, but none of CPU time. */
	jsl_runner__vm_tell(vm, JSL_BOX_GO, compiler ? 0 : job->limits.cpu_ms);
	if (compiler)
		jsl_runner__vm_write(vm);
}
