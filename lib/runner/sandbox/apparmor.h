/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_SANDBOX_APPARMOR_H
#define JSL_RUNNER_SANDBOX_APPARMOR_H

/**
 * Tell why AppArmor has probably refused a sandbox, and the remedy. @failure is what
 * bubblewrap or jsl-box said. The files of the kernel and of AppArmor are below @root,
 * which is "" outside tests.
 *
 * Returns static text to append, or "" if AppArmor is not the cause.
 */
const char *jsl_runner__apparmor_hint(const char *root, const char *failure);

#endif
