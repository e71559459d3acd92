/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Prints text from outside. A terminal would obey escape sequences, so control characters
 * are made visible there: C0 and DEL as ^X, C1 and invalid UTF-8 as \xNN. Unicode line
 * separators and bidirectional controls would break or reorder a line, and become \uNNNN.
 * Newlines and tabs stay as they are. Files and pipes get everything unchanged.
 */

#include "config.h"

#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/client/base/print.h"
#include "base/cleanup.h"
#include "text/credential.h"

#define COMPLAINT_MAX 1024

static char complaint[COMPLAINT_MAX];
static bool is_muted;
static char *at_interrupt; /* ready to be written */

static void *or_exit(void *memory)
{
	if (memory == NULL) {
		client_complain("out of memory");
		exit(CLIENT_EXIT_CLUSTER);
	}
	return memory;
}

FILE *client_memstream(char **text, size_t *len)
{
	return or_exit(open_memstream(text, len));
}

char *client_memstream_close(FILE *file, char *const *text)
{
	(void)fclose(file);
	return or_exit(*text);
}

void client_out_init(struct client_out *out, FILE *file, const struct client *c)
{
	bool visible = !c->raw && isatty(fileno(file)) == 1;

	*out = (struct client_out){.file = file, .visible = visible, .marks = visible};
}

/* Show the first @len bytes that are held. */
static void show_held(struct client_out *out, size_t len)
{
	for (size_t i = 0, n; i < len; i += n > 0 ? n : 1) {
		const unsigned char *at = out->held + i;

		n = jsl_utf8_char_len((struct jsl_bytes){at, len - i});
		if (n == 0)
			fprintf(out->file, "\\x%02x", at[0]);
		else if (at[0] == 0xc2 && at[1] < 0xa0) /* C1: U+0080 to U+009F */
			fprintf(out->file, "\\x%02x", at[1]);
		else if ((at[0] < ' ' && at[0] != '\n' && at[0] != '\t') || at[0] == 0x7f)
			fprintf(out->file, "^%c", at[0] ^ 0x40);
		else if (out->marks && jsl_utf8_is_layout_control(jsl_utf8_decode(at, n)))
			fprintf(out->file, "\\u%04x", jsl_utf8_decode(at, n));
		else
			fwrite(at, 1, n, out->file);
	}
	out->n_held -= len;
	memmove(out->held, out->held + len, out->n_held);
}

void client_out_write(struct client_out *out, const char *data, size_t len)
{
	if (!out->visible) {
		fwrite(data, 1, len, out->file);
		return;
	}
	for (size_t i = 0; i < len; i++) {
		out->held[out->n_held++] = (unsigned char)data[i];
		show_held(out,
			  jsl_utf8_whole((struct jsl_bytes){out->held, out->n_held}));
	}
}

void client_out_text(struct client_out *out, const char *text)
{
	client_out_write(out, text, strlen(text));
}

int client_out_finish(struct client_out *out)
{
	show_held(out, out->n_held);
	errno = 0;
	if (fflush(out->file) != 0 || ferror(out->file))
		return errno != 0 ? -errno : -EIO;
	return 0;
}

void client_mute_complaints(bool muted)
{
	is_muted = muted;
}

bool client_is_interactive(void)
{
	return isatty(STDIN_FILENO) == 1 && isatty(STDERR_FILENO) == 1;
}

bool client_confirm(const char *question)
{
	char answer[80];

	fprintf(stderr, "%s [y/N] ", question);
	if (fgets(answer, sizeof(answer), stdin) == NULL) {
		fputc('\n', stderr);
		return false;
	}
	return strcasecmp(answer, "y\n") == 0 || strcasecmp(answer, "yes\n") == 0;
}

bool client_may_continue(const char *question)
{
	return !client_is_interactive() || client_confirm(question);
}

const char *client_last_complaint(void)
{
	return complaint;
}

/* Write the line for stderr to @file, and its plain text to @text. */
__attribute__((format(printf, 3, 0))) static void
complain(FILE *file, char text[COMPLAINT_MAX], const char *fmt, va_list ap)
{
	struct client_out out = {
		.file = file, .visible = true, .marks = isatty(STDERR_FILENO) == 1};

	if (vsnprintf(text, COMPLAINT_MAX, fmt, ap) < 0)
		*text = '\0';
	jsl_credential_mask_keys(text);
	for (char *at = text; (at = strchr(at, '\n')) != NULL;)
		*at = ' ';
	if (is_muted)
		return;
	fputs("jsl-client: ", file);
	client_out_text(&out, text);
	client_out_text(&out, "\n");
	(void)client_out_finish(&out);
}

void client_complain(const char *fmt, ...)
{
	char text[COMPLAINT_MAX]; /* an argument may be the last complaint */
	va_list ap;

	va_start(ap, fmt);
	complain(stderr, text, fmt, ap);
	va_end(ap);
	memcpy(complaint, text, strlen(text) + 1);
}

int client_usage(const char *what)
{
	client_complain("%s (see --help)", what);
	return CLIENT_EXIT_USAGE;
}

/* The signal then ends the program, so that a calling script stops, too. */
static void on_interrupt(int number)
{
	ssize_t written = write(STDERR_FILENO, at_interrupt, strlen(at_interrupt));

	(void)written;
	raise(number);
}

void client_complain_at_interrupt(const char *fmt, ...)
{
	struct sigaction catch = {.sa_handler = on_interrupt,
				  .sa_flags = (int)SA_RESETHAND};
	char text[COMPLAINT_MAX], *line = NULL;
	size_t len;
	FILE *file = client_memstream(&line, &len);
	struct sigaction was;
	sigset_t blocked, mask;
	va_list ap;

	if (isatty(STDERR_FILENO) == 1)
		fputc('\n', file); /* behind the echo ^C */
	va_start(ap, fmt);
	complain(file, text, fmt, ap);
	va_end(ap);
	line = client_memstream_close(file, &line);
	sigemptyset(&blocked);
	sigaddset(&blocked, SIGINT);
	sigprocmask(SIG_BLOCK, &blocked, &mask);
	free(at_interrupt);
	at_interrupt = line;
	if (sigaction(SIGINT, NULL, &was) == 0 && was.sa_handler == SIG_DFL)
		sigaction(SIGINT, &catch, NULL);
	sigprocmask(SIG_SETMASK, &mask, NULL);
}

char *client_inline(const char *text)
{
	char *line = NULL;
	size_t len;
	struct client_out out = {
		.file = client_memstream(&line, &len),
		.visible = true,
		.marks = isatty(STDOUT_FILENO) == 1,
	};

	for (; *text != '\0'; text++)
		if (*text == '\n' || *text == '\t')
			client_out_text(&out, *text == '\n' ? "^J" : "^I");
		else
			client_out_write(&out, text, 1);
	show_held(&out, out.n_held);
	return client_memstream_close(out.file, &line);
}

void client_print_inline(const char *text, const char *end)
{
	jsl_autofree char *line = client_inline(text);

	printf("%s%s", line, end);
}

void client_print_json(const struct client *c, const json_t *value)
{
	jsl_autofree char *text = or_exit(json_dumps(
		value, JSON_COMPACT | JSON_ENCODE_ANY | JSON_REAL_PRECISION(12)));
	struct client_out out;

	client_out_init(&out, stdout, c);
	client_out_text(&out, text);
	client_out_write(&out, "\n", 1);
}

int client_flush(void)
{
	struct client_out out = {.file = stdout};
	int err = client_out_finish(&out);

	if (err == 0)
		return 0;
	client_complain("stdout: %s", jsl_strerror(err));
	return CLIENT_EXIT_CLUSTER;
}

void *client_realloc(void *memory, size_t size)
{
	return or_exit(realloc(memory, size));
}

void *client_alloc(size_t size)
{
	return or_exit(malloc(size));
}

char *client_format(const char *fmt, ...)
{
	char *text;
	va_list ap;
	int n;

	va_start(ap, fmt);
	n = vasprintf(&text, fmt, ap);
	va_end(ap);
	return or_exit(n < 0 ? NULL : text);
}
