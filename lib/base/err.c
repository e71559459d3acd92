/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The texts of all errors, and the version.
 */

#include "config.h"

#include <string.h>

#include <jsl/err.h>

#include "base/util.h"

static const struct {
	int err;
	const char *text;
} texts[] = {
	{JSL_E_MALFORMED, "malformed message"},
	{JSL_E_VERSION, "unknown wire version"},
	{JSL_E_CLUSTER, "belongs to another cluster"},
	{JSL_E_CONFIG, "configurations contradict each other"},
	{JSL_E_LIMIT, "limit exceeded"},
	{JSL_E_BUSY, "another process runs under this id"},
	{JSL_E_SANDBOX, "sandbox cannot be set up"},
	{JSL_E_NO_JDK, "no usable JDK"},
	{JSL_E_CORRUPT, "durable record is corrupt"},
	{JSL_E_CLEAR, "the sender uses no secret, this node has one"},
	{JSL_E_SEALED, "the sender uses a secret, this node has none"},
	{JSL_E_SECRET, "the sender uses another secret"},
	{JSL_E_FORGED, "authentication failed"},
	{JSL_E_REPLAYED, "received before"},
	{JSL_E_STALE, "sent before the sender restarted"},
	{JSL_E_UNBOUND, "meant for another node, or for this one before its restart"},
	{JSL_E_HEADERS, "this program needs a newer libjsl than " PACKAGE_VERSION},
	{JSL_E_HISTORY, "belongs to another history"},
	{JSL_E_UNKNOWN, "no result in time: the outcome of the write is unknown"},
	{JSL_E_TOO_OLD, "a voter runs libjsl 0.2 or older: upgrade all voters"},
};

const char *jsl_strerror(int err)
{
	const char *text;

	for (size_t i = 0; i < JSL_COUNT(texts); i++)
		if (texts[i].err == err)
			return texts[i].text;
	text = strerrordesc_np(err < 0 ? -err : err);
	return text != NULL ? text : "unknown error";
}

const char *jsl_version(void)
{
	return PACKAGE_VERSION;
}
