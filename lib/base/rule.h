/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_RULE_H
#define JSL_BASE_RULE_H

/*
 * Switches for the rules of doc/protocols.md, to test the simulators. JSL_RULE(R5) is
 * true. With -DJSL_WITHOUT_R5=1 it is false, and a simulator must find a history in which
 * the missing rule does harm (tests/sim/mutants.sh).
 */

#define JSL_RULE(name) (!(JSL_WITHOUT_##name))

#ifndef JSL_WITHOUT_R1
#define JSL_WITHOUT_R1 0 /* promise an epoch once */
#endif
#ifndef JSL_WITHOUT_R2
#define JSL_WITHOUT_R2 0 /* a quorum of promises before the first heartbeat */
#endif
#ifndef JSL_WITHOUT_R3_SENT
#define JSL_WITHOUT_R3_SENT 0 /* the leader's lease counts from the send time */
#endif
#ifndef JSL_WITHOUT_R3_D
#define JSL_WITHOUT_R3_D 0 /* a voter grants the D of the heartbeat */
#endif
#ifndef JSL_WITHOUT_R4
#define JSL_WITHOUT_R4 0 /* each action tests whether the node leads */
#endif
#ifndef JSL_WITHOUT_R5
#define JSL_WITHOUT_R5 0 /* a restarted voter promises nothing for a lease */
#endif
#ifndef JSL_WITHOUT_R6
#define JSL_WITHOUT_R6 0 /* a live lease is not disturbed */
#endif
#ifndef JSL_WITHOUT_R9
#define JSL_WITHOUT_R9 0 /* a node that released its lease does not act */
#endif
#ifndef JSL_WITHOUT_R10
#define JSL_WITHOUT_R10 0 /* a leader raises its epoch above a stuck one */
#endif
#ifndef JSL_WITHOUT_R11
#define JSL_WITHOUT_R11 0 /* fencing by epoch */
#endif
#ifndef JSL_WITHOUT_R11_VOTER
#define JSL_WITHOUT_R11_VOTER 0 /* a voter obeys nothing above its promise (I3) */
#endif
#ifndef JSL_WITHOUT_R12
#define JSL_WITHOUT_R12 0 /* a voter without a record is admitted first */
#endif
#ifndef JSL_WITHOUT_R12_CONTRADICTED
#define JSL_WITHOUT_R12_CONTRADICTED 0 /* a lost record's promise is not counted */
#endif
#ifndef JSL_WITHOUT_R13
#define JSL_WITHOUT_R13 0 /* evidence of death must be newer than the heartbeat */
#endif
#ifndef JSL_WITHOUT_R13_TRUST
#define JSL_WITHOUT_R13_TRUST 0 /* only trusted evidence of death frees a lease */
#endif
#ifndef JSL_WITHOUT_R14
#define JSL_WITHOUT_R14 0 /* a new voter gives way to another list of voters */
#endif
#ifndef JSL_WITHOUT_R15
#define JSL_WITHOUT_R15 0 /* a record moves to a new list with its promise */
#endif
#ifndef JSL_WITHOUT_R16
#define JSL_WITHOUT_R16 0 /* a node with an old boot number is told the known one */
#endif
#ifndef JSL_WITHOUT_R17
#define JSL_WITHOUT_R17 0 /* a restored record is refused */
#endif
#ifndef JSL_WITHOUT_R18
#define JSL_WITHOUT_R18 0 /* the lease grows on slow machines */
#endif
#ifndef JSL_WITHOUT_R18_OWN
#define JSL_WITHOUT_R18_OWN 0 /* each ack counts with the lease of its heartbeat */
#endif
#ifndef JSL_WITHOUT_R18_STORE
#define JSL_WITHOUT_R18_STORE 0 /* a longer lease is stored before it is sent */
#endif
#ifndef JSL_WITHOUT_R18_LOWER
#define JSL_WITHOUT_R18_LOWER 0 /* a stored lease is lowered only after its end */
#endif
#ifndef JSL_WITHOUT_R19
#define JSL_WITHOUT_R19 0 /* each save of the record writes a copy */
#endif
#ifndef JSL_WITHOUT_L1
#define JSL_WITHOUT_L1 0 /* a voter acknowledges only what its promised leader has */
#endif
#ifndef JSL_WITHOUT_L2
#define JSL_WITHOUT_L2 0 /* STATE describes only what is durable */
#endif
#ifndef JSL_WITHOUT_L3_MAJORITY
#define JSL_WITHOUT_L3_MAJORITY \
	0 /* a leader hears a majority before it opens the journal */
#endif
#ifndef JSL_WITHOUT_L3_EPOCH
#define JSL_WITHOUT_L3_EPOCH \
	0 /* the best log has the highest epoch, then the highest index */
#endif
#ifndef JSL_WITHOUT_L3_FETCH
#define JSL_WITHOUT_L3_FETCH 0 /* a leader fetches what it lacks */
#endif
#ifndef JSL_WITHOUT_L4
#define JSL_WITHOUT_L4 0 /* a leader appends only while its lease lasts */
#endif
#ifndef JSL_WITHOUT_L5
#define JSL_WITHOUT_L5 0 /* a leader counts only entries of its own epoch */
#endif
#ifndef JSL_WITHOUT_L6_BEFORE
#define JSL_WITHOUT_L6_BEFORE 0 /* the entry before new ones must be the same */
#endif
#ifndef JSL_WITHOUT_L6_LATE
#define JSL_WITHOUT_L6_LATE 0 /* a late copy never shortens a log */
#endif
#ifndef JSL_WITHOUT_L7_DURABLE
#define JSL_WITHOUT_L7_DURABLE 0 /* only durable entries are acknowledged */
#endif
#ifndef JSL_WITHOUT_L7_REPLACED
#define JSL_WITHOUT_L7_REPLACED \
	0 /* a write does not make entries durable that replaced its own */
#endif
#ifndef JSL_WITHOUT_L8
#define JSL_WITHOUT_L8 0 /* a voter applies only what equals the log of the leader */
#endif
#ifndef JSL_WITHOUT_L10
#define JSL_WITHOUT_L10 0 /* the election waits until its record is durable */
#endif
#ifndef JSL_WITHOUT_L11
#define JSL_WITHOUT_L11 0 /* a failed write is final */
#endif
#ifndef JSL_WITHOUT_L12_DAMAGE
#define JSL_WITHOUT_L12_DAMAGE 0 /* a bad batch before a good one is damage */
#endif
#ifndef JSL_WITHOUT_L12_AGAIN
#define JSL_WITHOUT_L12_AGAIN 0 /* a start writes the entries again */
#endif
#ifndef JSL_WITHOUT_L13_GONE
#define JSL_WITHOUT_L13_GONE 0 /* a used journal without files is damage */
#endif
#ifndef JSL_WITHOUT_L13
#define JSL_WITHOUT_L13 0 /* a voter that lost entries does not count */
#endif
#ifndef JSL_WITHOUT_L13_WHOLE
#define JSL_WITHOUT_L13_WHOLE 0 /* it counts again once it has them all */
#endif
#ifndef JSL_WITHOUT_L13_LOST
#define JSL_WITHOUT_L13_LOST \
	0 /* a leader notices a voter that lost what it had acknowledged */
#endif
#ifndef JSL_WITHOUT_L13_NEW
#define JSL_WITHOUT_L13_NEW 0 /* a voter with a new record is lacking */
#endif
#ifndef JSL_WITHOUT_L14
#define JSL_WITHOUT_L14 \
	0 /* before the first use, only all voters can say that none is lacking */
#endif
#ifndef JSL_WITHOUT_L16_KEPT
#define JSL_WITHOUT_L16_KEPT 0 /* a log with the last entry of a snapshot stays */
#endif
#ifndef JSL_WITHOUT_L16_SILENT
#define JSL_WITHOUT_L16_SILENT 0 /* no state while a snapshot replaces the log */
#endif
#ifndef JSL_WITHOUT_L16_HASH
#define JSL_WITHOUT_L16_HASH 0 /* a snapshot is checked before it is used */
#endif
#ifndef JSL_WITHOUT_L18_OPEN
#define JSL_WITHOUT_L18_OPEN 0 /* reads need an open journal */
#endif
#ifndef JSL_WITHOUT_L18_LEASE
#define JSL_WITHOUT_L18_LEASE 0 /* reads need a lease */
#endif
#ifndef JSL_WITHOUT_L21_ADOPTED
#define JSL_WITHOUT_L21_ADOPTED \
	0 /* a majority has adopted a list before the next change */
#endif
#ifndef JSL_WITHOUT_L21_LEASE
#define JSL_WITHOUT_L21_LEASE 0 /* so has the majority that the lease rests on */
#endif
#ifndef JSL_WITHOUT_L22
#define JSL_WITHOUT_L22 0 /* only voters with the same list vote together */
#endif
#ifndef JSL_WITHOUT_L25
#define JSL_WITHOUT_L25 0 /* an append is applied once */
#endif
#ifndef JSL_WITHOUT_L26
#define JSL_WITHOUT_L26 0 /* a voter takes no entries of another history */
#endif
#ifndef JSL_WITHOUT_L26_EMPTY
#define JSL_WITHOUT_L26_EMPTY 0 /* an unbound log gives way to another history */
#endif
#ifndef JSL_WITHOUT_L27
#define JSL_WITHOUT_L27 0 /* voters of different histories do not vote together */
#endif
#ifndef JSL_WITHOUT_L27_STOP
#define JSL_WITHOUT_L27_STOP 0 /* a voter of a minority history stops */
#endif
#ifndef JSL_WITHOUT_L27_MAJORITY
#define JSL_WITHOUT_L27_MAJORITY 0 /* it stops only for a majority */
#endif
#ifndef JSL_WITHOUT_L28
#define JSL_WITHOUT_L28 0 /* a node without a vote follows a new history */
#endif
#ifndef JSL_WITHOUT_L29
#define JSL_WITHOUT_L29 0 /* a voter with no_bootstrap founds no cluster */
#endif
#ifndef JSL_WITHOUT_L29_OVER
#define JSL_WITHOUT_L29_OVER 0 /* the founder of a second cluster starts over */
#endif
#ifndef JSL_WITHOUT_L30
#define JSL_WITHOUT_L30 0 /* an accepted loss needs the states of all voters */
#endif
#ifndef JSL_WITHOUT_L30_LACKING
#define JSL_WITHOUT_L30_LACKING 0 /* a voter with an accepted loss stays lacking */
#endif
#ifndef JSL_WITHOUT_L30_HEARD
#define JSL_WITHOUT_L30_HEARD 0 /* it votes only after it has heard every voter */
#endif
#ifndef JSL_WITHOUT_L30_RECORDS
#define JSL_WITHOUT_L30_RECORDS 0 /* a voter with a replaced record stops */
#endif
#ifndef JSL_WITHOUT_L31
#define JSL_WITHOUT_L31 0 /* a bad batch up to the note is damage */
#endif
#ifndef JSL_WITHOUT_L32
#define JSL_WITHOUT_L32 0 /* damaged files are kept */
#endif
#ifndef JSL_WITHOUT_L33
#define JSL_WITHOUT_L33 0 /* a restored journal needs the states of all voters */
#endif
#ifndef JSL_WITHOUT_Q2
#define JSL_WITHOUT_Q2 0 /* a job that may run already waits for inventories */
#endif
#ifndef JSL_WITHOUT_Q3
#define JSL_WITHOUT_Q3 0 /* a result is kept until it is acknowledged */
#endif
#ifndef JSL_WITHOUT_Q4
#define JSL_WITHOUT_Q4 0 /* a worker does not start a job that it has */
#endif
#ifndef JSL_WITHOUT_Q7
#define JSL_WITHOUT_Q7 0 /* the first result wins */
#endif
#ifndef JSL_WITHOUT_Q13
#define JSL_WITHOUT_Q13 0 /* a run is given up if its worker is silent about it */
#endif
#ifndef JSL_WITHOUT_KEYS
#define JSL_WITHOUT_KEYS 0 /* jobs of one key share a run */
#endif
#ifndef JSL_WITHOUT_G1
#define JSL_WITHOUT_G1 0 /* a failed (id, boot, incarnation) is final */
#endif
#ifndef JSL_WITHOUT_G2
#define JSL_WITHOUT_G2 0 /* failed members are probed again */
#endif

#endif
