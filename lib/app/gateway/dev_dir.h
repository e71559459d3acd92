/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_DEV_DIR_H
#define JSL_GATEWAY_DEV_DIR_H

/*
 * The temporary directory of jsl-gateway --dev. Its file "lock" is locked while the
 * process lives. A process that is killed leaves the directory, and the next one removes
 * it.
 */

#define DEV_DIR_MAX 64 /* bytes of the path */

struct dev_dir {
	char path[DEV_DIR_MAX];
	int lock; /* the descriptor of the file "lock" */
};

/** Remove the directories of this user that are not in use, and make a new one. Returns 0
 * or -errno, with the pattern of the path in @d. */
int dev_dir_init(struct dev_dir *d);

/** Remove the directory with all that is in it. */
void dev_dir_deinit(struct dev_dir *d);

#endif
