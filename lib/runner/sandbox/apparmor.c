/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Refusals of AppArmor; see apparmor.h. Ubuntu 24.04 and later restrict user namespaces
 * of programs without a profile. Ubuntu 25.04 and later have a profile for bwrap, but it
 * denies all capabilities to what bwrap starts, and jsl-box needs three of them.
 */

#include "config.h"

#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/util.h"
#include "runner/sandbox/apparmor.h"

#define REMEDY "; load the profile of jsl: apparmor_parser -r /etc/apparmor.d/jsl"

static bool is_refusal(const char *failure)
{
	static const char *const texts[] = {"ermission denied", "not permitted",
					    "No permissions"};

	for (size_t i = 0; i < JSL_COUNT(texts); i++)
		if (strstr(failure, texts[i]) != NULL)
			return true;
	return false;
}

/** True if the file exists and, unless @value is '\0', begins with @value. */
static bool has_file(const char *root, const char *path, char value)
{
	char full[256], first = '\0';
	jsl_autoclose int fd = -1;

	snprintf(full, sizeof(full), "%s%s", root, path);
	fd = open(full, O_RDONLY | O_CLOEXEC);
	return fd >= 0 && (value == '\0' || (read(fd, &first, 1) == 1 && first == value));
}

const char *jsl_runner__apparmor_hint(const char *root, const char *failure)
{
	if (!is_refusal(failure))
		return "";
	if (has_file(root, "/proc/sys/kernel/apparmor_restrict_unprivileged_userns", '1'))
		return " (AppArmor restricts user namespaces" REMEDY ")";
	if (has_file(root, "/sys/module/apparmor/parameters/enabled", 'Y') &&
	    has_file(root, "/etc/apparmor.d/bwrap-userns-restrict", '\0'))
		return " (AppArmor's profile of bwrap denies capabilities" REMEDY ")";
	return "";
}
