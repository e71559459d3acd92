/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The system-call filter: loads the table into the kernel and answers calls outside it.
 * Such a call waits until jsl-box has noted its name and answered EPERM. jsl-box never
 * lets one through, so it need not read the arguments, which the program could change
 * meanwhile.
 */

#include "config.h"

#include "box.h"
#include "filter_table.h"

#include <errno.h>
#include <linux/seccomp.h>
#include <seccomp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>

enum {
	KERNEL_ROOM = 512
}; /* the kernel's structs have 80 and 24 bytes today and may grow */

/** A call that this architecture lacks is skipped. */
static int add(scmp_filter_ctx filter, uint32_t action, const char *call,
	       unsigned int n_conditions, struct scmp_arg_cmp condition)
{
	int nr = seccomp_syscall_resolve_name(call);

	if (nr < 0)
		return 0;
	return seccomp_rule_add_array(filter, action, nr, n_conditions, &condition);
}

static int add_all(scmp_filter_ctx filter)
{
	const struct scmp_arg_cmp none = {0};
	int err = 0;

	for (size_t i = 0; i < box_n_groups; i++)
		for (const char *const *c = box_groups[i].calls; err == 0 && *c; c++)
			err = add(filter, SCMP_ACT_ALLOW, *c, 0, none);
	for (size_t i = 0; err == 0 && i < box_n_conditions; i++) {
		const struct box_condition *c = &box_conditions[i];
		struct scmp_arg_cmp condition = {.arg = c->arg,
						 .op = SCMP_CMP_MASKED_EQ,
						 .datum_a = c->mask,
						 .datum_b = c->value};

		err = add(filter, SCMP_ACT_ALLOW, c->call, 1, condition);
	}
	for (const char *const *c = box_missing; err == 0 && *c != NULL; c++)
		err = add(filter, SCMP_ACT_ERRNO(ENOSYS), *c, 0, none);
	return err;
}

int box_filter_load(int *ret_listener)
{
	scmp_filter_ctx filter = seccomp_init(SCMP_ACT_NOTIFY);
	int err;

	if (filter == NULL)
		return -ENOMEM;
	/*
	 * Calls of other architectures (32-bit, x32) are all denied; the caller is not
	 * killed.
	 */
	err = seccomp_attr_set(filter, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_ERRNO(EPERM));
	if (err == 0)
		err = add_all(filter);
	if (err == 0)
		err = seccomp_load(filter);
	if (err != 0)
		return err;
	*ret_listener = seccomp_notify_fd(filter);
	return *ret_listener < 0 ? -EOPNOTSUPP
				 : 0; /* otherwise nothing would report the call */
}

bool box_filter_take(int listener, uint64_t *ret_id, int *ret_nr)
{
	union {
		struct seccomp_notif notif;
		char room[KERNEL_ROOM];
	} call;

	memset(&call, 0, sizeof(call));
	if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call.notif) < 0)
		return false; /* the caller was killed meanwhile */
	*ret_id = call.notif.id;
	*ret_nr = call.notif.data.nr;
	return true;
}

void box_filter_answer(int listener, uint64_t id)
{
	union {
		struct seccomp_notif_resp resp;
		char room[KERNEL_ROOM];
	} answer;

	memset(&answer, 0, sizeof(answer));
	answer.resp.id = id;
	answer.resp.error = -EPERM;
	(void)ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer.resp);
}

void box_filter_name(int nr, char *name, size_t size)
{
	char *known = seccomp_syscall_resolve_num_arch(SCMP_ARCH_NATIVE, nr);

	if (known != NULL)
		snprintf(name, size, "%s", known);
	else
		snprintf(name, size, "%d", nr);
	free(known);
}
