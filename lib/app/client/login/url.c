/* SPDX-License-Identifier: BSD-2-Clause */
/* The URLs of gateways; see url.h. The parser is the one that also sends the requests. */

#include "config.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <curl/curl.h>
#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/print.h"
#include "app/client/login/url.h"
#include "base/cleanup.h"

/* A part of the URL @text (given). It is empty if the part is missing or @text is
 * invalid. */
static char *part_of(const char *text, CURLUPart which)
{
	jsl_autofree char *whole =
		client_format("%s%s", strstr(text, "://") != NULL ? "" : "http://", text);
	CURLU *url = curl_url();
	char *part = NULL, *copy;

	if (curl_url_set(url, CURLUPART_URL, whole, 0) == CURLUE_OK)
		(void)curl_url_get(url, which, &part, CURLU_NO_DEFAULT_PORT);
	copy = client_format("%s", part != NULL ? part : "");
	curl_free(part);
	curl_url_cleanup(url);
	for (char *at = copy; which == CURLUPART_HOST && *at != '\0'; at++)
		*at = (char)tolower((unsigned char)*at);
	return copy;
}

char *client_url_normalize(const char *text)
{
	jsl_autofree char *scheme = part_of(text, CURLUPART_SCHEME);
	jsl_autofree char *host = part_of(text, CURLUPART_HOST);
	jsl_autofree char *zone = part_of(text, CURLUPART_ZONEID);
	jsl_autofree char *port = part_of(text, CURLUPART_PORT);
	jsl_autofree char *path = part_of(text, CURLUPART_PATH);

	if (strpbrk(text, "@?#") != NULL || *zone != '\0' ||
	    (strcmp(scheme, "http") != 0 && strcmp(scheme, "https") != 0))
		return NULL;
	while (client_ends_with(path, "/"))
		path[strlen(path) - 1] = '\0';
	return client_format("%s://%s%s%s%s", scheme, host, *port != '\0' ? ":" : "",
			     port, path);
}

bool client_url_equal(const char *a, const char *b)
{
	jsl_autofree char *first = client_url_normalize(a);
	jsl_autofree char *second = client_url_normalize(b);

	return first != NULL && second != NULL && strcmp(first, second) == 0;
}

bool client_url_is_loopback(const char *text)
{
	jsl_autofree char *host = part_of(text, CURLUPART_HOST);
	uint8_t address[4];

	if (inet_pton(AF_INET, host, address) == 1)
		return address[0] == IN_LOOPBACKNET;
	return strcmp(host, "localhost") == 0 || strcmp(host, "[::1]") == 0;
}
