/* SPDX-License-Identifier: BSD-2-Clause */
/* A token is a prefix, and its fields and a checksum in hexadecimal; see invitation.h. */

#include "config.h"

#include <assert.h>
#include <ctype.h>
#include <stddef.h>
#include <string.h>

#include "app/daemon/invitation.h"
#include "base/big_endian.h"
#include "base/util.h"

#define PREFIX "jsl1-"

struct fields {
	uint8_t ip[16], port[2], id[4], expires_s[4], key[JSL_INVITATION_KEY_LEN];
	uint8_t checksum[4];
};

static_assert(sizeof(PREFIX) + 2 * sizeof(struct fields) <= JSL_INVITATION_TOKEN_MAX,
	      "a token fits");

static uint32_t checksum_of(const struct fields *f)
{
	return (uint32_t)jsl_store_hash(JSL_STORE_FIXED_SEED, f,
					offsetof(struct fields, checksum));
}

void jsl_invitation_format(const struct jsl_invitation *i,
			   char ret_token[JSL_INVITATION_TOKEN_MAX])
{
	struct fields f = {.port = {(uint8_t)(i->host.port >> 8), (uint8_t)i->host.port}};

	memcpy(f.ip, i->host.ip, sizeof(f.ip));
	jsl_put_be32(f.id, i->id);
	jsl_put_be32(f.expires_s, i->expires_s);
	memcpy(f.key, i->key, sizeof(f.key));
	jsl_put_be32(f.checksum, checksum_of(&f));
	jsl_hex((const uint8_t *)&f, sizeof(f), stpcpy(ret_token, PREFIX));
}

static bool read_digits(const char *text, uint8_t *bytes, size_t len)
{
	static const char digits[] = "0123456789abcdef";
	size_t n = 0;

	for (; *text != '\0'; text++) {
		const char *digit = strchr(digits, *text);

		if (isspace((unsigned char)*text))
			continue;
		if (digit == NULL || n == 2 * len)
			return false;
		bytes[n / 2] = (uint8_t)(bytes[n / 2] << 4 | (digit - digits));
		n++;
	}
	return n == 2 * len;
}

/* A whole command line or a byte-order mark may precede the token. */
bool jsl_invitation_parse(struct jsl_invitation *ret_i, const char *token)
{
	const char *start = strstr(token, PREFIX);
	struct fields f = {0};

	if (start == NULL ||
	    !read_digits(start + strlen(PREFIX), (uint8_t *)&f, sizeof(f)) ||
	    jsl_get_be32(f.checksum) != checksum_of(&f))
		return false;
	*ret_i = (struct jsl_invitation){.host.port =
						 (uint16_t)(f.port[0] << 8 | f.port[1]),
					 .id = jsl_get_be32(f.id),
					 .expires_s = jsl_get_be32(f.expires_s)};
	memcpy(ret_i->host.ip, f.ip, sizeof(f.ip));
	memcpy(ret_i->key, f.key, sizeof(f.key));
	return true;
}
