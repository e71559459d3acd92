/* SPDX-License-Identifier: BSD-2-Clause */
/* The end of the log of a call; see log_tail.h. */

#include "config.h"

#include <openssl/evp.h>
#include <stdarg.h>
#include <stdio.h>

#include "app/gateway/aws/log_tail.h"
#include "base/utf8.h"
#include "base/util.h"

#define OWN_LINES_MAX 256 /* bytes */

static void append(struct jsl_log_tail *t, const char *data, size_t len)
{
	size_t added = jsl_min(len, sizeof(t->bytes));
	size_t kept = jsl_min(t->len, sizeof(t->bytes) - added);

	memmove(t->bytes, t->bytes + t->len - kept, kept);
	memcpy(t->bytes + kept, data + len - added, added);
	t->len = kept + added;
}

__attribute__((format(printf, 2, 3))) static void print(struct jsl_log_tail *t,
							const char *fmt, ...)
{
	char text[OWN_LINES_MAX];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	append(t, text, strlen(text));
}

void jsl_log_tail_begin(struct jsl_log_tail *t, const char *request_id,
			const char *qualifier)
{
	t->request_id = request_id;
	t->len = 0;
	print(t, "START RequestId: %s Version: %s\n", request_id, qualifier);
}

void jsl_log_tail_add(struct jsl_log_tail *t, struct jsl_bytes text)
{
	const char *data = text.data;

	if (text.len > 0)
		append(t, data, text.len);
	if (text.len == 0 || data[text.len - 1] != '\n')
		append(t, "\n", 1);
}

void jsl_log_tail_end(struct jsl_log_tail *t, uint64_t run_us, uint64_t start_us,
		      uint64_t wake_us, char ret_text[JSL_LOG_TAIL_TEXT_MAX])
{
	size_t first = 0;

	print(t, "END RequestId: %s\nREPORT RequestId: %s\tDuration: %.2f ms\t",
	      t->request_id, t->request_id, (double)run_us / 1000);
	if (start_us > 0)
		print(t, "Init Duration: %.2f ms\t", (double)start_us / 1000);
	if (wake_us > 0) /* as with Lambda's SnapStart */
		print(t, "Restore Duration: %.2f ms\t", (double)wake_us / 1000);
	append(t, "\n", 1);
	while (jsl_utf8_is_tail(t->bytes[first]))
		first++;
	(void)EVP_EncodeBlock((unsigned char *)ret_text, t->bytes + first,
			      (int)(t->len - first));
}
