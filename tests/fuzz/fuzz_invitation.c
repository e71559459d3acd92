/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the input as the token of an invitation. Apart from white space, an accepted text
 * must end with the only spelling of its fields. The input also serves as the fields of
 * an invitation, whose token must be read back, unless it is cut, extended or damaged.
 */

#include "config.h"

#include <ctype.h>
#include <string.h>

#include "app/daemon/invitation.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "fuzz.h"

static void check_text(char *text)
{
	char token[JSL_INVITATION_TOKEN_MAX];
	struct jsl_invitation i;
	size_t len = 0;

	if (!jsl_invitation_parse(&i, text))
		return;
	jsl_invitation_format(&i, token);
	for (const char *c = text; *c != '\0'; c++)
		if (!isspace((unsigned char)*c))
			text[len++] = *c;
	MUST(len >= strlen(token));
	MUST(memcmp(text + len - strlen(token), token, strlen(token)) == 0);
}

static void check_fields(const struct jsl_invitation *i)
{
	char token[JSL_INVITATION_TOKEN_MAX] = "";
	struct jsl_invitation again;
	size_t len, at;

	jsl_invitation_format(i, token);
	MUST(jsl_invitation_parse(&again, token));
	MUST(jsl_addr_equal(&again.host, &i->host) && again.id == i->id);
	MUST(again.expires_s == i->expires_s);
	MUST(memcmp(again.key, i->key, sizeof(i->key)) == 0);

	len = strlen(token);
	MUST(len > 0 && len + 1 < sizeof(token));
	token[len] = '0';
	MUST(!jsl_invitation_parse(&again, token));
	token[len] = '\0';
	/* One of 2^32 damaged tokens passes by chance, which is too rare to matter here.
	 */
	at = i->id % len;
	token[at] = token[at] == '0' ? '1' : '0';
	MUST(!jsl_invitation_parse(&again, token));
	token[at] = '\0';
	MUST(!jsl_invitation_parse(&again, token));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	jsl_autofree char *text = strndup(size > 0 ? (const char *)data : "", size);
	struct jsl_invitation i = {0};

	MUST(text != NULL);
	check_text(text);
	if (size > 0)
		memcpy(&i, data, jsl_min(size, sizeof(i)));
	check_fields(&i);
	return 0;
}
