/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_OBJECTS_KIND_H
#define JSL_STORE_OBJECTS_KIND_H

/*
 * The interface between the state machine and one kind of stored object. To add a kind,
 * give it a table in struct jsl_state, write a module that defines this descriptor, and
 * add a row to the table in state_machine.c.
 *
 * In this folder, a function that returns an int returns 0, -ENOMEM or JSL_E_CORRUPT,
 * unless its comment says otherwise.
 */

#include "app/store/objects/snapshot.h"
#include "app/store/state/state.h"

#define JSL_STORE_COMMAND(kind) STORE__COMMAND__KIND__##kind

/* No real time or counter gets this high. Sums of lower values cannot overflow. */
#define JSL_RESTORE_COUNT_MAX (UINT64_C(1) << 55)

struct jsl_command_type {
	Store__Command__Kind kind;
	uint32_t format; /* all voters must know it before a leader appends one (S17) */
	/* May take parts out of @c. The effect @e is all zero at first. */
	int (*apply)(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e);
};

struct jsl_object_kind {
	const struct jsl_command_type *commands;
	size_t n_commands;

	/* Optional. Prepares the tables, which are all zero. */
	int (*init)(struct jsl_state *st);
	/* Frees all objects, even after an error. It must not touch other kinds. */
	void (*deinit)(struct jsl_state *st);
	/* Optional. Called before each command, when st->now_at has advanced. */
	void (*expire)(struct jsl_state *st);

	/* Adds all objects to @s in an order that all voters share, and notes their
	 * number in @head. Returns false without memory. */
	bool (*save)(const struct jsl_state *st, Store__Snapshot *head,
		     struct jsl_state_snapshot *s);
	/* Takes those objects from the start of @rest, and validates them. */
	int (*load)(struct jsl_state *st, const Store__Snapshot *head,
		    ProtobufCBinaryData *rest);
	/* Optional. Adapts the objects of a backup to a new history (S20). The file may
	 * come from anywhere, so this also validates what a leader relies on. */
	int (*restore)(struct jsl_state *st, uint64_t wall_us);

	/* Recounts this kind's part of jsl_state_bytes(). The cost of an object is about
	 * its size in memory, and more than its size in a snapshot (S15). */
	uint64_t (*cost)(const struct jsl_state *st);
	/* Asserts the invariants, in linear time. */
	void (*check)(const struct jsl_state *st);
};

/** Returns 0, because a refused command is not an error of the state. */
static inline int jsl_command_refuse(struct jsl_state_effect *e, Store__Code code)
{
	e->code = code;
	return 0;
}

#endif
