/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Leases of different lengths (R18). R3, R5 and R12b still give I4 when heartbeats carry
 * different D, when voters raise and lower their stored D, and when leases go on during a save.
 *
 * Modelled: voter 0 leads, and voters 1 and 2 follow. A rival asks the followers for the next
 * epoch, and leads as soon as it has a quorum of promises. Each heartbeat has a short or a long
 * D, and arrives at any later time, or never. Each ack counts at once. A save takes any time,
 * and a crash may undo it. Time is as in lease.pml.
 *   -DLOSS  voter 2 loses its record once, and the others admit it (R12b)
 *   -DFIVE  with -DLOSS: two more voters never hear the leader. They store the short D, admit
 *           voter 2 and promise to the rival
 *
 * Left out: R9, R10, R13 and a leader that restarts or promises to the rival, which are in
 * lease.pml; the reasons for a change of D, because I4 does not depend on them.
 *
 * Bounds: two lengths and one change of leader. Time, crashes and changes of D have no bound.
 */
#define SHORT 1
#ifndef LONG
#define LONG 3
#endif
#ifdef FIVE /* of the three voters in the model, a quorum needs so many: */
#define ACKS	  3
#define PROMISES  1
#define ADMITTERS 1
#else
#define ACKS	  2
#define PROMISES  2
#define ADMITTERS 2
#endif

/* A voter is saving while its two records differ. */
typedef record {
	byte d = SHORT;
	bit to_rival
};
record disk[3], memory[3];
byte lease[3];	      /* ticks left of the lease that the voter has granted */
byte quiet[3];	      /* ticks left of its silence (R5, R12b) */
byte beat[LONG + 1];  /* sent, by D: ticks left of the newest heartbeat */
byte worth[3];	      /* sent, by voter: ticks for which its acks count */
bit promised[3];      /* sent: PROMISE */
#ifdef WITHOUT_OWN_D
byte newest = SHORT;  /* the D of the newest heartbeat */
#endif
bit lost, fresh;      /* voter 2 has lost its record; it is not admitted yet */
bit knows[2];	      /* durable: has stored the new record id of voter 2 */
byte longest;	      /* sent to voter 2: the longest D in the answers */
byte worth_lost;      /* sent: like worth[], by the lost record of voter 2 */
byte worth_unaware;   /* sent: like worth[], by acks of voter 1 without the new id */

#define MIN(a, b)  ((a) < (b) -> (a) : (b))
#define MAX(a, b)  ((a) > (b) -> (a) : (b))
#define DEC(x)	   x = MAX(x, 1) - 1
#define IDLE(v)	   (disk[v].d == memory[v].d && disk[v].to_rival == memory[v].to_rival)
#define VOTES(v)   (v != 2 || !fresh)

/* R12: an ack of the lost record does not count beside an ack that names the new record. */
#if defined(WITHOUT_CONTRADICTION)
#define NAMES_NEW(span) false
#elif defined(WITHOUT_IN_EACH_ACK)
#define NAMES_NEW(span) (knows[1] && span == LONG)
#else
#define NAMES_NEW(span) knows[1]
#endif
#define QUORUM(a, b, c) ((a > 0) + (b > 0) + (c > 0) >= ACKS)
#define LEADS	   (QUORUM(worth[0], worth[1], worth[2]) ||                          \
		    QUORUM(worth[0], worth_unaware, worth_lost))
#define CHECK	   assert(!LEADS || promised[1] + promised[2] < PROMISES) /* I4 */

/* R18: during a save, a voter uses only what both of its records allow. */
#ifdef WITHOUT_BOTH_D
#define STORED(v)  disk[v].d
#else
#define STORED(v)  MIN(disk[v].d, memory[v].d)
#endif
#ifdef WITHOUT_BOTH_PROMISES
#define FOLLOWS(v) (!disk[v].to_rival)
#else
#define FOLLOWS(v) (!disk[v].to_rival && !memory[v].to_rival)
#endif
/* R3, R18: a longer D is durable before it is sent or granted. */
#ifdef WITHOUT_STORED_TO_SEND
#define MAY_SEND(span) true
#else
#define MAY_SEND(span) (span <= STORED(0))
#endif
#ifdef WITHOUT_STORED_TO_GRANT
#define MAY_GRANT(v, span) (span <= memory[v].d)
#else
#define MAY_GRANT(v, span) (span <= STORED(v))
#endif
/* R18: the stored D goes down only after the silence, and after all longer leases. */
#if defined(WITHOUT_SILENCE_OVER)
#define MAY_LOWER(v) (lease[v] <= SHORT)
#elif defined(WITHOUT_LEASES_OVER)
#define MAY_LOWER(v) (quiet[v] == 0)
#else
#define MAY_LOWER(v) (quiet[v] == 0 && lease[v] <= SHORT)
#endif

/* R3: a lease never gets shorter, and an ack counts with the D of its own heartbeat. */
inline grant(v, span)
{
#ifdef WITHOUT_NEVER_SHORTER
	lease[v] = span;
#else
	lease[v] = MAX(lease[v], span);
#endif
#ifdef WITHOUT_OWN_D
	worth[v] = MAX(worth[v], beat[span] + newest - span);
#else
	worth[v] = MAX(worth[v], beat[span]);
#endif
#ifdef LOSS
	if
	:: v == 1 && !NAMES_NEW(span) -> worth_unaware = MAX(worth_unaware, beat[span])
	:: else
	fi;
#endif
	CHECK
}

inline send(span)
{
#ifdef WITHOUT_OWN_D
	newest = span;
#endif
	beat[span] = span;
	grant(0, span)
}

inline age(v)
{
	DEC(lease[v]); DEC(quiet[v]); DEC(worth[v])
}

active [3] proctype saves()
{
end:	do
	:: d_step { VOTES(_pid) && IDLE(_pid) && disk[_pid].d == SHORT -> memory[_pid].d = LONG }
	:: d_step { VOTES(_pid) && IDLE(_pid) && MAY_LOWER(_pid) -> memory[_pid].d = SHORT }
	:: d_step { !IDLE(_pid) ->
		disk[_pid].d = memory[_pid].d; disk[_pid].to_rival = memory[_pid].to_rival }
	od
}

proctype follower(byte v)
{
end:	do
	:: d_step { VOTES(v) && FOLLOWS(v) && beat[SHORT] > 0 -> grant(v, SHORT) }
	:: d_step { VOTES(v) && FOLLOWS(v) && beat[LONG] > 0 && MAY_GRANT(v, LONG) ->
		grant(v, LONG) }
	/* R1: the promise is stored first, and then sent. */
	:: d_step { VOTES(v) && IDLE(v) && lease[v] == 0 && quiet[v] == 0 ->
		memory[v].to_rival = 1 }
	:: d_step { disk[v].to_rival -> promised[v] = 1; CHECK }
	/* R5: a restart. */
	:: d_step { VOTES(v) -> memory[v].d = disk[v].d; memory[v].to_rival = disk[v].to_rival;
		lease[v] = 0; quiet[v] = disk[v].d }
	od
}

#ifdef LOSS
/* R12b. A record that has promised to the rival is not lost here; admit.pml has that case. */
#ifdef WITHOUT_THEIR_LEASE
#define WAIT SHORT
#else
#define WAIT longest
#endif
inline admit(v)
{
	knows[v] = 1; longest = MAX(longest, disk[v].d)
}

proctype admission()
{
end:	do
	:: d_step { !lost && !disk[2].to_rival -> lost = 1; fresh = 1;
		worth_lost = worth[2]; worth[2] = 0; lease[2] = 0; quiet[2] = 0;
		disk[2].d = SHORT; memory[2].d = SHORT; memory[2].to_rival = 0 }
	:: d_step { fresh && IDLE(0) -> admit(0) }
	:: d_step { fresh && IDLE(1) -> admit(1) }
	:: d_step { fresh && knows[0] + knows[1] >= ADMITTERS -> fresh = 0;
		disk[2].d = WAIT; memory[2].d = WAIT; quiet[2] = WAIT; longest = 0 }
	od
}
#endif

init {
	atomic {
		run follower(1); run follower(2);
#ifdef LOSS
		run admission()
#endif
	}
end:	do
	:: d_step { send(SHORT) }
	:: d_step { MAY_SEND(LONG) -> send(LONG) }
	:: d_step { age(0); age(1); age(2); DEC(beat[SHORT]); DEC(beat[LONG]);
		DEC(worth_lost); DEC(worth_unaware) }
	od
}
