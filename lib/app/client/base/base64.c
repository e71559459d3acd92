/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Base64 (RFC 4648, section 4, with padding). The gateway uses it for output that is not
 * UTF-8. Incomplete or wrongly padded groups are errors.
 */

#include "config.h"

#include <ctype.h>
#include <errno.h>
#include <openssl/evp.h>

#include "app/client/base/base64.h"
#include "app/client/base/print.h"

int client_base64_decode(const char *text, size_t len, char **ret_data, size_t *ret_len)
{
	size_t pad = 0;

	if (len % 4 != 0)
		return -EINVAL;
	while (pad < 2 && pad < len && text[len - 1 - pad] == '=')
		pad++;
	/* OpenSSL would also accept white space at the ends, and '=' in the middle. */
	for (size_t i = 0; i < len - pad; i++)
		if (!isalnum((unsigned char)text[i]) && text[i] != '+' && text[i] != '/')
			return -EINVAL;
	*ret_data = client_alloc(len / 4 * 3 + 1);
	*ret_len = len / 4 * 3 - pad;
	EVP_DecodeBlock((unsigned char *)*ret_data, (const unsigned char *)text,
			(int)len);
	return 0;
}

char *client_base64_encode(const void *data, size_t len)
{
	char *text = client_alloc(len / 3 * 4 + 5);

	EVP_EncodeBlock((unsigned char *)text, data, (int)len);
	return text;
}
