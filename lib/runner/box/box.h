/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BOX_H
#define JSL_BOX_H

/*
 * The parts of jsl-box: its options, and the steps before, beside and after java. A step
 * before java that fails ends the process through box_die().
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "box_proto.h"

struct box_opts {
	bool sandbox;	     /* false: isolation "none" */
	bool own_dir;	     /* without a sandbox: new directories below /tmp */
	uint64_t disk_bytes; /* of /tmp */
	uint64_t inodes;
	uint64_t processes; /* includes the threads of the JVM itself */
	uint64_t data_bytes;
	uint64_t rss_bytes; /* of all processes together */
	long cores;
	char **command; /* NULL-terminated, [0] is java */
};

/** Send @m to the runner. */
void box_send(const struct jsl_box_message *m);

/** Report that @layer failed, and exit. */
void box_die(const char *layer, int err) __attribute__((noreturn));

/**
 * Set up what java inherits: its directories, limits, and no privileges. Returns a
 * descriptor that can write to the directory of the classes, or -1 in the mode "none".
 */
int box_set_up(const struct box_opts *o);

/** Write a file into @dir for each CLASS field in the file @from. Returns 0 or -errno. */
int box_write_classes(int from, int dir);

/**
 * Start java. In a sandbox it runs behind the filter, and *@ret_listener receives its
 * denied calls; otherwise it is -1.
 */
pid_t box_start(const struct box_opts *o, int *ret_listener);

/**
 * Load the filter for this process and its children: calls outside the table are denied.
 * Returns 0 with a descriptor that receives the denied calls, or -errno.
 */
int box_filter_load(int *ret_listener);

/** Answer the denied call that waits. Returns false if its caller has ended. */
bool box_filter_answer(int listener, int *ret_nr);

/** Write the name of a system call, or its number if it has none. */
void box_filter_name(int nr, char *name, size_t size);

/**
 * Add up the memory and the CPU time of all processes but this one; without a sandbox,
 * of @java alone. Returns false, with errno, if the processes cannot be seen.
 */
bool box_measure(const struct box_opts *o, pid_t java, struct jsl_box_usage *ret_usage);

/** Kill all processes that java left behind. The caller reaps them. */
void box_kill_rest(const struct box_opts *o);

/** Remove the directory of box_opts.own_dir, if there is one. */
void box_remove_dir(void);

#endif
