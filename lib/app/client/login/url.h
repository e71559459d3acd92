/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_LOGIN_URL_H
#define JSL_CLIENT_LOGIN_URL_H

/* Compares the URLs of gateways. As in requests, the default scheme is http. */

#include <stdbool.h>

/**
 * @text with a lower-case host, and without a default port or final slashes (given). NULL
 * if it is not an http or https URL, or if it has a user, a query or a fragment.
 */
char *client_url_normalize(const char *text);

/** Whether both URLs are valid, and have the same scheme, host, port and path. */
bool client_url_equal(const char *a, const char *b);

/** Whether requests to the URL @text stay on this machine. */
bool client_url_is_loopback(const char *text);

#endif
