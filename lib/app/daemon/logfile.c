/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The two log files of a node, and its lines on stdout; see logfile.h. Lines of the
 * summary are written at the end of each pass of the loop, those of the verbose log after
 * 200 ms at most.
 *
 * A line is in the buffer, in the file, or counted as lost. If the disk is full, lines
 * stay in the buffer until they can be written. If the buffer is full, new lines are
 * lost.
 */

#include "config.h"

#include <errno.h>
#include <event2/event.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"
#include "app/daemon/logfile.h"

#define FLUSH_MS       200
#define DIR_MODE       0750
#define FILE_MODE      0640
#define BUFFER_BYTES   (64u << 10)
#define LINE_BYTES     (JSL_LOG_LINE_MAX + 128)
#define LINE_OUT_BYTES 128
#define ROTATED_MAX    (PATH_MAX + 16) /* a path that open() accepts, and ".N" */

struct file {
	char *path;
	int fd; /* -1: could not be opened again */
	uint64_t size;
	uint64_t max_bytes;
	uint32_t keep;
	uint64_t lost;	/* since the start */
	uint64_t noted; /* lost lines that the log has reported */
	bool failing;	/* the last write failed */
	size_t used;	/* of buf */
	char *buf;
};

struct jsl_logfile {
	struct file files[2]; /* by enum jsl_logfile_kind */
	struct event *now;    /* the summary has lines */
	struct event *later;  /* the verbose log has lines */
	uint64_t id;
	int out_fd;
	time_t second; /* of stamp */
	char stamp[32];
};

static int file_reopen(struct file *f)
{
	jsl_autoclose int fd =
		open(f->path,
		     O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOCTTY | O_NONBLOCK,
		     FILE_MODE);
	struct stat st;

	if (fd < 0 || fstat(fd, &st) < 0)
		return -errno;
	if (!S_ISREG(st.st_mode))
		return -EINVAL;
	if (f->fd >= 0)
		close(f->fd);
	f->fd = jsl_steal_fd(&fd);
	f->size = (uint64_t)st.st_size;
	return 0;
}

/* PATH becomes PATH.1, PATH.1 becomes PATH.2 …; the oldest is overwritten. */
static void rotate(struct file *f)
{
	for (uint32_t i = f->keep; i > 0; i--) {
		char from[ROTATED_MAX], to[ROTATED_MAX];

		snprintf(from, sizeof(from), "%s.%u", f->path, i - 1);
		snprintf(to, sizeof(to), "%s.%u", f->path, i);
		(void)rename(i > 1 ? from : f->path, to);
	}
	if (file_reopen(f) < 0)
		f->size = 0; /* go on in the same file until it has this size again */
}

static bool write_all(struct file *f)
{
	size_t done = 0;

	while (done < f->used) {
		ssize_t n = f->fd < 0 ? -1 : write(f->fd, f->buf + done, f->used - done);

		if (n < 0 && f->fd >= 0 && errno == EINTR)
			continue;
		if (n <= 0)
			break;
		done += (size_t)n;
	}
	memmove(f->buf, f->buf + done, f->used - done);
	f->used -= done;
	f->size += done;
	return f->used == 0;
}

static bool file_flush(struct file *f)
{
	if (f->fd < 0)
		(void)file_reopen(f);
	f->failing = !write_all(f);
	if (f->failing)
		return false;
	if (f->size >= f->max_bytes)
		rotate(f);
	return true;
}

static void file_put(struct file *f, const char *line, size_t len)
{
	if (len > BUFFER_BYTES - f->used && !f->failing)
		(void)file_flush(f);
	if (len > BUFFER_BYTES - f->used) {
		f->lost++;
		return;
	}
	memcpy(f->buf + f->used, line, len);
	f->used += len;
}

static void file_deinit(struct file *f)
{
	if (f->buf != NULL)
		file_flush(f);
	if (f->fd >= 0)
		close(f->fd);
	free(f->path);
	free(f->buf);
}

static const char *level_str(enum jsl_log_level level)
{
	static const char *const names[] = {"ERROR", "WARN", "INFO", "VERBOSE"};

	return level <= JSL_LOG_VERBOSE ? names[level] : "VERBOSE";
}

static void arm(struct jsl_logfile *lf)
{
	struct timeval tv = {.tv_usec = FLUSH_MS * 1000};

	if (!event_pending(lf->later, EV_TIMEOUT, NULL))
		event_add(lf->later, &tv);
}

/* Write the time. The part up to the seconds is formatted once a second. */
static size_t put_stamp(struct jsl_logfile *lf, char *line, size_t size)
{
	uint64_t now_ms = jsl_wall_us() / 1000;
	time_t second = (time_t)(now_ms / 1000);
	struct tm tm;
	int n;

	if (second != lf->second) {
		lf->second = second;
		gmtime_r(&second, &tm);
		strftime(lf->stamp, sizeof(lf->stamp), "%Y-%m-%dT%H:%M:%S", &tm);
	}
	n = snprintf(line, size, "%s.%03uZ", lf->stamp, (unsigned)(now_ms % 1000));
	return n < 0 ? 0 : (size_t)n;
}

/* Write a whole line into @line (of LINE_BYTES). Returns its length. */
static size_t format_line(struct jsl_logfile *lf, char *line, enum jsl_log_level level,
			  const char *module, const char *text)
{
	size_t n = put_stamp(lf, line, LINE_BYTES);
	int r = snprintf(line + n, LINE_BYTES - n, " %s %s %s", level_str(level), module,
			 text);

	n += r < 0 ? 0 : (size_t)r;
	if (n > LINE_BYTES - 2)
		n = LINE_BYTES - 2;
	line[n++] = '\n';
	return n;
}

/* Flush the file. If lines were lost before, report their number. */
static bool flush_and_note(struct jsl_logfile *lf, struct file *f)
{
	char line[LINE_BYTES], text[80];

	if (!file_flush(f))
		return false;
	if (f->lost == f->noted)
		return true;
	snprintf(text, sizeof(text),
		 "%llu lines are missing: the log could not be written",
		 (unsigned long long)(f->lost - f->noted));
	f->noted = f->lost;
	file_put(f, line, format_line(lf, line, JSL_LOG_WARN, "log", text));
	return file_flush(f);
}

void jsl_logfile_flush(struct jsl_logfile *lf)
{
	bool ok = true;

	for (int i = 0; i < 2; i++)
		ok = flush_and_note(lf, &lf->files[i]) && ok;
	if (!ok)
		arm(lf);
}

static void on_flush(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	jsl_logfile_flush(arg);
}

static void on_log(void *arg, enum jsl_log_level level, const char *module,
		   const char *text)
{
	struct jsl_logfile *lf = arg;
	char line[LINE_BYTES];
	size_t n = format_line(lf, line, level, module, text);

	file_put(&lf->files[JSL_LOGFILE_VERBOSE], line, n);
	arm(lf);
	if (level > JSL_LOG_INFO)
		return;
	file_put(&lf->files[JSL_LOGFILE_SUMMARY], line, n);
	if (!lf->files[JSL_LOGFILE_SUMMARY].failing)
		event_active(lf->now, EV_TIMEOUT, 0);
}

struct jsl_log jsl_logfile_sink(struct jsl_logfile *lf, enum jsl_log_level level)
{
	return (struct jsl_log){.fn = on_log, .arg = lf, .level = level};
}

void jsl_logfile_reopen(struct jsl_logfile *lf)
{
	jsl_logfile_flush(lf);
	for (int i = 0; i < 2; i++)
		(void)file_reopen(&lf->files[i]);
}

int jsl_logfile_open(struct jsl_logfile *lf, enum jsl_logfile_kind kind,
		     uint64_t *ret_size)
{
	jsl_autoclose int fd = -1;
	struct stat st;

	jsl_logfile_flush(lf);
	fd = open(lf->files[kind].path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);
	if (fd < 0 || fstat(fd, &st) < 0)
		return -errno;
	if (!S_ISREG(st.st_mode))
		return -EINVAL;
	*ret_size = (uint64_t)st.st_size;
	return jsl_steal_fd(&fd);
}

uint64_t jsl_logfile_lost(const struct jsl_logfile *lf)
{
	return lf->files[0].lost + lf->files[1].lost;
}

/*
 * Write a line to the log and to stdout. The reader of stdout may be slow or gone. A pipe
 * that is ready accepts at least PIPE_BUF bytes, so a short line never blocks after
 * poll().
 */
static void say(struct jsl_logfile *lf, const char *module, const char *text)
{
	struct pollfd out = {.fd = lf->out_fd, .events = POLLOUT};
	char line[LINE_OUT_BYTES + 1];
	int n;

	on_log(lf, JSL_LOG_INFO, module, text);
	if (lf->out_fd < 0 || poll(&out, 1, 0) != 1 || (out.revents & POLLOUT) == 0)
		return;
	n = snprintf(line, sizeof(line), "%s\n", text);
	if (n > 0 && write(lf->out_fd, line, (size_t)n) < 0)
		return; /* stdout is closed: the log has the line */
}

void jsl_logfile_role(struct jsl_logfile *lf, enum jsl_election_role from,
		      enum jsl_election_role to)
{
	char text[LINE_OUT_BYTES];

	snprintf(text, sizeof(text), "%llu: switching from %s to %s",
		 (unsigned long long)lf->id, jsl_election_role_str(from),
		 jsl_election_role_str(to));
	say(lf, "election", text);
}

void jsl_logfile_failed(struct jsl_logfile *lf, uint64_t server)
{
	char text[LINE_OUT_BYTES];

	snprintf(text, sizeof(text),
		 "%llu: no heartbeat from server %llu - SERVER FAILED",
		 (unsigned long long)lf->id, (unsigned long long)server);
	say(lf, "gossip", text);
}

static int open_file(struct jsl_logfile *lf, enum jsl_logfile_kind kind,
		     const struct jsl_logfile_opts *opts, char *errmsg,
		     size_t errmsg_size)
{
	struct file *f = &lf->files[kind];
	char *path;
	int r;

	if (asprintf(&path, "%s/%s.%s.log", opts->dir, opts->name,
		     kind == JSL_LOGFILE_SUMMARY ? "summary" : "verbose") < 0)
		return -ENOMEM;
	f->path = path;
	f->max_bytes = opts->max_bytes;
	f->keep = opts->keep;
	f->buf = malloc(BUFFER_BYTES);
	r = f->buf != NULL ? file_reopen(f) : -ENOMEM;
	if (r < 0 && r != -ENOMEM)
		snprintf(errmsg, errmsg_size, "cannot open the log %s: %s", path,
			 strerror(-r));
	return r;
}

int jsl_logfile_new(struct jsl_logfile **ret_lf, const struct jsl_logfile_opts *opts,
		    char *errmsg, size_t errmsg_size)
{
	struct jsl_logfile *lf = calloc(1, sizeof(*lf));
	int r = -ENOMEM;

	if (lf == NULL)
		return -ENOMEM;
	lf->files[0].fd = lf->files[1].fd = -1;
	lf->id = opts->id;
	lf->out_fd = opts->out_fd;
	lf->now = event_new(opts->base, -1, 0, on_flush, lf);
	lf->later = evtimer_new(opts->base, on_flush, lf);
	if (lf->now == NULL || lf->later == NULL)
		goto fail;
	if (mkdir(opts->dir, DIR_MODE) < 0 && errno != EEXIST) {
		r = -errno;
		snprintf(errmsg, errmsg_size, "cannot make the log directory %s: %s",
			 opts->dir, strerror(-r));
		goto fail;
	}
	r = open_file(lf, JSL_LOGFILE_SUMMARY, opts, errmsg, errmsg_size);
	if (r == 0)
		r = open_file(lf, JSL_LOGFILE_VERBOSE, opts, errmsg, errmsg_size);
	if (r < 0)
		goto fail;
	*ret_lf = lf;
	return 0;

fail:
	jsl_logfile_free(lf);
	return r;
}

void jsl_logfile_free(struct jsl_logfile *lf)
{
	if (lf == NULL)
		return;
	for (int i = 0; i < 2; i++)
		file_deinit(&lf->files[i]);
	if (lf->now != NULL)
		event_free(lf->now);
	if (lf->later != NULL)
		event_free(lf->later);
	free(lf);
}
