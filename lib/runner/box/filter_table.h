/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BOX_FILTER_TABLE_H
#define JSL_BOX_FILTER_TABLE_H

/* The system calls that a box allows; see filter_table.c. */

#include <stddef.h>
#include <stdint.h>

#define BOX_CALLS(...)            \
	(const char *const[])     \
	{                         \
		__VA_ARGS__, NULL \
	}

#define BOX_WHOLE 0xffffffffu /* the mask of an int */

/* The mask of a condition that allows no other flags than these. */
#define BOX_ONLY(flags) (BOX_WHOLE & ~(uint64_t)(flags))

/** Calls that are allowed with any arguments. */
struct box_group {
	const char *reason;
	const char *const *calls; /* ends with NULL */
};

/** A call that is allowed if (argument @arg & @mask) == @value. */
struct box_condition {
	const char *call;
	unsigned int arg; /* the first is 0 */
	uint64_t mask;
	uint64_t value;
	const char *reason;
};

enum box_set {
	BOX_SET_DENIED,
	BOX_SET_ALLOWED,
	BOX_SET_MISSING,	  /* it fails as if the kernel lacked the option */
	BOX_SET_IGNORED,	  /* the call succeeds, and does nothing */
	BOX_SET_IGNORED_IN_SERVER /* and allowed elsewhere */
};

/** An option that getsockopt() may read, and the effect of setsockopt() on it. */
struct box_option {
	int level, name;
	enum box_set set;
};

struct box_table {
	const struct box_group *groups;
	size_t n_groups;
	const struct box_condition *conditions;
	size_t n_conditions;
	const struct box_option *options;
	size_t n_options;
	/* Calls that fail with ENOSYS, as if the kernel lacked them. Ends with NULL. */
	const char *const *missing;
};

extern const struct box_table box_table;
extern const struct box_table box_application_table;

/* ---- only for a sandbox with sockets ---- */

extern const struct box_table box_socket_table;

/** The arguments with which socket() is allowed. The protocol may also be 0. */
struct box_socket {
	int family, type, protocol;
};

extern const struct box_socket box_sockets[];
extern const size_t box_n_sockets;

/** socket() fails for these as if the kernel lacked them. Ends with AF_UNSPEC. */
extern const int box_missing_families[];

#endif
