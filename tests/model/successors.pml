/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A majority has lost its records, and an operator has accepted the loss (L30). The admission
 * of the successors keeps I1, also when one of the lost disks comes back (R12).
 *
 * Modelled: 3 voters that have promised epoch 1, with five directories. Voter 0 survives.
 * Voters 1 and 2 each have an old directory and a successor. The old directory of voter 2 is
 * lost at any time, and then its successor starts. The old directory of voter 1 may act at any
 * time, even beside its successor. It never learns that it was replaced, and so never stops.
 * Answers arrive at any later time, or never.
 *
 * Two assumptions have a run that shows that they are needed:
 *  - the epochs of the lost majority are below the time in seconds, which is CLOCK here;
 *  - the old directories that come back are a minority.
 *
 * Left out: leases (stretch.pml), changes of the voters, and a first start.
 *
 * Bounds: epochs up to E, one successor for each of two voters.
 */
#ifndef E
#define E 4
#endif
#define CLOCK 2

/* The directories. A mask has a bit for each. */
#define OLD_1	   1
#define OLD_2	   2
#define NEW_1	   3
#define NEW_2	   4
#define BIT(d)	   (1 << (d))
#define VOTER(d)   ((d) > 2 -> (d) - 2 : (d))
#define REPLACES(d) ((d) > 2 -> BIT((d) - 2) : 0)
#define MAX(a, b)  ((a) > (b) -> (a) : (b))

byte prom[5] = { 1, 1, 1, 0, 0 }; /* durable: the promised epoch; 0 while fresh */
byte replaced[5];		  /* durable: directories with a newer record id, a mask */
bit asks[5];			  /* volatile: is a candidate for its promised epoch */
bit lost;			  /* the old directory of voter 2 */
/* Sent to a successor: */
byte answered[5];		  /* the directories that answered, a mask */
byte highest[5];		  /* their highest promise */
byte told[5];			  /* the directories that they know to be replaced */
byte established[E + 1];	  /* for I1, by epoch: a directory plus 1 */

#ifdef WITHOUT_MINORITY_BACK
#define RUNS(d)	   (d != NEW_2 || lost)
#else
#define RUNS(d)	   (d == OLD_2 -> !lost : (d != NEW_2 || lost))
#endif
#define FRESH(d)   (prom[d] == 0)
/* R12: a directory refuses the messages of a replaced one. */
#ifdef WITHOUT_REFUSAL
#define HEARS(d, from) (VOTER(d) != VOTER(from))
#else
#define HEARS(d, from) (VOTER(d) != VOTER(from) && (replaced[d] & BIT(from)) == 0)
#endif
#define TALK(a, b) (RUNS(a) && RUNS(b) && HEARS(a, b) && HEARS(b, a))

/* Epochs pass the clock only after a successor has taken its promise from the clock. */
#ifdef WITHOUT_BELOW_CLOCK
#define LIMIT E
#else
#define LIMIT (FRESH(NEW_1) && FRESH(NEW_2) -> CLOCK : E)
#endif

/* L30: a successor needs an answer from each other voter, out of a directory that it does not
 * know to be replaced. */
#ifdef WITHOUT_CONTRADICTION
#define VALID(d)   answered[d]
#else
#define VALID(d)   (answered[d] & ~(replaced[d] | told[d]))
#endif
#define OTHER(d)   (3 - VOTER(d))
#ifdef WITHOUT_EVERY_VOTER
#define ADMITTED(d) (VALID(d) & BIT(0))
#else
#define ADMITTED(d) ((VALID(d) & BIT(0)) && (VALID(d) & (BIT(OTHER(d)) | BIT(OTHER(d) + 2))))
#endif
#if defined(WITHOUT_CLOCK)
#define FLOOR(d)   highest[d]
#elif defined(WITHOUT_THEIR_PROMISES)
#define FLOOR(d)   CLOCK
#else
#define FLOOR(d)   MAX(highest[d], CLOCK)
#endif

/* R1, R2: with the promise of d, candidate c has a quorum. */
#define PROMISE(d, c)                                                                \
	:: d_step { asks[c] && !FRESH(d) && prom[d] < prom[c] && TALK(d, c) ->       \
		prom[d] = prom[c]; asks[d] = 0;                                      \
		assert(established[prom[c]] == 0 || established[prom[c]] == c + 1); /* I1 */ \
		established[prom[c]] = c + 1 }

/* L30: each voter stores the record id of the successor before it answers, even a fresh one. */
#ifdef WITHOUT_ALL_STORE
#define STORES(d)  (d == 0)
#else
#define STORES(d)  true
#endif
/* The answer has the record ids that its sender stores. */
#ifdef WITHOUT_THEIR_IDS
#define PASSES_ON(d) 0
#else
#define PASSES_ON(d) replaced[d]
#endif
#define ANSWER(d, to)                                                                \
	:: d_step { FRESH(to) && TALK(d, to) ->                                      \
		replaced[d] = replaced[d] | (STORES(d) -> REPLACES(to) : 0);         \
		answered[to] = answered[to] | BIT(d);                                \
		highest[to] = MAX(highest[to], prom[d]);                             \
		told[to] = told[to] | REPLACES(d) | PASSES_ON(d) }

active [5] proctype directory()
{
end:	do
	:: d_step { RUNS(_pid) && !FRESH(_pid) && prom[_pid] < LIMIT ->
		prom[_pid]++; asks[_pid] = 1 }
	PROMISE(_pid, 0) PROMISE(_pid, OLD_1) PROMISE(_pid, OLD_2)
	PROMISE(_pid, NEW_1) PROMISE(_pid, NEW_2)
	ANSWER(_pid, NEW_1) ANSWER(_pid, NEW_2)
	:: d_step { FRESH(_pid) && ADMITTED(_pid) -> prom[_pid] = FLOOR(_pid);
		replaced[_pid] = replaced[_pid] | told[_pid];
		answered[_pid] = 0; highest[_pid] = 0; told[_pid] = 0 }
	:: d_step { _pid == OLD_2 && !lost -> lost = 1 }
	od
}
