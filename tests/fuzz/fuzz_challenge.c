/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the input as another gateway's request for an ACME challenge, and as the response
 * of the reverse proxy. The host and the token must not change the form of the request to
 * the proxy, and only the thumbprint of a successful response may leave the machine.
 */

#include "config.h"

#include <string.h>

#include "app/gateway/functions/challenge_fetch.h"
#include "app/store/model/codec.h"
#include "base/cleanup.h"
#include "fuzz.h"

#define TOKEN	  "the-token-of-the-authority"
#define LOWER	  "abcdefghijklmnopqrstuvwxyz0123456789-"
#define BASE64URL LOWER "ABCDEFGHIJKLMNOPQRSTUVWXYZ_"

static void check_request(const uint8_t *data, size_t size)
{
	jsl_autounref struct jsl_blob *request = jsl_blob_new(data, size), *again = NULL;
	const char *token = NULL;
	jsl_autofree char *host = jsl_challenge_read_request(request, &token);

	if (host == NULL)
		return;
	MUST(host[strspn(host, LOWER ".")] == '\0' &&
	     token[strspn(token, BASE64URL)] == '\0');
	again = jsl_challenge_request(host, token);
	MUST(again != NULL && jsl_blob_len(again) <= size);
	MUST(memcmp((const char *)jsl_blob_data(again) + 1, data + 1,
		    jsl_blob_len(again) - 1) == 0);
}

static void check_response(const char *response)
{
	jsl_autounref struct jsl_blob *thumbprint =
		jsl_challenge_read_response(response, TOKEN);
	const char *body = strstr(response, "\r\n\r\n" TOKEN ".");

	if (thumbprint == NULL)
		return;
	MUST(body != NULL && strncmp(response + strlen("HTTP/1.1"), " 200 ", 5) == 0);
	body += strlen("\r\n\r\n" TOKEN ".");
	MUST(jsl_blob_len(thumbprint) == strlen(body) &&
	     body[strspn(body, BASE64URL)] == '\0');
	MUST(memcmp(jsl_blob_data(thumbprint), body, strlen(body)) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	jsl_autofree char *text = strndup(size > 0 ? (const char *)data : "", size);

	MUST(text != NULL);
	if (size > 0)
		check_request(data, size);
	check_response(text);
	return 0;
}
