/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_DAEMON_OPTIONS_H
#define JSL_DAEMON_OPTIONS_H

/*
 * The command line of jsl-peer and jsl-gateway. One table has the options of both.
 * Errors are reported in one line on stderr.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define OPTIONS_LIST_MAX 16 /* times that an option may be repeated */

struct options_list {
	const char *items[OPTIONS_LIST_MAX];
	size_t n;
};

struct options {
	const char *config;
	uint64_t id; /* 0: not given */
	const char *data_dir;
	const char *log_dir;
	const char *http;
	struct options_list join;
	struct options_list network;
	struct options_list set;
	const char *listen;
	const char *cluster;
	const char *secret_file;
	const char *restore;
	const char *enroll;
	uint64_t sync; /* 0: not given */
	bool check;
	bool dev;
	bool loopback;
	bool new_voters;
	bool accept_loss;
	bool verbose;
};

/** The name and the help text of a program. */
struct program {
	const char *name;
	enum {
		PROGRAM_PEER = 1 << 0,
		PROGRAM_GATEWAY = 1 << 1
	} which;	  /* selects its options */
	const char *help; /* printed by --help */
};

/**
 * Read the command line into @ret_o.
 *
 * Returns -1 to go on, or the exit status: 0 after --help and --version, 2 after an
 * error.
 */
int options_parse(const struct program *p, int argc, char **argv, struct options *ret_o);

/** Report a wrong command line in one line on stderr. Returns the exit status 2. */
__attribute__((format(printf, 2, 3))) int options_wrong(const struct program *p,
							const char *fmt, ...);

/** The default data directory; $STATE_DIRECTORY, /var/lib/jsl or ~/.local/state/jsl. */
const char *options_state_dir(char *buf, size_t size);

#endif
