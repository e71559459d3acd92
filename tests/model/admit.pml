/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * One of five voters has lost its record, and a quorum of the others admits it (R12b).
 * The candidate that holds its lost promise need not be in this quorum. So this candidate
 * must learn of the loss from the promises of others.
 *
 * Modelled: 5 voters that all have promised epoch 1 to voter 0. Voters 0 and 1 ask for
 * epoch 2. Voter 4 loses its record once, before or after it promised. The others crash
 * at any time. Messages are as in promise.pml: sent once, and received at any time, or
 * never.
 *
 * Shown: I1 and I2. Not shown: more epochs; two lost records, which are in successors.pml.
 */
#define QUORUM 3 /* of 5 */
#ifdef WITHOUT_QUORUM_OF_OTHERS
#define ADMITTERS 2
#else
#define ADMITTERS 3 /* a quorum of the 4 others */
#endif

/*
 * Voters promise epoch 2 to candidate 0 or 1. A mask has a bit for each voter. "durable"
 * state survives a crash, "volatile" state does not, and a "sent" message stays in the
 * network.
 */
byte to[5];	  /* durable: 0: promised epoch 1; c + 1: epoch 2 to c; 3: to 0 or 1 */
bit knows[4];	  /* durable: has stored the new record id of voter 4 */
bit camp[2];	  /* volatile: asks for epoch 2 */
bit asked[2];	  /* sent: PREPARE */
byte unaware[2];  /* sent, by candidate: promises that name the old record id, a mask */
byte aware[2];	  /* sent, by candidate: promises that name the new record id, a mask */
bit from_old[2];  /* sent: the promise of voter 4 itself, under its old record id */
bit from_new[2];  /* sent: the promise of voter 4 itself, under its new record id */
byte answered[3]; /* sent to voter 4: masks of voters that admit it, by their to[] */
bit lost, fresh;  /* voter 4 has lost its record; it is not admitted yet */
/* For the invariants: */
byte est;	  /* c + 1 if c was established in epoch 2 */
bit quorum_promised; /* a quorum has promised epoch 2 */
byte late;	  /* mask of voters that acknowledged epoch 1 after that */

#define BIT(i)	 (1 << (i))
#define COUNT(m) (((m) & 1) + (((m) >> 1) & 1) + (((m) >> 2) & 1) + (((m) >> 3) & 1) + \
		  (((m) >> 4) & 1))
#define NOTE_QUORUM                                                                  \
	if                                                                           \
	:: (to[0] > 0) + (to[1] > 0) + (to[2] > 0) + (to[3] > 0) + (to[4] > 0) >=    \
		QUORUM -> quorum_promised = 1                                        \
	:: else                                                                      \
	fi

#define SAY(i, c)                                                                    \
	if                                                                           \
	:: knows[i] -> aware[c] = aware[c] | BIT(i)                                  \
	:: else -> unaware[c] = unaware[c] | BIT(i)                                  \
	fi
#define ASK(c)                                                                       \
	:: d_step { to[c] == 0 -> to[c] = c + 1; camp[c] = 1; asked[c] = 1;          \
		SAY(c, c); NOTE_QUORUM }
/* R1. A voter that is asked again repeats its promise, with the record ids that it knows
 * by then. */
#define PROMISE(i, c)                                                                \
	:: d_step { i != c && asked[c] && (to[i] == 0 || to[i] == c + 1) ->          \
		if                                                                   \
		:: to[i] == 0 && i < 2 -> camp[i] = 0                                \
		:: else                                                              \
		fi;                                                                  \
		to[i] = c + 1; SAY(i, c); NOTE_QUORUM }
#define PROMISE_4(c)                                                                 \
	:: d_step { !fresh && asked[c] && (to[4] == 0 || to[4] == c + 1) ->          \
		to[4] = c + 1;                                                       \
		if                                                                   \
		:: lost -> from_new[c] = 1                                           \
		:: else -> from_old[c] = 1                                           \
		fi;                                                                  \
		NOTE_QUORUM }
/* R2. The old promise counts only if no other promise knows a newer record id. */
#ifdef WITHOUT_CONTRADICTION
#define ENOUGH(c)                                                                    \
	(COUNT(unaware[c] | aware[c]) + (from_old[c] || from_new[c]) >= QUORUM)
#else
#define ENOUGH(c)                                                                    \
	(COUNT(unaware[c]) + from_old[c] >= QUORUM ||                                \
		COUNT(unaware[c] | aware[c]) + from_new[c] >= QUORUM)
#endif
#define ESTABLISH(c)                                                                 \
	:: d_step { camp[c] && ENOUGH(c) -> camp[c] = 0;                             \
		assert(est == 0 || est == c + 1); /* I1 */ est = c + 1 }
#ifdef WITHOUT_STORED
#define CRASH(i) :: d_step { knows[i] = 0 }
#else
#define CRASH(i)
#endif
#define CRASH_CANDIDATE(c) :: d_step { camp[c] -> camp[c] = 0 }

#define LOSE                                                                         \
	:: d_step { !lost -> lost = 1; fresh = 1; to[4] = 0 }
#define ADMIT(i)                                                                     \
	:: d_step { fresh && (answered[to[i]] & BIT(i)) == 0 -> knows[i] = 1;        \
		answered[to[i]] = answered[to[i]] | BIT(i) }
/* Voter 4 takes over the highest promise in the answers. If they have promised epoch 2 to
 * both candidates, the holder is unknown. */
#define ALL_ANSWERS (answered[0] | answered[1] | answered[2])
#define JOIN                                                                         \
	:: d_step { fresh && COUNT(answered[0]) >= ADMITTERS -> fresh = 0; to[4] = 0 } \
	:: d_step { fresh && COUNT(answered[0] | answered[1]) >= ADMITTERS &&        \
		answered[1] != 0 -> fresh = 0; to[4] = 1; NOTE_QUORUM }              \
	:: d_step { fresh && COUNT(answered[0] | answered[2]) >= ADMITTERS &&        \
		answered[2] != 0 -> fresh = 0; to[4] = 2; NOTE_QUORUM }              \
	:: d_step { fresh && COUNT(ALL_ANSWERS) >= ADMITTERS && answered[1] != 0 &&  \
		answered[2] != 0 -> fresh = 0; to[4] = 3; NOTE_QUORUM }
/* I2: voter 0's heartbeat of epoch 1. */
#define BEAT(i)                                                                      \
	:: d_step { to[i] == 0 && (i != 4 || !fresh) && quorum_promised &&           \
		(late & BIT(i)) == 0 -> late = late | BIT(i);                        \
		assert(COUNT(late) < QUORUM) /* I2 */ }

init {
end:
	do
	ASK(0) ASK(1)
	PROMISE(0, 1) PROMISE(1, 0)
	PROMISE(2, 0) PROMISE(2, 1) PROMISE(3, 0) PROMISE(3, 1)
	PROMISE_4(0) PROMISE_4(1)
	ESTABLISH(0) ESTABLISH(1)
	CRASH(0) CRASH(1) CRASH(2) CRASH(3)
	CRASH_CANDIDATE(0) CRASH_CANDIDATE(1)
	LOSE
	ADMIT(0) ADMIT(1) ADMIT(2) ADMIT(3)
	JOIN
	BEAT(0) BEAT(1) BEAT(2) BEAT(3) BEAT(4)
	od
}
