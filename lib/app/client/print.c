/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Prints text from outside. A terminal would obey escape sequences, so control characters
 * are made visible there: C0 and DEL as ^X, C1 and invalid UTF-8 as \xNN. Newlines and
 * tabs stay as they are. Files and pipes get everything unchanged.
 */

#include "config.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/client/client.h"
#include "base/cleanup.h"

void client_out_init(struct client_out *out, FILE *file, const struct client *c)
{
	*out = (struct client_out){
		.file = file,
		.visible = !c->raw && isatty(fileno(file)) == 1,
	};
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

static char complaint[1024];

const char *client_last_complaint(void)
{
	return complaint;
}

void client_complain(const char *fmt, ...)
{
	char text[sizeof(complaint)];
	struct client_out out = {.file = stderr, .visible = true};
	va_list ap;
	int n;

	va_start(ap, fmt);
	n = vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	if (n < 0)
		return;
	if ((size_t)n >= sizeof(text))
		n = sizeof(text) - 1;
	for (int i = 0; i < n; i++)
		if (text[i] == '\n')
			text[i] = ' ';
	memcpy(complaint, text, (size_t)n + 1);
	fputs("jsl-client: ", stderr);
	client_out_write(&out, text, (size_t)n);
	fputs("\n", stderr);
	(void)client_out_finish(&out);
}

void client_print_inline(const char *text, const char *end)
{
	struct client_out out = {.file = stdout, .visible = true};

	for (; *text != '\0'; text++)
		if (*text == '\n' || *text == '\t')
			client_out_text(&out, *text == '\n' ? "^J" : "^I");
		else
			client_out_write(&out, text, 1);
	show_held(&out, out.n_held);
	fputs(end, stdout);
}

static void *or_exit(void *memory)
{
	if (memory == NULL) {
		client_complain("out of memory");
		exit(CLIENT_EXIT_CLUSTER);
	}
	return memory;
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
