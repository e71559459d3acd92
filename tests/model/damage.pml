/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A voter tells damage from a torn write (L12, L31), and keeps damaged files (L32):
 *  - a power cut alone never makes the voter lacking;
 *  - a voter that runs and is not lacking has each batch that a note has named. After a clean
 *    stop it has all batches;
 *  - a start never replaces a damaged file without a link to it.
 *
 * Modelled: one voter with one journal file. The power may fail between any two steps, also
 * during a start. It tears the batch and the note that are being written. While the voter is
 * down, damage may take the end of the file. Each start replaces the file.
 *
 * Left out: snapshots, several files, and a bad batch before a good one, which needs no note.
 *
 * Bounds: N batches. Starts, power cuts and damage have no bound.
 */
#define N 3

byte batches;	/* durable: the good batches of the file */
bit writing;	/* one more is being written */
byte note;	/* durable: the batch that the note names; 0 if it is missing or torn */
bit stale;	/* durable: the note names a file that was replaced */
bit lacking;	/* durable: the record */
bit linked;	/* durable: the file has a link in damaged-BOOT */
/* For the invariants: */
byte owed;	/* the batches whose loss must be noticed */
bit damaged;	/* damage has taken batches from this file */

#ifdef WITHOUT_DURABLE_BATCH
#define NAMED (batches + writing)
#else
#define NAMED batches
#endif
#if defined(WITHOUT_NOTE)
#define FINDS_DAMAGE false
#elif defined(WITHOUT_FILE_NAMED)
#define FINDS_DAMAGE (batches < note)
#elif defined(WITHOUT_TORN_NOTE)
#define FINDS_DAMAGE (!stale && (batches < note || (note == 0 && batches > 0)))
#else
#define FINDS_DAMAGE (!stale && batches < note)
#endif

inline write_note()
{
	note = NAMED; stale = 0; owed = batches
}

/* A start replaces the file. Its batches have no note until the next one is written. */
inline replace()
{
	stale = 1; damaged = 0; linked = 0;
	owed = (lacking -> 0 : owed)
}

#define OR_POWER_CUT(step) if :: step :: goto down fi

active proctype voter()
{
running:
	do
	:: !writing && batches < N -> writing = 1
	:: d_step { writing -> writing = 0; batches++ }
	:: d_step { write_note() }
	:: lacking = 0 /* L13 */
	:: !writing -> /* a clean stop */
#ifndef WITHOUT_NOTE_AT_STOP
		write_note();
#endif
		owed = batches; goto down
	:: goto down
	:: note = 0; owed = 0; goto down /* the power fails while the note is written */
	od;
down:
	writing = 0;
	do
	:: d_step { batches > 0 -> batches--; damaged = 1 }
	:: break
	od;
	if
	:: FINDS_DAMAGE ->
		assert(damaged);
#ifndef WITHOUT_LINK
		OR_POWER_CUT(linked = 1);
#endif
#ifdef WITHOUT_RECORD_FIRST
		OR_POWER_CUT(replace());
		OR_POWER_CUT(lacking = 1; owed = 0)
#else
		OR_POWER_CUT(lacking = 1);
		assert(linked);
		OR_POWER_CUT(replace())
#endif
	:: else ->
		OR_POWER_CUT(replace());
		assert(lacking || batches >= owed);
		owed = 0
	fi;
	goto running
}
