/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The ids of histories (L26, L27, L29) give J6, and keep I1 and J1 beside a second founding.
 *
 * Modelled: voter 0 has founded a cluster alone, and it has grown to 3 voters. At any time
 * voter 0 loses its directory, and starts with its first configuration. It may found a second
 * cluster, in the same epochs and with the same indexes. It may hear the newer list at any
 * time: before it founds, before it uses its journal, before it is bound, or afterwards.
 * The protocol compares entries by epoch and index only; the invariants also see their history.
 *   -DNEW  a new cluster of 3 voters instead. Each leader may have to make an id, and all
 *          voters must end in one history
 *
 * Left out: deposed leaders that go on and late acks, which are in journal.pml; the id 0; nodes
 * without a vote (L28); a second cluster that grows. All cases in which L27 stops a voter are
 * one here: the other two voters are bound to another id.
 *
 * Bounds: epochs up to E, logs of M entries, one lost directory.
 */
#ifndef E
#define E 3
#endif
#ifndef M
#define M 3
#endif

#include "logs.pml"

/* The tag of an entry is the id of its history. A log has the id of its first entry. */
#define ENTRY(e, id) ((e) | ((id) << 3))
#define ID(l)	     (ENT(l, 0) >> 3)
#define EPOCHS(l)    ((l) & (7 | (7 << W) | (7 << (2 * W))))
#define FIRST	     1
#define SECOND	     2

short log[3];	/* durable */
byte bound[3];	/* durable: the id in the record; 0 for none */
byte prom[3];	/* durable: the promised epoch */
bit alone;	/* durable: voter 0 has the list of its configuration */
bit fresh;	/* durable: voter 0 has no promise */
bit lacking;	/* durable: voter 0 */
bit founds;	/* voter 0 leads its own cluster, and has appended OPEN */
byte epoch;	/* of the newest leader of the 3 voters */
short lead;	/* its log; 0 until it has appended OPEN */
/* For the invariants: */
short com;	/* the committed entries of the 3 voters */
byte led;	/* the epochs that had a leader among them, a mask */
bit wiped;
bit answered;	/* the second cluster has committed an entry of a client */
hidden short best;
hidden byte i, id;

#ifdef WITHOUT_IDS
#define FOREIGN(a, b) false
#else
#define FOREIGN(a, b) (a != 0 && b != 0 && a != b)
#endif
#define MEMBERS	     (alone || fresh -> 6 : 7)
#define WHOLE	     (lacking -> 6 : 7)
#define FOLLOWS(v)   (IN(MEMBERS, v) && prom[v] == epoch)
#define FOLLOWERS    (FOLLOWS(0) | (FOLLOWS(1) << 1) | (FOLLOWS(2) << 2))
#define OBEYS(v)     (lead != 0 && FOLLOWS(v) && !FOREIGN(bound[v], ID(lead)))
/* L6, L26: the entries that v takes for the leader's. It drops those of another history. */
#ifdef WITHOUT_DROP
#define SAME(v)	     MATCH(EPOCHS(log[v]), EPOCHS(lead))
#else
#define SAME(v)	     (FOREIGN(ID(log[v]), ID(lead)) -> 0 : MATCH(EPOCHS(log[v]), EPOCHS(lead)))
#endif

/* R1, R2: the voters a and b elect a leader. */
#define ELECT(a, b)                                                                  \
	:: d_step { IN(MEMBERS, a) && prom[a] < E && prom[b] < E &&                  \
		!FOREIGN(bound[a], bound[b]) -> elect(a, b) }
inline elect(a, b)
{
	epoch = (prom[a] > prom[b] -> prom[a] : prom[b]) + 1;
	assert(!IN(led, epoch)); /* I1 */
	led = led | BIT(epoch); prom[a] = epoch; prom[b] = epoch;
	lead = 0
}

/* L3, L26: the leader takes the history of the bound voters in m, and its best log. If none
 * is bound, it takes the history of the best log. Only an empty log gets a new id. */
#ifdef WITHOUT_BEST_OF_HISTORY
#define ELIGIBLE(v)  true
#else
#define ELIGIBLE(v)  (!FOREIGN(ID(log[v]), id))
#endif
#define OPEN(m)                                                                      \
	:: d_step { epoch > 0 && lead == 0 && (m & ~FOLLOWERS) == 0 &&               \
		COUNT(m & WHOLE) >= 2 -> opening(m) }
inline opening(m)
{
	id = 0; best = 0;
	for (i : 0 .. 2) {
		id = (IN(m, i) && bound[i] != 0 -> bound[i] : id)
	}
	for (i : 0 .. 2) {
		best = (IN(m, i) && ELIGIBLE(i) && AHEAD(log[i], best) -> log[i] : best)
	}
#ifdef WITHOUT_ID_OF_BEST
	best = (id == 0 -> 0 : best);
#endif
	assert(MATCH(best, com) == LEN(com)); /* J3 */
	id = (best == 0 -> epoch : ID(best));
	lead = (LEN(best) < M -> WITH(best, ENTRY(epoch, id)) : best)
}

/* L5, L13: a majority of whole voters takes its first n entries for the leader's. */
#define HAS(v, n)    (OBEYS(v) && IN(WHOLE, v) && SAME(v) >= n)
#define COMMIT(n)                                                                    \
	:: d_step { n > LEN(com) && EPOCH_OF(lead, n - 1) == epoch &&                \
		HAS(0, n) + HAS(1, n) + HAS(2, n) >= 2 ->                            \
		assert(PRE(lead, LEN(com)) == com); /* J1 */                         \
		com = PRE(lead, n) }

/* L27 */
#define AGAINST(v)   (FOREIGN(bound[v], bound[0]) + FOREIGN(bound[v], bound[1]) +    \
		      FOREIGN(bound[v], bound[2]))
#ifdef WITHOUT_MAJORITY_STOPS
#define STOPS(v)     (AGAINST(v) >= 1)
#else
#define STOPS(v)     (AGAINST(v) >= 2)
#endif

proctype voter(byte v)
{
end:	do
	:: d_step { IN(MEMBERS, v) && prom[v] < epoch -> prom[v] = epoch }
	:: d_step { OBEYS(v) && SAME(v) < LEN(lead) ->
		assert(v != 0 || !answered); /* J6: it never overwrites */
		i = SAME(v);
		log[v] = PRE(log[v], i) | (ENT(lead, i) << (W * i)) }
	:: d_step { OBEYS(v) -> assert(SAME(v) == MATCH(log[v], lead)) /* J6 */ }
	:: d_step { OBEYS(v) && SAME(v) > 0 && MATCH(com, lead) > 0 -> bound[v] = ID(lead) }
	/* Only the second founder ever stops. */
	:: d_step { STOPS(v) -> assert(v == 0 && alone) }
	od
}

proctype leader()
{
end:	do
	ELECT(0, 1) ELECT(0, 2) ELECT(1, 2)
	OPEN(3) OPEN(5) OPEN(6) OPEN(7)
	COMMIT(1) COMMIT(2) COMMIT(3)
	:: d_step { lead != 0 && LAST(com) == epoch && LEN(lead) < M ->
		lead = WITH(lead, ENTRY(epoch, ID(lead))) }
	od
}

/* L26: a log has only OPEN entries until its voter is bound. */
#ifdef WITHOUT_BOUND_FIRST
#define MAY_APPEND true
#else
#define MAY_APPEND (bound[0] != 0)
#endif

proctype founder()
{
end:	do
	:: d_step { !wiped -> wiped = 1; alone = 1; fresh = 1; lacking = 1;
		log[0] = 0; bound[0] = 0; prom[0] = 0 }
	/* Each start elects it again (R12a, R1), and L14 makes it whole. */
	:: d_step { alone && prom[0] < E -> prom[0]++; fresh = 0; lacking = 0; founds = 0 }
	:: d_step { alone && !fresh && !founds && LEN(log[0]) < M -> founds = 1;
		log[0] = WITH(log[0], ENTRY(prom[0], SECOND)) }
	:: d_step { founds -> bound[0] = SECOND }
	:: d_step { founds && MAY_APPEND && LEN(log[0]) < M -> answered = 1;
		log[0] = WITH(log[0], ENTRY(prom[0], SECOND)) }
	/* L27, L29: unless it is bound, it adopts the newer list and drops its promise. L26: it
	 * is lacking then. */
	:: d_step { alone && !FOREIGN(bound[0], FIRST) -> alone = 0; founds = 0;
#ifndef WITHOUT_PROMISE_DROPPED
		fresh = 1; prom[0] = 0;
#endif
#ifndef WITHOUT_LACKING
		lacking = 1
#endif
	}
	/* R12b, L13 */
	:: d_step { !alone && fresh -> fresh = 0; prom[0] = epoch }
	:: d_step { lacking && OBEYS(0) && SAME(0) == LEN(lead) -> lacking = 0 }
	od
}

init {
	atomic {
#ifndef NEW
		epoch = 1; led = BIT(1); lead = ENTRY(1, FIRST); com = lead;
		for (i : 0 .. 2) {
			log[i] = lead; bound[i] = FIRST; prom[i] = 1
		}
		run founder();
#endif
		run voter(0); run voter(1); run voter(2); run leader()
	}
}
