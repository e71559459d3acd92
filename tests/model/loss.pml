/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Accepted losses (L30) and a restored backup (L33). Any number of disks may be lost or
 * damaged. When a journal opens, two things must hold:
 *  - it keeps each committed entry that an intact disk has;
 *  - it discards a committed entry only if an operator has agreed to that loss.
 *
 * Modelled: 3 voters. At any time a voter loses its directory, or damage takes the end of its
 * log. An operator may accept the loss of a lacking voter. The whole state of a voter is
 * durable, so restarts change nothing. A leader is a log without a body, as in journal.pml.
 *   -DRESTORE  all voters are fresh, and voter 0 gets a backup. The restore may stop halfway
 *
 * Left out: deposed leaders that go on, late acks and entries that are not synced, which are in
 * journal.pml; the epochs of successors (successors.pml); how damage is found (damage.pml).
 *
 * Bounds: epochs up to E, logs of M entries. Losses have no bound.
 */
#ifndef E
#define E 3
#endif
#ifndef M
#define M 2
#endif

#include "logs.pml"

#define ALL    7
#define BACKUP 1 /* as a log: one entry of epoch 1 */

short log[3];	/* durable */
byte accepted;	/* durable: voters with an accepted loss, a mask */
bit restored;	/* durable: voter 0 has a backup, and knows of no commit since */
#ifdef RESTORE
byte lacking = ALL, epoch = 1;
#else
byte lacking;	/* durable: a mask */
byte epoch;	/* of the newest leader */
#endif
bit open;	/* the journal of that leader */
short lead;	/* its log */
/* For the invariants: */
short com;	/* the committed entries that no opening has discarded */
byte harmed;	/* voters that lost entries and have not caught up, a mask */
byte agreed;	/* those of them whose loss an operator has accepted */
bit restoring;	/* the operator has restored a backup, and the restore has not ended */
hidden short best;
hidden byte i;

#define SET(m, v)   m = m | BIT(v)
#define CLEAR(m, v) m = m & ~BIT(v)

/* L3, L13, L30, L33: true if the states of the voters in m open the journal. */
#ifdef WITHOUT_EVERY_VOTER
#define EVERY(m)    (COUNT(m) >= 2)
#else
#define EVERY(m)    (m == ALL)
#endif
#ifdef WITHOUT_OPERATOR
#define EXCUSED	    true
#else
#define EXCUSED	    (COUNT(lacking & ~accepted) <= 1 || restored)
#endif
#define ENOUGH(m)   (COUNT(m & ~lacking) >= 2 || (EVERY(m) && EXCUSED))
/* L30: the best log wins, even that of a lacking voter. */
#ifdef WITHOUT_BEST_LOG
#define BETTER(v)   (best == 0)
#else
#define BETTER(v)   AHEAD(log[v], best)
#endif

inline opening(m)
{
	best = 0;
	for (i : 0 .. 2) {
		best = (IN(m, i) && BETTER(i) -> log[i] : best)
	}
	for (i : 0 .. 2) {
		assert(IN(harmed, i) || MATCH(log[i], com) <= MATCH(best, com))
	}
	assert(MATCH(best, com) == LEN(com) || agreed != 0 || restoring);
	com = PRE(com, MATCH(best, com));
	lead = best; epoch++; open = 1
}

/* L5, L13: a majority of whole voters has the leader's first n entries. */
#define HAS(v, n)   (!IN(lacking, v) && MATCH(log[v], lead) >= n)
#define COMMIT(n)                                                                    \
	:: d_step { open && n > LEN(com) && EPOCH_OF(lead, n - 1) == epoch &&        \
		HAS(0, n) + HAS(1, n) + HAS(2, n) >= 2 ->                            \
		assert(PRE(lead, LEN(com)) == com); /* J1 */                         \
		com = PRE(lead, n) }

inline harm(v)
{
	SET(harmed, v);
	restored = restored && v != 0; restoring = restoring && v != 0
}

active [3] proctype voter()
{
end:	do
	/* L6 */
	:: d_step { open && MATCH(log[_pid], lead) < LEN(lead) ->
		log[_pid] = PRE(lead, MATCH(log[_pid], lead) + 1) }
	/* L33: the restore ends when voter 0 learns of a commit. */
	:: d_step { _pid == 0 && MATCH(log[0], com) > LEN(BACKUP) -> restoring = 0;
#ifndef WITHOUT_RESTORE_ENDS
		restored = 0
#endif
	}
	/* L13. An accepted loss ends when the voter is whole. */
	:: d_step { open && IN(harmed | lacking, _pid) && MATCH(log[_pid], lead) == LEN(lead) ->
#ifndef WITHOUT_ACCEPTED_ONCE
		CLEAR(accepted, _pid);
#endif
		CLEAR(lacking, _pid); CLEAR(harmed, _pid); CLEAR(agreed, _pid) }
	/* The directory is lost. */
	:: d_step { log[_pid] = 0; harm(_pid);
		SET(lacking, _pid); CLEAR(accepted, _pid); CLEAR(agreed, _pid) }
	/* L31: damage takes the last entry. */
	:: d_step { log[_pid] != 0 -> log[_pid] = PRE(log[_pid], LEN(log[_pid]) - 1); harm(_pid);
#ifndef WITHOUT_DAMAGE_FOUND
		SET(lacking, _pid)
#endif
	}
#ifndef RESTORE
	/* L30: an operator accepts the loss. The voter stays lacking. */
	:: d_step { IN(lacking, _pid) -> SET(accepted, _pid); SET(agreed, _pid);
#ifdef WITHOUT_STAYS_LACKING
		CLEAR(lacking, _pid)
#endif
	}
#endif
	od
}

#ifdef RESTORE
/* L33: the record is written last. */
inline write_snapshot()
{
	log[0] = BACKUP
}

inline write_record()
{
	restored = 1; com = BACKUP; CLEAR(lacking, 0); CLEAR(harmed, 0)
}

active proctype restore()
{
#ifdef WITHOUT_RECORD_LAST
	d_step { write_record() }
end:	d_step { restored && !open -> write_snapshot(); restoring = 1 }
#else
	d_step { write_snapshot() }
end:	d_step { log[0] == BACKUP -> write_record(); restoring = 1 }
#endif
}
#endif

#define OPEN(m) :: d_step { epoch < E && ENOUGH(m) -> opening(m) }

active proctype leader()
{
end:	do
	OPEN(3) OPEN(5) OPEN(6) OPEN(ALL)
	COMMIT(1) COMMIT(2) COMMIT(3)
	:: d_step { open && LEN(lead) < M -> lead = WITH(lead, epoch) }
	od
}
