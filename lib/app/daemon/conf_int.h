/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_DAEMON_CONF_INT_H
#define JSL_DAEMON_CONF_INT_H

/*
 * Shared by the parts of the configuration reader:
 *
 *	conf_file.c   reads files; the one place where bytes become text
 *	conf_parse.c  from the text to items: sections, and keys with values
 *	conf_keys.c   the table of keys, with the types and ranges of their values
 *	conf.c        from the items to the struct, and the checks over the whole
 *	conf_apply.c  from the settings of a command line to a text
 *	conf_list.c   from the items to such settings
 *	conf_compare.c  from the items of two files to their differences
 */

#include "app/daemon/conf.h"

/** Where one error goes; only the first is kept. */
struct jsl_conf__error {
	const char *path;
	char *text;
	size_t size;
	bool set;
	bool hides_lines; /* the text is not from a file */
};

/** A section, or a key with its value. */
struct jsl_conf__item {
	size_t parent; /* index of the section that it is in; JSL_CONF__ROOT */
	unsigned int line;
	bool section;
	bool list; /* the value stands in braces: n_values texts, each with its NUL */
	char *name;
	char *text; /* the title of a section, "" for none; the value of a key */
	size_t n_values;
};

#define JSL_CONF__ROOT SIZE_MAX

/** In the order of the file: a section is followed by all that it has. */
struct jsl_conf__items {
	struct jsl_conf__item *list;
	size_t n;
};

/**
 * Write "FILE:LINE: text", or "FILE: text" if @line is 0 because the whole file is meant.
 * Returns -EINVAL, for `return jsl_conf__fail(…)`.
 */
__attribute__((format(printf, 3, 4))) int
jsl_conf__fail(struct jsl_conf__error *err, unsigned int line, const char *fmt, ...);

/**
 * Read a regular file of at most @max bytes as text. Only its owner may have access to a
 * @private file. *@ret_text (given, also on error) has a NUL behind its *@ret_len bytes.
 *
 * Returns 0, -errno (with a line in @err), -ENOMEM.
 */
int jsl_conf__read_file(const char *path, bool private, size_t max, char **ret_text,
			size_t *ret_len, struct jsl_conf__error *err);

/**
 * Turn the *@len bytes of a file at *@text (and a NUL) into UTF-8 without a byte-order
 * mark. With such a mark they may be UTF-16; *@text is then replaced. Returns 0, -EINVAL,
 * -ENOMEM.
 */
int jsl_conf__decode(char **text, size_t *len, struct jsl_conf__error *err);

/**
 * Parse the @len bytes at @text, which a NUL follows, into @items (deinit them, also on
 * error).
 *
 * Returns 0, -EINVAL, -ENOMEM.
 */
int jsl_conf__parse(const char *text, size_t len, struct jsl_conf__items *items,
		    struct jsl_conf__error *err);
void jsl_conf__items_deinit(struct jsl_conf__items *items);

/**
 * The section @name with @title ("" for none), or with a NULL @title the key @name, in
 * the section @parent; JSL_CONF__ROOT if there is none.
 */
size_t jsl_conf__find(const struct jsl_conf__items *items, size_t parent,
		      const char *name, const char *title);

/** Put what @items say into @conf, and check it. Returns 0, -EINVAL, -ENOMEM. */
int jsl_conf__take(struct jsl_conf *conf, const struct jsl_conf__items *items,
		   struct jsl_conf__error *err);

/** Likewise, but without the checks of peers and gateways. */
int jsl_conf__take_settings(struct jsl_conf *conf, const struct jsl_conf__items *items,
			    struct jsl_conf__error *err);

/** One key of a section: its type, its place in the struct, its range. */
enum jsl_conf__kind {
	JSL_CONF__U32,
	JSL_CONF__U64,
	JSL_CONF__HOST, /* an address or a name; addr and name of struct jsl_conf_node */
	JSL_CONF__BOOL,
	JSL_CONF__STR,
	JSL_CONF__ADDR,
	JSL_CONF__LIST, /* texts; max is their number */
	JSL_CONF__WORD	/* one of words; stored as uint32_t */
};

struct jsl_conf__word {
	const char *word;
	uint32_t value;
};

struct jsl_conf__key {
	const char *name;
	enum jsl_conf__kind kind;
	size_t offset; /* into struct jsl_conf, _node, _jdk or _driver */
	uint64_t min, max;
	uint64_t value;			    /* the default of a number or word */
	const char *text;		    /* the default of a string; NULL: none */
	const struct jsl_conf__word *words; /* ends with a NULL word */
	/* For a text, or each of a list: returns the remedy, or NULL if it is good. */
	const char *(*check)(const char *text);
};

struct jsl_conf__section {
	const char *name;
	bool titled;
	const struct jsl_conf__key *keys; /* end with a NULL name */
};

/** All top-level sections; the last has a NULL name. */
extern const struct jsl_conf__section jsl_conf__sections[];

/** The section "jdk" inside of "runner". */
extern const struct jsl_conf__section jsl_conf__jdk;

/** Put the defaults of @keys into @object. Returns 0 or -ENOMEM. */
int jsl_conf__defaults(const struct jsl_conf__key *keys, void *object);

/** Convert the value of @item to that of @key in @object. Returns 0, -EINVAL, -ENOMEM. */
int jsl_conf__set(const struct jsl_conf__key *key, void *object,
		  const struct jsl_conf__item *item, struct jsl_conf__error *err);

/** A decimal number without sign and leading zero. Returns 0, -EINVAL, -ERANGE. */
int jsl_conf__number(uint64_t *ret_n, const char *text);

#endif
