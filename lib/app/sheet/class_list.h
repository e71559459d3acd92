/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SHEET_CLASS_LIST_H
#define JSL_SHEET_CLASS_LIST_H

/* Reads a list of names, and gives each person the name of a key of their own. */

#include "app/sheet/key_name.h"
#include "app/sheet/layout.h"

struct jsl_person {
	struct jsl_key_name key;
	char *name;
	size_t row; /* its index in the table */
};

struct jsl_class_list {
	struct jsl_csv csv;
	struct jsl_layout layout;
	struct jsl_person *people; /* in the order of their rows */
	size_t n_people;
	void *by_key; /* a tree of tsearch() */
};

struct jsl_class_list_opts {
	struct jsl_chosen_columns columns;
	const char *prefix; /* of each key; may be "" */
	size_t cells_max;   /* rows times columns, which limits the time to read a list */
};

/**
 * Read the file @data into @list, which is all zero. Notes tell the user how the file was
 * read. Deinitialise the list after an error, too.
 *
 * Returns 0; -EINVAL with a message in @report; -E2BIG above cells_max; -ENOMEM.
 */
int jsl_class_list_parse(struct jsl_class_list *list, struct jsl_bytes data,
			 const struct jsl_class_list_opts *opts,
			 struct jsl_sheet_report *report);
void jsl_class_list_deinit(struct jsl_class_list *list);

#define jsl_auto_class_list __attribute__((cleanup(jsl_class_list_deinit)))

/** The person (borrowed) who has this @key, or NULL. */
const struct jsl_person *jsl_class_list_find(const struct jsl_class_list *list,
					     const char *key);

/** Add a person whose @key is valid and new. people[] must have room. Returns 0 or
 * -ENOMEM. */
int jsl_class_list_add(struct jsl_class_list *list, const char *key, const char *name,
		       size_t row);

#endif
