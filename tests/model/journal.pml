/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The journal: what is committed is never lost and all apply the same
 * sequence (J1, J2), with crashes that lose what was not synced, deposed leaders that go
 * on, a new leader that lacks entries, lost logs, and voters changed one at a time.
 *
 * Modelled: 3 nodes, 0 to 2. Of the election only what the log rests on: an epoch is led
 * by one node at most (I1, promise.pml, voters.pml), and a promise binds for ever (R1). The leader of
 * an epoch is a log without a body: it never crashes and never learns that it was deposed,
 * which permits more than any real one does; its disk is a voter's like the others'. So
 * who leads does not matter, nor who wins phase 1. What was sent may arrive at any later
 * time, more than once, or never. An entry is committed as soon as enough voters have sent
 * their acks, whoever has got them. Each voter has what it received and what is durable; a
 * sync may end at any time, a crash takes back the difference.
 *
 * Bounds: E epochs, logs of M entries (3 at most). Abstracted away: time and leases
 * (lease.pml), R12 but for its result; entries come one at a time.
 *   -DANEW    a leader begins its synchronisation anew, with what it has fetched (L3)
 *   -DLISTS=1 the voters {0 1 2} become {0 1}, then {0};  =2: {0}, {0 1}, {0 1 2} (L20)
 *   -DLISTS=3 -DCHANGES=1: {0 1}, {0 1 2}; =1 -DCHANGES=1: {0 1 2}, {0 1}
 *   -DLISTS=4 {0 1}, {0 1 2}, {1 2}: a voter is replaced
 *   -DLOSS    node 2 loses its log and its record, any number of times (L13)
 *   -DSNAPSHOT the first entry may come as a snapshot (L16)
 *   -DSYNCED  what is received is durable at once, for fewer states
 * -DWITHOUT_x removes a rule: an assertion must fail.
 */
#ifndef E
#define E 3
#endif
#ifndef M
#define M 2
#endif

#include "logs.pml"

/* The tag of an entry VOTERS is the number of the list that it brings. */
#define HAS_LIST(l, k) ((ENT(l, 0) >> 3) == k || (ENT(l, 1) >> 3) == k || (ENT(l, 2) >> 3) == k)

byte prom[3];	      /* durable: the promised epoch */
short dur[3], vol[3]; /* the log: durable; received */
byte said[3];	      /* sent: STATE, by epoch */
byte ack[3];	      /* sent: up to where, 2 bits an epoch */
short plog[E + 1];    /* the leader's log, by epoch; until it is open, the best it heard of */
bit open[E + 1];
short com;	      /* what was ever committed */
#ifdef LISTS
byte cfg[3];	      /* durable: the number of the list that the node has adopted */
byte cur[E + 1];      /* and the leader */
byte told[3];	      /* sent: that it has adopted list 1, by epoch */
#endif
#ifdef LOSS
bit lost;	      /* L13: node 2 may lack what it acknowledged */
byte whole_e, whole_i; /* until it has that much of that leader's log */
#endif
short x; /* for SWAP; 0 */

#define AT(e)	      (2 * ((e) - 1))
#define ACKED(v, e)   ((ack[v] >> AT(e)) & 3)
#define SAID(e)	      (((said[0] >> e) & 1) + 2 * ((said[1] >> e) & 1) + 4 * ((said[2] >> e) & 1))

#ifdef LISTS
#ifndef CHANGES
#define CHANGES 2
#endif
#if LISTS == 4
#define LIST(k)	      ((k) == 0 -> 3 : ((k) == 1 -> 7 : 6))
#elif LISTS == 1
#define LIST(k)	      ((k) == 0 -> 7 : ((k) == 1 -> 3 : 1))
#elif LISTS == 2
#define LIST(k)	      ((k) == 0 -> 1 : ((k) == 1 -> 3 : 7))
#else
#define LIST(k)	      ((k) == 0 -> 3 : 7)
#endif
#define LIST_OF(e)    LIST(cur[e])
#else
#define LIST_OF(e)    7
#endif
#define MAJORITY(m, list) (2 * COUNT((m) & (list)) > COUNT(list))

/* Voters that no rule tells apart are kept in an order, for fewer states. */
#define GREATER(a, b)                                                                \
	(prom[a] > prom[b] || (prom[a] == prom[b] && (dur[a] > dur[b] ||             \
	(dur[a] == dur[b] && (vol[a] > vol[b] || (vol[a] == vol[b] &&                \
	(ack[a] > ack[b] || (ack[a] == ack[b] && (said[a] > said[b] ||               \
	(said[a] == said[b] && CFG(a) > CFG(b)))))))))))
#define SWAP(a, b)                                                                   \
	x = prom[a]; prom[a] = prom[b]; prom[b] = x; x = dur[a]; dur[a] = dur[b]; dur[b] = x; \
	x = vol[a]; vol[a] = vol[b]; vol[b] = x; x = ack[a]; ack[a] = ack[b]; ack[b] = x; \
	x = said[a]; said[a] = said[b]; said[b] = x; SWAP_CFG(a, b); x = 0
#define ORDER(a, b)                                                                  \
	if                                                                           \
	:: GREATER(a, b) -> SWAP(a, b)                                               \
	:: else                                                                      \
	fi
#ifdef LISTS
#define CFG(v)	      cfg[v]
#define SWAP_CFG(a, b) x = cfg[a]; cfg[a] = cfg[b]; cfg[b] = x
#else
#define CFG(v)	      0
#define SWAP_CFG(a, b) skip
#endif
#if defined(LISTS) && CHANGES > 1
#define SORT skip
#elif defined(LOSS) || defined(LISTS)
#define SORT ORDER(0, 1)
#else
#define SORT ORDER(0, 1); ORDER(1, 2); ORDER(0, 1)
#endif

/* L5: an entry is committed when a majority has it durably in the leader's epoch, and it,
 * or one after it, is of that epoch. */
#define HAVE(e, i) ((ACKED(0, e) >= i) + 2 * (ACKED(1, e) >= i) + 4 * (ACKED(2, e) >= i))
#ifdef WITHOUT_OWN
#define OWN(e, i)     true
#else
#define OWN(e, i)     (EPOCH_OF(plog[e], (i) - 1) == e)
#endif
#define ENOUGH(e, i)  (LEN(plog[e]) >= i && OWN(e, i) && MAJORITY(HAVE(e, i), LIST_OF(e)))
#define COMMIT(e, i)                                                                 \
	assert(PRE(com, i) == PRE(PRE(plog[e], i), LEN(com))); /* J1 */              \
	if                                                                           \
	:: LEN(com) < i -> com = PRE(plog[e], i)                                     \
	:: else                                                                      \
	fi
#define NOTE_COMMIT(e)                                                               \
	if                                                                           \
	:: ENOUGH(e, 3) -> COMMIT(e, 3)                                              \
	:: !ENOUGH(e, 3) && ENOUGH(e, 2) -> COMMIT(e, 2)                             \
	:: !ENOUGH(e, 3) && !ENOUGH(e, 2) && ENOUGH(e, 1) -> COMMIT(e, 1)            \
	:: else                                                                      \
	fi

/* An epoch that all have left can do nothing more: forget it, for fewer states. */
#define ERASE(v, e)   ack[v] = ack[v] & ~(3 << AT(e)); said[v] = said[v] & ~(1 << e)
#define FORGET(e)                                                                    \
	if                                                                           \
	:: prom[0] > e && prom[1] > e && prom[2] > e -> plog[e] = 0; open[e] = 0;    \
		ERASE(0, e); ERASE(1, e); ERASE(2, e); FORGET_LIST(e)                \
	:: else                                                                      \
	fi
#ifdef LISTS
#define FORGET_LIST(e)                                                               \
	cur[e] = 0; told[0] = told[0] & ~(1 << e); told[1] = told[1] & ~(1 << e);    \
	told[2] = told[2] & ~(1 << e)
#else
#define FORGET_LIST(e) skip
#endif

/* R1 and L22: to a leader of another list nothing is promised. The first that promises is
 * the candidate itself, and its list is that of the epoch. */
#ifdef LISTS
#define ASKED(e)      (prom[0] == e || prom[1] == e || prom[2] == e || SAID(e) != 0)
#if CHANGES == 1
#define TELL(v, e)    skip /* nobody asks */
#else
#define TELL(v, e)    told[v] = told[v] | ((cfg[v] > 0) << (e))
#endif
#ifdef WITHOUT_SAME_LIST
#define SAME_LIST(v, e) true
#else
#define SAME_LIST(v, e) (cfg[v] == cur[e] || !ASKED(e))
#endif
#define TAKE_LIST(v, e)                                                              \
	if                                                                           \
	:: !ASKED(e) -> cur[e] = cfg[v]                                              \
	:: else                                                                      \
	fi;                                                                          \
	TELL(v, e)
#else
#define SAME_LIST(v, e) true
#define TAKE_LIST(v, e) skip
#endif
#define PROMISE(v, e)                                                                \
	:: d_step { prom[v] < e && SAME_LIST(v, e) -> TAKE_LIST(v, e); prom[v] = e;  \
		FORGET(1); FORGET(2); FORGET_3; SORT }
#if E >= 4
#define FORGET_3 FORGET(3)
#else
#define FORGET_3 skip
#endif

/* L2, L3: after its promise a voter says what it has, durably; the leader takes the best
 * of a majority: by the epoch of the last entry, then by length. */
#ifdef WITHOUT_PROMISE_FIRST
#define BOUND(v, e)   (prom[v] <= e)
#else
#define BOUND(v, e)   (prom[v] == e)
#endif
#if defined(WITHOUT_FETCH)
#define BETTER(a, b, e) (SAID(e) == 0)
#elif defined(WITHOUT_EPOCH_ORDER)
#define BETTER(a, b, e) (LEN(a) > LEN(b))
#else
#define BETTER(a, b, e) AHEAD(a, b)
#endif
#ifdef LOSS
#define MAY_LACK(v)   (v == 2 && lost)
#else
#define MAY_LACK(v)   false
#endif
#define STATE(v, e)                                                                  \
	:: d_step { BOUND(v, e) && !open[e] && ((said[v] >> e) & 1) == 0 && !MAY_LACK(v) -> \
		if                                                                   \
		:: BETTER(dur[v], plog[e], e) -> plog[e] = dur[v]                    \
		:: else                                                              \
		fi;                                                                  \
		said[v] = said[v] | (1 << e); SORT }
#ifdef WITHOUT_MAJORITY
#define HEARD(e)      (SAID(e) != 0)
#else
#define HEARD(e)      MAJORITY(SAID(e), LIST_OF(e))
#endif
#define OPEN(e)	      :: d_step { !open[e] && HEARD(e) -> open[e] = 1 }
/* L3: the leader's own log takes what it fetches as it comes. If who has it goes away it
 * begins anew, with its own as it is then. */
#ifdef ANEW
#define FETCHED(v, e)                                                                \
	:: d_step { prom[v] == e && !open[e] && ((said[v] >> e) & 1) != 0 &&         \
		MATCH(vol[v], plog[e]) < LEN(plog[e]) ->                             \
		vol[v] = PRE(plog[e], MATCH(vol[v], plog[e]) + 1); AFTER(v); SORT }
#define BEGIN(e)                                                                     \
	:: d_step { !open[e] && SAID(e) != 0 -> plog[e] = 0; said[0] = said[0] & ~(1 << e); \
		said[1] = said[1] & ~(1 << e); said[2] = said[2] & ~(1 << e); SORT }
#else
#define FETCHED(v, e)
#define BEGIN(e)
#endif

/* L4: appended, and sent at once, before it is durable here. */
#define APPEND(e)                                                                    \
	:: d_step { open[e] && LEN(plog[e]) < M ->                                   \
		plog[e] = plog[e] | (e << (W * LEN(plog[e]))) }

/* L6: the next entry after what both have; a conflicting rest goes. */
#if defined(WITHOUT_SYNC_FIRST)
#define STORED(v)     vol[v]
#elif defined(WITHOUT_WHAT_WAS_WRITTEN) /* as many entries are durable, but others */
#define STORED(v)     PRE(vol[v], LEN(dur[v]))
#else
#define STORED(v)     dur[v]
#endif
#ifdef WITHOUT_PREV /* what it has is taken for the leader's */
#define NEXT(v, e)    LEN(vol[v])
#define KEPT(v, e)    (LEN(dur[v]) < LEN(plog[e]) -> LEN(dur[v]) : LEN(plog[e]))
#define WITH_NEXT(v, e) (vol[v] | (ENT(plog[e], LEN(vol[v])) << (W * LEN(vol[v]))))
#else
#define NEXT(v, e)    MATCH(vol[v], plog[e])
#define KEPT(v, e)    MATCH(STORED(v), plog[e])
#define WITH_NEXT(v, e) PRE(plog[e], MATCH(vol[v], plog[e]) + 1)
#endif
#define RECEIVE(v, e)                                                                \
	:: d_step { prom[v] == e && open[e] && NEXT(v, e) < LEN(plog[e]) ->          \
		vol[v] = WITH_NEXT(v, e); AFTER(v); SORT }

/* L16: a snapshot of the first entry, which is committed, takes the place of a log that does
 * not have that entry. Where it does, the log stays. */
#ifdef SNAPSHOT
#ifdef WITHOUT_KEPT_LOG
#define REPLACED(v, e) (LEN(dur[v]) > 1)
#else
#define REPLACED(v, e) (MATCH(dur[v], plog[e]) == 0)
#endif
#define INSTALL(v, e)                                                                \
	:: d_step { prom[v] == e && open[e] && LEN(com) >= 1 && MATCH(com, plog[e]) >= 1 && \
		REPLACED(v, e) -> vol[v] = PRE(plog[e], 1); dur[v] = vol[v]; ACK_ALL(v); SORT }
#else
#define INSTALL(v, e)
#endif

/* L7: what is durable is acknowledged, in the promised epoch only. That an ack is sent as
 * soon as it may be leaves no harm out: more of them only commit more. */
#ifdef WITHOUT_PROMISED_ONLY
#define MAY_ACK(v, e) (prom[v] >= e)
#else
#define MAY_ACK(v, e) (prom[v] == e)
#endif
#define ACK_IS_DUE(v, e)                                                             \
	(MAY_ACK(v, e) && open[e] && KEPT(v, e) > ACKED(v, e) && OWN(e, KEPT(v, e)) && \
		!MAY_LACK(v))
#define ACK(v, e)                                                                    \
	ack[v] = (ack[v] & ~(3 << AT(e))) | (KEPT(v, e) << AT(e)); NOTE_COMMIT(e)
#define ACK_IF_DUE(v, e)                                                             \
	if                                                                           \
	:: ACK_IS_DUE(v, e) -> ACK(v, e)                                             \
	:: else                                                                      \
	fi
#if E >= 4
#define ACK_ALL(v)    ACK_IF_DUE(v, 1); ACK_IF_DUE(v, 2); ACK_IF_DUE(v, 3); ACK_IF_DUE(v, 4)
#elif E == 3
#define ACK_ALL(v)    ACK_IF_DUE(v, 1); ACK_IF_DUE(v, 2); ACK_IF_DUE(v, 3)
#else
#define ACK_ALL(v)    ACK_IF_DUE(v, 1); ACK_IF_DUE(v, 2)
#endif
#ifdef SYNCED
#define AFTER(v)      dur[v] = vol[v]; ACK_ALL(v)
#define SYNC(v)
#define CRASH(v)
#else
#define AFTER(v)      skip
#define SYNC(v)	      :: d_step { vol[v] != dur[v] -> dur[v] = vol[v]; ACK_ALL(v); SORT }
#define CRASH(v)      :: d_step { vol[v] != dur[v] -> vol[v] = dur[v]; SORT }
#endif
#if defined(WITHOUT_OWN) || defined(WITHOUT_SYNC_FIRST) || defined(WITHOUT_WHAT_WAS_WRITTEN) /* due without a sync, too */
#define ACK_ALONE(v, e) :: d_step { ACK_IS_DUE(v, e) -> ACK(v, e); SORT }
#else
#define ACK_ALONE(v, e)
#endif

/* L8: who is told that i is committed applies i if it has it from this leader. */
#ifdef WITHOUT_MATCHED
#define KNOWN(v, e)   LEN(vol[v])
#else
#define KNOWN(v, e)   MATCH(vol[v], plog[e])
#endif
#define APPLY(v, e, i)                                                               \
	:: prom[v] == e && open[e] && ENOUGH(e, i) && KNOWN(v, e) >= i && \
		PRE(vol[v], i) != PRE(com, i) -> assert(false) /* J2 */

#ifdef LISTS
/* L20: adopted when it is committed, by each at its time, by a leader when what it has itself
 * is; the next change when a majority of the list before has said to this leader, bound to
 * it, that it has adopted this one. */
#define ADOPT(v)                                                                     \
	:: d_step { cfg[v] < CHANGES && HAS_LIST(com, cfg[v] + 1) -> cfg[v] = cfg[v] + 1; \
		TELL(v, prom[v]); SORT }
#define LEAD_ADOPT(e)                                                                \
	:: d_step { open[e] && cur[e] < CHANGES && HAS_LIST(com, cur[e] + 1) &&            \
		HAS_LIST(COMMON(com, plog[e]), cur[e] + 1) -> cur[e] = cur[e] + 1; NOTE_COMMIT(e) }
#define COMMON(a, b)  PRE(a, MATCH(a, b))
#ifdef WITHOUT_BOUND_REPORT
#define ADOPTED(e)    ((cfg[0] > 0) + 2 * (cfg[1] > 0) + 4 * (cfg[2] > 0))
#else
#define ADOPTED(e)    (((told[0] >> e) & 1) + 2 * ((told[1] >> e) & 1) + 4 * ((told[2] >> e) & 1))
#endif
#if defined(WITHOUT_ADOPTED)
#define MAY_CHANGE(e, k) (cur[e] == k - 1)
#elif defined(WITHOUT_ONE_AT_A_TIME)
#define MAY_CHANGE(e, k) true
#else
#define MAY_CHANGE(e, k) (cur[e] == k - 1 && (k == 1 || !MAJORITY(7 - ADOPTED(e), LIST(0))))
#endif
#define CHANGE(e, k)                                                                 \
	:: d_step { open[e] && LEN(plog[e]) < M && !HAS_LIST(plog[e], k) && MAY_CHANGE(e, k) -> \
		plog[e] = plog[e] | ((e + 8 * k) << (W * LEN(plog[e]))) }
#if CHANGES == 1
#define LISTED(e)     LEAD_ADOPT(e) CHANGE(e, 1)
#else
#define LISTED(e)     LEAD_ADOPT(e) CHANGE(e, 1) CHANGE(e, 2)
#endif
#else
#define LISTED(e)
#endif

#ifdef LOSS
/* R12b gives back a promise as high as any that was part of a majority; a candidate that
 * holds a higher one of the old record does not count it (R12). */
#define OTHERS	      (prom[0] > prom[1] -> prom[0] : prom[1])
#define UNCOUNT(e)                                                                   \
	if                                                                           \
	:: e > OTHERS && !open[e] -> said[2] = said[2] & ~(1 << e)                   \
	:: else                                                                      \
	fi
#ifdef WITHOUT_LACKING
#define LACKS 0
#else
#define LACKS 1
#endif
#define LOSE                                                                         \
	:: d_step { OTHERS > 0 && dur[2] != 0 -> dur[2] = 0; vol[2] = 0; lost = LACKS; \
		whole_e = 0; whole_i = 0; prom[2] = OTHERS; UNCOUNT(2); UNCOUNT(3) }
/* L13: it has all that it may have acknowledged when it has what an open leader had when
 * that leader heard of the loss. */
#ifdef WITHOUT_WHOLE
#define END(e) 0
#else
#define END(e) LEN(plog[e])
#endif
#define LOSABLE(e)                                                                   \
	:: d_step { lost && prom[2] == e && open[e] && whole_e != e -> whole_e = e; whole_i = END(e) } \
	:: d_step { lost && prom[2] == e && whole_e == e && MATCH(dur[2], plog[e]) >= whole_i -> \
		lost = 0; whole_e = 0; whole_i = 0; ACK_IF_DUE(2, e) }
#else
#define LOSABLE(e)
#endif

#define VOTERS(X, e)  X(0, e) X(1, e) X(2, e)
#define APPLIES(e, i) APPLY(0, e, i) APPLY(1, e, i) APPLY(2, e, i)
#define EPOCH(e)                                                                     \
	VOTERS(PROMISE, e) VOTERS(STATE, e) VOTERS(FETCHED, e) BEGIN(e) OPEN(e)      \
	APPEND(e) VOTERS(RECEIVE, e) VOTERS(INSTALL, e) VOTERS(ACK_ALONE, e) APPLIES(e, 1) APPLIES(e, 2) \
	LISTED(e) LOSABLE(e)

init {
end:
	do
	EPOCH(1)
	EPOCH(2)
#if E >= 3
	EPOCH(3)
#endif
#if E >= 4
	EPOCH(4)
#endif
	SYNC(0) SYNC(1) SYNC(2)
	CRASH(0) CRASH(1) CRASH(2)
#ifdef LISTS
	ADOPT(0) ADOPT(1) ADOPT(2)
#endif
#ifdef LOSS
	LOSE
#endif
	od
}
