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

/*
 * tmpfs counts user attributes against its limit of files, but not ACLs. The filter
 * cannot tell them apart, so it allows only values of less than 1024 bytes.
 */
#define BOX_LONG_VALUE (~UINT64_C(1023))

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

/** A command of fcntl or ioctl that libraries try routinely, and so is not reported. */
struct box_probe {
	const char *call;
	uint32_t command;
	int err; /* 0: it succeeds, and does nothing */
	const char *reason;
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
	const char *const *ignored; /* they succeed, and do nothing; ends with NULL */
	const struct box_probe *probes;
	size_t n_probes;
};

extern const struct box_table box_table;
extern const struct box_table box_application_table;
extern const struct box_table box_volume_table;

/* ---- only for an application ---- */

/* The last call of Linux 6.1. Later calls fail with ENOSYS, as they do on that kernel. */
#define BOX_LAST_COMPARED_CALL 450

/** Calls that a container would allow, but that fail with @err and are reported. */
struct box_refusal {
	int err;
	const char *reason;
	const char *const *calls; /* ends with NULL */
};

/** Returns the row of filter_refusals.c that has @call, or NULL. */
const struct box_refusal *box_refusal_of(const char *call);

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
