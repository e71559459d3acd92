/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_NODE_DISK_H
#define JSL_NODE_DISK_H

/* Connects the journal's core to its files: the start, the writes and their results. */

#include <jsl/journal.h>

#include "io/journal_disk.h"
#include "node/node_int.h"

/**
 * After the record is opened, and before it is saved: refuses a journal without a record,
 * unless the loss is accepted. @given: the journal in the options, or NULL.
 */
int jsl_node__disk_check(struct jsl_node *n, const struct jsl_node_journal *given,
			 const struct jsl_node_errmsg *to);
/** Reads the files, and changes nothing. @ret_found must be freed in any case. */
int jsl_node__disk_open(struct jsl_node *n, const struct jsl_node_journal *journal,
			struct jsl_io_journal_found *ret_found,
			const struct jsl_node_errmsg *to);
/** Notes damage in the record, and prepares the files for writing. */
int jsl_node__disk_begin(struct jsl_node *n, const struct jsl_io_journal_found *found,
			 const struct jsl_node_errmsg *to);
/** Begins to write the flags, the entries and the snapshot of @up. */
void jsl_node__disk_update(struct jsl_node *n, const struct jsl_journal_update *up);
/** The bits of enum jsl_node_condition that concern the disk. The node steps after each
 * change. */
uint32_t jsl_node__disk_conditions(const struct jsl_node *n);
void jsl_node__disk_close(struct jsl_node *n);

#endif
