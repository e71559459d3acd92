/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-pager saves the memory of a stopped process to an image, or restores it (W24). The
 * runner starts it outside the sandbox for each request; see pager_proto.h. It reaches
 * the process only through inherited descriptors, so it needs no privilege and no pid.
 */

#include "config.h"

#include "pager.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

static void set_up(void)
{
	/* A core dump would put the key and unencrypted pages on the disk. */
	if (prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) < 0)
		pager_cannot("disable core dumps");
	signal(SIGXFSZ, SIG_IGN); /* so that a limit on file sizes is reported */
}

int main(void)
{
	struct jsl_pager_request request;
	struct jsl_pager_reply reply = {0};
	struct jsl_pager_files files;
	ssize_t n = recv(JSL_PAGER_FD_CONTROL, &request, sizeof(request), MSG_TRUNC);

	if (n == 0)
		return EXIT_SUCCESS;
	if (n < 0) {
		fputs("jsl-pager is a helper of libjsl, and cannot be run directly\n",
		      stderr);
		return EXIT_FAILURE;
	}
	set_up();
	if (n != sizeof(request))
		pager_fail(-EPROTO, "jsl-pager belongs to another version of libjsl");
	if (request.action != JSL_PAGER_RESTORE) {
		pager_save(&request, &reply, &files);
		explicit_bzero(&request.secret, sizeof(request.secret));
		pager_finish(&reply, &files);
	}
	pager_restore(&request.secret);
	explicit_bzero(&request.secret, sizeof(request.secret));
	pager_finish(&reply, NULL);
}
