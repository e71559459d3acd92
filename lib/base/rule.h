/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_RULE_H
#define JSL_BASE_RULE_H

/*
 * Switches for the rules of doc/internals/protocols.md, to test the simulators.
 * JSL_RULE(R5) is true. With -DJSL_WITHOUT=JSL_RULE_R5 it is false, and a simulator must
 * find a history in which the missing rule does harm (tests/sim/mutants.sh).
 */

#ifndef JSL_WITHOUT
#define JSL_WITHOUT JSL_RULE_none
#endif

#define JSL_RULE(name) (JSL_WITHOUT != JSL_RULE_##name)

/* clang-format off */
enum jsl_rule {
	JSL_RULE_none,

	JSL_RULE_R1,               /* promise an epoch once */
	JSL_RULE_R2,               /* a quorum of promises before the first heartbeat */
	JSL_RULE_R3_SENT,          /* the leader's lease counts from the send time */
	JSL_RULE_R3_D,             /* a voter grants the D of the heartbeat */
	JSL_RULE_R4,               /* each action tests whether the node leads */
	JSL_RULE_R5,               /* a restarted voter promises nothing for a lease */
	JSL_RULE_R6,               /* a live lease is not disturbed */
	JSL_RULE_R9,               /* a node that released its lease does not act */
	JSL_RULE_R10,              /* a leader raises its epoch above a stuck one */
	JSL_RULE_R11,              /* fencing by epoch */
	JSL_RULE_R11_VOTER,        /* a voter obeys nothing above its promise (I3) */
	JSL_RULE_R12,              /* a voter without a record is admitted first */
	JSL_RULE_R12_CONTRADICTED, /* a lost record's promise is not counted */
	JSL_RULE_R13,              /* evidence of death is newer than the heartbeat */
	JSL_RULE_R13_TRUST,        /* only trusted evidence of death frees a lease */
	JSL_RULE_R14,              /* a new voter gives way to another list of voters */
	JSL_RULE_R15,              /* a record moves to a new list with its promise */
	JSL_RULE_R16,              /* a node with an old boot number is corrected */
	JSL_RULE_R17,              /* a restored record is refused */
	JSL_RULE_R18,              /* the lease grows on slow machines */
	JSL_RULE_R18_OWN,          /* each ack counts with the lease of its heartbeat */
	JSL_RULE_R18_STORE,        /* a longer lease is stored before it is sent */
	JSL_RULE_R18_LOWER,        /* a stored lease is lowered only after its end */
	JSL_RULE_R19,              /* each save of the record writes a copy */

	JSL_RULE_L1,               /* a voter acknowledges only to its promised leader */
	JSL_RULE_L2,               /* STATE describes only what is durable */
	JSL_RULE_L3_MAJORITY,      /* a leader opens the journal after a majority */
	JSL_RULE_L3_EPOCH,         /* logs compare by epoch, then by index */
	JSL_RULE_L3_FETCH,         /* a leader fetches what it lacks */
	JSL_RULE_L4,               /* a leader appends only while its lease lasts */
	JSL_RULE_L5,               /* a leader counts only entries of its own epoch */
	JSL_RULE_L6_BEFORE,        /* the entry before new ones must be the same */
	JSL_RULE_L6_LATE,          /* a late copy never shortens a log */
	JSL_RULE_L7_DURABLE,       /* only durable entries are acknowledged */
	JSL_RULE_L7_REPLACED,      /* a write does not count for replacing entries */
	JSL_RULE_L8,               /* a voter applies only entries that the leader has */
	JSL_RULE_L10,              /* the election waits until its record is durable */
	JSL_RULE_L11,              /* a failed write is final */
	JSL_RULE_L12_DAMAGE,       /* a bad batch before a good one is damage */
	JSL_RULE_L12_AGAIN,        /* a start writes the entries again */
	JSL_RULE_L13_GONE,         /* a used journal without files is damage */
	JSL_RULE_L13,              /* a voter that lost entries does not count */
	JSL_RULE_L13_WHOLE,        /* it counts again once it has them all */
	JSL_RULE_L13_LOST,         /* a leader notices that a voter lost entries */
	JSL_RULE_L13_NEW,          /* a voter with a new record is recovering */
	JSL_RULE_L14,              /* "unused" needs the word of all voters */
	JSL_RULE_L16_KEPT,         /* a log with the last entry of a snapshot stays */
	JSL_RULE_L16_SILENT,       /* no state while a snapshot replaces the log */
	JSL_RULE_L16_HASH,         /* a snapshot is checked before it is used */
	JSL_RULE_L18_OPEN,         /* reads need an open journal */
	JSL_RULE_L18_LEASE,        /* reads need a lease */
	JSL_RULE_L21_ADOPTED,      /* a majority adopts a list before the next change */
	JSL_RULE_L21_LEASE,        /* so has the majority that the lease rests on */
	JSL_RULE_L22,              /* only voters with the same list vote together */
	JSL_RULE_L25,              /* an append is applied once */
	JSL_RULE_L26,              /* a voter takes no entries of another history */
	JSL_RULE_L26_EMPTY,        /* an unbound log gives way to another history */
	JSL_RULE_L27,              /* only voters of one history vote together */
	JSL_RULE_L27_STOP,         /* a voter of a minority history stops */
	JSL_RULE_L27_MAJORITY,     /* it stops only for a majority */
	JSL_RULE_L28,              /* a node without a vote follows a new history */
	JSL_RULE_L29,              /* a voter with no_bootstrap founds no cluster */
	JSL_RULE_L29_STOP,         /* a second founder with entries stops */
	JSL_RULE_L29_OVER,         /* the founder of a second cluster starts over */
	JSL_RULE_L30,              /* an accepted loss needs the states of all voters */
	JSL_RULE_L30_LACKING,      /* a voter with an accepted loss stays recovering */
	JSL_RULE_L30_HEARD,        /* it votes only after it has heard every voter */
	JSL_RULE_L30_RECORDS,      /* a voter with a replaced record stops */
	JSL_RULE_L31,              /* a bad batch up to the note is damage */
	JSL_RULE_L32,              /* damaged files are kept */
	JSL_RULE_L33,              /* a restored journal needs the states of all voters */
	JSL_RULE_L35_ONCE,         /* a repeated write is not applied again */
	JSL_RULE_L35_SNAPSHOT,     /* a snapshot has the table of results */
	JSL_RULE_L36_FLOOR,        /* a result stays while its caller waits */
	JSL_RULE_L36_FORGOTTEN,    /* a forgotten caller's old write is not applied */
	JSL_RULE_L37_TIMEOUT,      /* a timeout leaves the outcome unknown */
	JSL_RULE_L37_REFUSED,      /* so does the refusal of a repeated write */
	JSL_RULE_L38,              /* a read waits until the state is current */
	JSL_RULE_L40,              /* a change is done when its voters count */
	JSL_RULE_L41,              /* entries only for a voter with a checked record */
	JSL_RULE_L41_HEARD,        /* a record id counts without an admission */
	JSL_RULE_L41_RECORD,       /* a node that joins by gossip keeps its record */

	JSL_RULE_Q2,               /* a job that may run already waits for inventories */
	JSL_RULE_Q3,               /* a result is kept until it is acknowledged */
	JSL_RULE_Q4,               /* a worker does not start a job that it has */
	JSL_RULE_Q7,               /* the first result wins */
	JSL_RULE_Q13,              /* a run is given up if its worker is silent */
	JSL_RULE_Q6_LIMIT,         /* unseen deaths have a limit */
	JSL_RULE_Q6_ALONE,         /* an unseen death makes a job run alone */
	JSL_RULE_Q14,              /* the service leaves slots to others */
	JSL_RULE_Q15,              /* a worker has the features that its job needs */
	JSL_RULE_Q15_PASS,         /* a job without such a worker holds up no other */
	JSL_RULE_Q15_KEYS,         /* jobs with other needs share no run */
	JSL_RULE_Q15_OLD,          /* a leader of 0.2 gets no job with needs */
	JSL_RULE_KEYS,             /* jobs of one key share a run */

	JSL_RULE_D1_SENT,          /* a request that has left counts as sent */
	JSL_RULE_D1_REFUSED,       /* a dropped reply is no refused request */
	JSL_RULE_D2_PEER,          /* a link must reach the member that was asked */
	JSL_RULE_D2_IDLE,          /* a link with requests is not idle */
	JSL_RULE_D3_LANES,         /* small payloads pass large ones */
	JSL_RULE_D3_WINDOW,        /* a lane has a window */
	JSL_RULE_D3_TURNS,         /* large payloads take turns */
	JSL_RULE_D3_SHORT,         /* short frames pass bulk data */
	JSL_RULE_D3_ROUND,         /* streams take turns */
	JSL_RULE_D3_ARRIVAL,       /* dropped frames return lane credit */
	JSL_RULE_D4_EACH,          /* each link has bounds */
	JSL_RULE_D4_ALL,           /* all links together have bounds */
	JSL_RULE_D4_APART,         /* streams leave room for requests */
	JSL_RULE_D5,               /* the server hears that a request has ended */
	JSL_RULE_D6,               /* the links of a failed member end */
	JSL_RULE_D6_BOOT,          /* those of its next life stay */
	JSL_RULE_D7_LAZY,          /* an unread stream stays untouched */
	JSL_RULE_D7_CREDIT,        /* a sender keeps to its credit */
	JSL_RULE_D7_CHECK,         /* a receiver checks the credit */
	JSL_RULE_D7_CONSUMED,      /* only consumed bytes return credit */
	JSL_RULE_D7_BUDGET,        /* windows grow within a budget */
	JSL_RULE_D7_SHRINK,        /* large windows yield to small ones */
	JSL_RULE_D8_CUT,           /* a cut stream never looks complete */
	JSL_RULE_D8_FAILURE,       /* a failure needs no credit */
	JSL_RULE_D8_ORDER,         /* a stream waits for its payload */
	JSL_RULE_D8_CONFIRM,       /* a sender waits for its end to arrive */
	JSL_RULE_D8_TIMEOUT,       /* the timeout ends with the reply */
	JSL_RULE_D8_ABORT,         /* the asker hears of an abort */
	JSL_RULE_D9,               /* an old node gets no stream */

	JSL_RULE_G1,               /* a failed (id, boot, incarnation) is final */
	JSL_RULE_G2,               /* failed members are probed again */

	JSL_RULE_S1_COMMIT,        /* the reply follows the commit */
	JSL_RULE_S1_REPEAT,        /* an Idempotency-Key names one job */
	JSL_RULE_S1_END,           /* the first END is the only one */
	JSL_RULE_S1_EPOCH,         /* a deposed leader's command is void */
	JSL_RULE_S1_SECRET,        /* a repeated secret is not revoked */
	JSL_RULE_S2_OWNER,         /* a key cancels only its own jobs */
	JSL_RULE_S3,               /* half a command stops the voter */
	JSL_RULE_S4,               /* a job keeps its function */
	JSL_RULE_S5_WALL,          /* the time of day decides nothing */
	JSL_RULE_S5_AGE,           /* a new leader adds the lost time */
	JSL_RULE_S5_RESTART,       /* a restarted leader adds it too */
	JSL_RULE_S5_CLOCK,         /* another machine's clock is ignored */
	JSL_RULE_S5_JOIN,          /* a restarted voter gets the time */
	JSL_RULE_S5_OUTAGE,        /* time stands still in an outage */
	JSL_RULE_S6_ADOPTED,       /* adopted runs go on */
	JSL_RULE_S6_CALL,          /* a call outlasts its reply */
	JSL_RULE_S7_DELIVERED,     /* DELIVERED follows the commit */
	JSL_RULE_S7_RUNS,          /* started runs wait for inventories */
	JSL_RULE_S7_JOBS,          /* inherited jobs wait for inventories */
	JSL_RULE_S7_DEATHS,        /* a new leader knows the deaths */
	JSL_RULE_S9,               /* slots go by shares */
	JSL_RULE_S11,              /* output follows the applied STARTED */
	JSL_RULE_S12,              /* replies have a window */
	JSL_RULE_S13_ORDER,        /* end_seq is the order of ends */
	JSL_RULE_S13_MISSED,       /* a reader learns of missed jobs */
	JSL_RULE_S13_SNAPSHOT,     /* a snapshot has a key's missed jobs */
	JSL_RULE_S13_PREFIX,       /* a prefix names only own jobs */
	JSL_RULE_S14_NEW_KEY,      /* a new key waits for late gateways */
	JSL_RULE_S14_NEW_SECRET,   /* a new secret waits for gateways */
	JSL_RULE_S14_OLD_SECRET,   /* an old secret stops working */
	JSL_RULE_S14_PROBE,        /* a probe counts from its sending */
	JSL_RULE_S14_OWNER,        /* a key sees only its own jobs */
	JSL_RULE_S14_REPEAT,       /* quotas hold for repeated RPCs */
	JSL_RULE_S14_RUNNING,      /* a running call is never refused */
	JSL_RULE_S14_OUTBOX,       /* a job in the outbox is never refused */
	JSL_RULE_S14_REFUND,       /* a repeated call counts once */
	JSL_RULE_S14_DELAYED,      /* Retry-After counts delayed jobs */
	JSL_RULE_S15,              /* the outbox counts against capacity */
	JSL_RULE_S16,              /* a changed job is packed again */
	JSL_RULE_S17_CONFIG,       /* applying reads no configuration */
	JSL_RULE_S17_UNKNOWN,      /* an unknown command stops the voter */
	JSL_RULE_S17_FORMAT,       /* a format waits for the last voter */
	JSL_RULE_S17_DEATHS,       /* unseen deaths wait for the format */
	JSL_RULE_S17_KEYS,         /* new fields of keys wait for it */
	JSL_RULE_S17_NAMES,        /* reserved names wait for it */
	JSL_RULE_S17_FIELDS,       /* a field waits for its format */
	JSL_RULE_S17_LEADER,       /* an older leader gets no newer field */
	JSL_RULE_S18_STATE,        /* a backup is one state */
	JSL_RULE_S18_AGAIN,        /* a new leader begins the backup again */
	JSL_RULE_S18_WINDOW,       /* a backup uses half of the window */
	JSL_RULE_S18_ADMIN,        /* only administrators get a backup */
	JSL_RULE_S18_KEEP,         /* no file is unlisted during a backup */
	JSL_RULE_S18_LINK,         /* nor while its gateway connects again */
	JSL_RULE_S18_UNLIST,       /* a backup waits for an UNLIST */
	JSL_RULE_S18_TIMEOUT,      /* each piece renews the timeout */
	JSL_RULE_S19_CLIENT,       /* gateways wait longer with slack */
	JSL_RULE_S19_ORPHAN,       /* orphans stay longer with slack */
	JSL_RULE_S19_COMMIT,       /* slow disks give slack */
	JSL_RULE_S20_RUNS,         /* restored runs lose their workers */
	JSL_RULE_S20_END_SEQ,      /* end_seq goes on above the old ones */
	JSL_RULE_S22_JOBS,         /* a key's jobs have a room */
	JSL_RULE_S22_FUNCTIONS,    /* a key's functions have a room */
	JSL_RULE_S22_OUTBOX,       /* the outbox counts against rooms */
	JSL_RULE_S22_RESULTS,      /* results beyond a room go first */
	JSL_RULE_S22_RESERVE,      /* administrators have a reserve */
	JSL_RULE_S22_KEPT,         /* others' jobs fill no key's room */
	JSL_RULE_S22_CALLS,        /* a key's calls have a bound */
	JSL_RULE_S22_OPEN,         /* a key's waiting RPCs have a bound */
	JSL_RULE_S22_BACKLOG,      /* a key's backlog has a bound */
	JSL_RULE_S22_TURNS,        /* owners take turns in the window */
	JSL_RULE_S23,              /* a deleted name stays reserved */
	JSL_RULE_S23_VERSION,      /* its versions go on counting */
	JSL_RULE_S23_SNAPSHOT,     /* a snapshot has the reserved names */
	JSL_RULE_S1_HISTORY,       /* a new history empties the outbox */
	JSL_RULE_S24_KEPT,         /* settings outlive a PUT */
	JSL_RULE_S24_DELETED,      /* settings end with their function */
	JSL_RULE_S24_SNAPSHOT,     /* a snapshot has the settings */
	JSL_RULE_S24_OWNER,        /* access: owner keeps other keys out */
	JSL_RULE_S24_PUBLIC,       /* only a public function needs no key */
	JSL_RULE_S24_HOSTING,      /* public and minimums need hosting */
	JSL_RULE_S25_FIELDS,       /* others give a private function stdin */
	JSL_RULE_S25_RESULT,       /* others get only its answer */
	JSL_RULE_S25_LIVE,         /* others get no live output of it */
	JSL_RULE_S25_CALL,         /* the run of their call keeps that mark */
	JSL_RULE_S26_OWNER,        /* a request names only its caller's files */
	JSL_RULE_S26_APPLY,        /* a command checks its files again */
	JSL_RULE_S26_JOB,          /* a job holds its files */
	JSL_RULE_S26_CALL,         /* a call pins its files */
	JSL_RULE_S27,              /* others run no code beside a function's */
	JSL_RULE_S28_CODE,         /* other code gets no variables */
	JSL_RULE_S28_EARLIER,      /* nor does an earlier job of another client */
	JSL_RULE_S28_DELETED,      /* nor does a job of a deleted function */
	JSL_RULE_S28_TRIAL,        /* nor does the trial of another client */
	JSL_RULE_S28_OWNER,        /* only the owner gives values */
	JSL_RULE_S29_KEEPS,        /* an alias keeps its version */
	JSL_RULE_S29_OWNER,        /* only the owner changes an alias */
	JSL_RULE_S29_REPEAT,       /* a repeated creation moves no alias */
	JSL_RULE_S29_WHOLE,        /* a catalog shows no half of a change */
	JSL_RULE_S30_ONCE,         /* a tick has one job */
	JSL_RULE_S30_SPENT,        /* a job spends its minute */
	JSL_RULE_S30_BUSY,         /* the jobs of a schedule never overlap */
	JSL_RULE_S30_SKIPPED,      /* a skipped tick gets no later job */
	JSL_RULE_S30_MISSED,       /* one job stands for missed ticks */
	JSL_RULE_S30_LEAP,         /* a clock may come back from far ahead */
	JSL_RULE_S30_ENDLESS,      /* the endless range is never dropped */
	JSL_RULE_S30_SAME,         /* the same schedule loses no tick */
	JSL_RULE_S30_HOSTING,      /* a schedule needs hosting */
	JSL_RULE_S30_RESUME,       /* new hosting makes up for no tick */
	JSL_RULE_S30_DELETED,      /* a deleted function's tick is void */
	JSL_RULE_S30_RESTORE,      /* a restore makes up for no tick */
	JSL_RULE_S30_REFUSED,      /* a refused tick is tried again */
	JSL_RULE_S30_LATE,         /* a command that is applied late loses no tick */
	JSL_RULE_S30_TURNS,        /* functions take turns in a quota */
	JSL_RULE_S30_IDLE,         /* no timer runs without schedules */
	JSL_RULE_S51_SKIPPED,      /* a skipped local time has a tick */
	JSL_RULE_S51_REPEATED,     /* a repeated local time has only one */
	JSL_RULE_S31_ONCE,         /* a failed run counts once */
	JSL_RULE_S31_STARTED,      /* a late STARTED ends no pause */
	JSL_RULE_S31_OLD_RUN,      /* a retried run reports nothing more */
	JSL_RULE_S31_START,        /* a further run is a new execution */
	JSL_RULE_S31_PAUSE,        /* a pause precedes a retry */
	JSL_RULE_S31_GROWS,        /* the pauses grow */
	JSL_RULE_S31_LEADER,       /* a new leader keeps the pause */
	JSL_RULE_S31_FINAL,        /* some statuses get no retry */
	JSL_RULE_S31_ANSWER,       /* a handler's 5xx gets a retry */
	JSL_RULE_S31_CANCEL,       /* a cancel waits for no pause */
	JSL_RULE_S31_NEWS,         /* readers hear of a failure */
	JSL_RULE_S31_ROOM,         /* a job reserves room for its failures */
	JSL_RULE_S31_FORMAT,       /* retries wait for the format */
	JSL_RULE_S31_OLD_LEADER,   /* a leader of 0.2 gets no retries */
	JSL_RULE_S32_FIELDS,       /* a student gives sources and a label */
	JSL_RULE_S32_SOLUTION,     /* a student's job needs its own code */
	JSL_RULE_S32_CALL,         /* a student calls no version */
	JSL_RULE_S32_VERSION,      /* a student uses the newest version */
	JSL_RULE_S32_LIMITS,       /* a student's key lowers no limit */
	JSL_RULE_S32_CASE,         /* a hidden case shows only its status */
	JSL_RULE_S32_RESULT,       /* the job's result shows no more */
	JSL_RULE_S32_COMPILER,     /* only a compiler's messages pass */
	JSL_RULE_S32_ORDER,        /* hidden cases end with their job */
	JSL_RULE_S32_STOP,         /* with stop, cases run in turn */
	JSL_RULE_S32_OUTPUT,       /* a sample has its own room for output */
	JSL_RULE_S32_BYTES,        /* usage tells no size of a result */
	JSL_RULE_S32_LIVE,         /* a student gets no live output */
	JSL_RULE_S32_DELETE,       /* a student deletes no job */
	JSL_RULE_S33_EARLIEST,     /* the earliest job wins a tie */
	JSL_RULE_S33_STARTED,      /* only a started job is an attempt */
	JSL_RULE_S33_RESERVED,     /* a row fits its unfinished jobs */
	JSL_RULE_S33_DELETED,      /* rows end with their task */
	JSL_RULE_S33_OLD_JOB,      /* a deleted task's job has no row */
	JSL_RULE_S33_LISTED,       /* a deleted task gets no new row */
	JSL_RULE_S33_READ,         /* a student reads only its own row */
	JSL_RULE_S33_ROOM,         /* a key's rows have a room */
	JSL_RULE_S33_POOL,         /* all rows have a bound */
	JSL_RULE_S33_OUTBOX,       /* unapplied rows count */
	JSL_RULE_S33_CAPACITY,     /* a SUBMIT reserves its row */
	JSL_RULE_S33_VERSIONS,     /* each version keeps its best attempt */
	JSL_RULE_S33_FITS,         /* kept attempts fit their row's cost */
	JSL_RULE_S48_KEPT,         /* a regraded attempt stays */
	JSL_RULE_S48_LATE,         /* an older version's job is regraded */
	JSL_RULE_S48_VERDICT,      /* only a verdict replaces a mark */
	JSL_RULE_S48_ENDED,        /* a student cannot cancel a regrade */
	JSL_RULE_W10_NEEDS,        /* a handler's run names its feature */
	JSL_RULE_W10_GATEWAY,      /* an old gateway stores no handler */
	JSL_RULE_W1_REPLY,         /* a change waits for the gateways */
	JSL_RULE_W1_OWNER,         /* a changed key changes its endpoints */
	JSL_RULE_W1_EDITION,       /* another edition gets a pass */
	JSL_RULE_W1_LOG,           /* a subscriber beyond the log gets one */
	JSL_RULE_W1_WINDOW,        /* pages have a window */
	JSL_RULE_W1_CODE,          /* only workers get code */
	JSL_RULE_W1_SWEEP,         /* a pass drops the endpoints it lacks */
	JSL_RULE_W1_BEHIND,        /* a catalog that lags is not complete */
	JSL_RULE_W1_VALID,         /* a catalog expires without a leader */
	JSL_RULE_W1_HISTORY,       /* a new history empties the catalog */
	JSL_RULE_W1_FETCH,         /* a fetch goes to the next leader */

	JSL_RULE_W2_POOL,          /* a worker keeps to its part of max_instances */
	JSL_RULE_W3_LAZY,          /* a short wait starts no instance */
	JSL_RULE_W3_CORES,         /* one start for each core */
	JSL_RULE_W3_FULL,          /* full cores get no further instance */
	JSL_RULE_W3_TURNS,         /* owners take turns to start */
	JSL_RULE_W3_PAUSE,         /* a failed start is followed by a pause */
	JSL_RULE_W8_RESERVE,       /* a start reserves its memory */
	JSL_RULE_W8_SHARE,         /* only a key above its share loses a used instance */
	JSL_RULE_W8_MINIMUM,       /* a minimum never evicts */
	JSL_RULE_W8_GROWTH,        /* instances that grow are evicted */
	JSL_RULE_W8_STARTING,      /* slow starts above a share give way */
	JSL_RULE_W8_KEY,           /* a key's instances have a bound */
	JSL_RULE_W8_QUEUE,         /* a key leaves room for others' waiting calls */
	JSL_RULE_W9_RUNNING,       /* an instance stops after its calls */
	JSL_RULE_W9_REVISION,      /* a new revision replaces the instances */
	JSL_RULE_W3_WAITS,         /* calls that wait for I/O get a further instance */
	JSL_RULE_W8_UNUSED,        /* an instance that nobody calls is evicted first */
	JSL_RULE_W9_SOFT,          /* old instances serve until successors are ready */
	JSL_RULE_W9_ONE,           /* a revision is tried with one successor */
	JSL_RULE_W9_LAG,           /* a predecessor stays for gateways that lag */
	JSL_RULE_W9_SURPLUS,       /* a surplus instance stays while it gets calls */
	JSL_RULE_W14_NO_CALLS,     /* a candidate gets no calls */
	JSL_RULE_W14_BUSY,         /* each busy instance gets a candidate */
	JSL_RULE_W14_SURVIVE,      /* a server must survive for two seconds */
	JSL_RULE_W14_RESERVE,      /* the reserve has a limit */
	JSL_RULE_W14_KEY,          /* so do the candidates of a key */
	JSL_RULE_W14_TURN,         /* a contested turn in the reserve ends */
	JSL_RULE_W14_YIELD,        /* calls take back memory outside the reserve */
	JSL_RULE_W14_HARD,         /* a hard revision prevents an adoption */
	JSL_RULE_W14_ORPHAN,       /* a new leader's catalog ends other candidates */
	JSL_RULE_W14_EXPIRE,       /* candidates expire */
	JSL_RULE_W15_AVOID,        /* a healthy instance gets the calls */
	JSL_RULE_W15_STAY,         /* an unhealthy instance waits for its successor */
	JSL_RULE_W15_PAUSE,        /* repeated replacements back off */

	JSL_RULE_W2_PART,          /* a call carries its worker's part of the maximum */
	JSL_RULE_W2_JDK,           /* only workers with the JDK get a part */
	JSL_RULE_W2_PASS,          /* a worker without room passes its part on */
	JSL_RULE_W2_AGAIN,         /* it is asked again later */
	JSL_RULE_W2_CLOSE,         /* a worker that is unable passes its part on */
	JSL_RULE_W2_PATIENCE,      /* a call that waits tries another worker */
	JSL_RULE_W2_BUSY,          /* a busy worker is avoided */
	JSL_RULE_W2_ROOM,          /* calls go where answers tell of room */
	JSL_RULE_W2_QUIET,         /* a quiet version stays on one worker */
	JSL_RULE_W2_HOT,           /* a hot version spreads */
	JSL_RULE_W2_SEARCH,        /* a gateway looks for a ready instance */
	JSL_RULE_W2_LAGGING,       /* a committed candidate counts as ready */
	JSL_RULE_W2_READY_ONLY,    /* a worker that is no longer ready refuses */
	JSL_RULE_W2_TRY_READY,     /* an estimate alone binds no call to a start */
	JSL_RULE_W2_PREPARE,       /* a further worker starts without a call */
	JSL_RULE_W2_SPARE,         /* a ready worker without a part gets calls */
	JSL_RULE_W2_HEALTHY,       /* a healthy worker is preferred */
	JSL_RULE_W16_WAIT,         /* a draining worker waits for its successors */
	JSL_RULE_W16_PASS,         /* it passes over a worker that refuses */
	JSL_RULE_W16_GIVE_UP,      /* it stops if all of them refuse */
	JSL_RULE_W5_REFUSED,       /* a refused call goes elsewhere */
	JSL_RULE_W5_UNSENT,        /* so does a call that was not delivered */
	JSL_RULE_W5_REPEAT,        /* a lost GET runs again */
	JSL_RULE_W5_METHOD,        /* a lost POST does not */
	JSL_RULE_W5_ONCE,          /* there is no third run */
	JSL_RULE_W5_OWN,           /* a call whose instance fails is not repeated */
	JSL_RULE_W5_HEARD,         /* a second run needs a worker that replies */
	JSL_RULE_W5_PING,          /* a silent worker gets a ping */
	JSL_RULE_W5_DOUBT,         /* a silent worker gets no new calls */
	JSL_RULE_W5_SILENT,        /* the calls of a silent worker are lost */
	JSL_RULE_W5_TICKS,         /* a stopped gateway blames no worker */
	JSL_RULE_W5_READ,          /* a call whose stream was read is not sent again */
	JSL_RULE_W5_HEAD,          /* nor is a call whose response has begun */
	JSL_RULE_W5_STREAMS,       /* a worker with only open streams is watched */
	JSL_RULE_W20_FEATURE,      /* a stream goes only to a worker that knows streams */
	JSL_RULE_W20_ELSEWHERE,    /* a refused handshake tries another worker */
	JSL_RULE_W20_ESTIMATE,     /* streams do not count as long calls */
	JSL_RULE_W20_DETACH,       /* a server's stream frees its place */
	JSL_RULE_W20_ROOM,         /* a handshake keeps to max_streams */
	JSL_RULE_W20_GROW,         /* max_streams starts a further instance */
	JSL_RULE_W20_AHEAD,        /* a call with a stream is not sent ahead */
	JSL_RULE_W20_BUSY,         /* an instance with streams is not idle */
	JSL_RULE_W20_DEADLINE,     /* the streams of a draining instance have a deadline */
	JSL_RULE_W20_REPLACED,     /* so do those of a replaced version */
	JSL_RULE_W20_GRACE,        /* they are not closed before it */
	JSL_RULE_W20_DELETED,      /* a deletion closes streams */
	JSL_RULE_W20_HOSTING,      /* so does the loss of hosting */
	JSL_RULE_W26_PREFER,       /* a wake comes before a cold start */
	JSL_RULE_W26_STAY,         /* parts follow the instances that hibernate */
	JSL_RULE_W26_AGREE,        /* gateways agree on these instances */
	JSL_RULE_W25_LAST,         /* only the last instance hibernates */
	JSL_RULE_W25_IDLE,         /* a busy instance does not hibernate */
	JSL_RULE_W25_RESERVE,      /* a wake reserves its memory */
	JSL_RULE_W25_HOLD,         /* no sample lowers that reservation */
	JSL_RULE_W25_DISCARD,      /* a sleeping instance stops unwoken */
	JSL_RULE_W25_CACHE,        /* a failed wake is no failed start */
	JSL_RULE_W25_OUTDATED,     /* an outdated sleeper is discarded */
	JSL_RULE_W25_EXPIRE,       /* a sleep has a maximum length */
	JSL_RULE_W25_KEY,          /* a key's sleepers have a limit */
	JSL_RULE_W25_WORKER,       /* a worker's sleepers have a limit */
	JSL_RULE_W25_DISK,         /* images keep to their budget */
	JSL_RULE_W25_SHARE,        /* owners share the disk */
	JSL_RULE_W25_RETRY,        /* a frozen instance is saved later */
	JSL_RULE_W25_FROZEN,       /* a frozen instance yields its memory */
	JSL_RULE_W25_RESIDUE,      /* sleeping instances can be evicted */
	JSL_RULE_W25_SPARE,        /* but only if they keep much memory */
	JSL_RULE_W25_EARLY,        /* a victim hibernates if it can */
	JSL_RULE_W25_TURN,         /* its turn is short */
	JSL_RULE_W8_PROMISE,       /* no start takes promised memory back */
	JSL_RULE_W25_OVERDUE,      /* a slow hibernation blocks nobody */
	JSL_RULE_W25_PARALLEL,     /* wakes do not queue like starts */
	JSL_RULE_W25_HEADROOM,     /* memory is kept free for a wake */
	JSL_RULE_W25_YIELDED,      /* a stopping instance keeps its slot */
	JSL_RULE_W25_BURST,        /* a burst of wakes stops no instance */
	JSL_RULE_W25_PATIENCE,     /* a call prefers a wake to a start */
	JSL_RULE_W3_DEMAND,        /* a start that waits holds no core */
	JSL_RULE_W3_SUSPEND,       /* surplus starts are suspended */
	JSL_RULE_W3_URGENT,        /* starts with waiting calls go first */
	JSL_RULE_W3_SHORT,         /* a short start passes long ones */
	JSL_RULE_W3_OVERRUN,       /* a start that spins loses its core */
	JSL_RULE_W3_RETRY,         /* a start that has failed goes last */
	JSL_RULE_W3_OPEN,          /* an owner's open starts have a limit */
	JSL_RULE_W8_BORROW,        /* a guess borrows from the reserve */
	JSL_RULE_W8_OUTGROWN,      /* a borrower stays within the reserve */
	JSL_RULE_W8_INHERIT,       /* a version inherits the last peak */
	JSL_RULE_W3_LIFO,          /* the newest call goes first in overload */
	JSL_RULE_W3_GROWING,       /* a queue that does not grow is in order */
	JSL_RULE_W3_PATIENT,       /* patient clients are not starved */
	JSL_RULE_W8_SIBLINGS,      /* a function leaves room in the queue */
	JSL_RULE_W25_SAVING,       /* a slow disk makes no save overdue */
	JSL_RULE_W25_FITS,         /* an image evicts only if it will fit */
	JSL_RULE_W25_ADAPT,        /* bursts of wakes get more free memory */
	JSL_RULE_W25_DEFER,        /* a save that can wait follows the wake */
	JSL_RULE_W20_SPREAD,       /* a release closes streams one by one */
	JSL_RULE_W28_FREE,         /* a restored version evicts nothing */
	JSL_RULE_W28_LAST,         /* it starts only on a free core */
	JSL_RULE_W28_SLEEP,        /* a former sleeper hibernates at once */
	JSL_RULE_W29_STOP,         /* a replaced service stops at once */
	JSL_RULE_W30_ONCE,         /* a command is never repeated */
	JSL_RULE_W30_KEEP,         /* no start of its owner evicts it */
	JSL_RULE_W8_CALLERS,       /* a nested call evicts no busy caller */
	JSL_RULE_W8_HELD,          /* nor does it wait for one that drains */
	JSL_RULE_W8_GUEST,         /* its instance may start in the reserve */
	JSL_RULE_W8_GUESTS,        /* within limits */
	JSL_RULE_W9_LEFT,          /* a worker that has left finishes its calls */

	JSL_RULE_S34_CONFIRMED,    /* a majority confirms an output */
	JSL_RULE_S34_TIMEOUT,      /* silent voters do not hang a job */
	JSL_RULE_S34_HELD,         /* a job holds its outputs */
	JSL_RULE_S34_SNAPSHOT,     /* also after a snapshot */
	JSL_RULE_S34_LENT,         /* a teacher does not pay for them */
	JSL_RULE_S34_STUDENT,      /* students have bounds of their own */
	JSL_RULE_S37_CONFLICT,     /* hidden material needs a named owner */
	JSL_RULE_S37_APPLY,        /* also if a key takes the name first */
	JSL_RULE_S37_JOBS,         /* students' jobs follow their task */
	JSL_RULE_S37_LATE_JOB,     /* also those on their way to the journal */
	JSL_RULE_S37_VALUES,       /* a previous owner's code gets no new value */
	JSL_RULE_S38,              /* a submit-only key changes no function */
	JSL_RULE_S38_APPLY,        /* also if it is restricted meanwhile */
	JSL_RULE_S39_HOSTING,      /* the application profile needs hosting */
	JSL_RULE_S39_TASK,         /* a task stays a program */
	JSL_RULE_S39_CODE,         /* so does a job that brings code */
	JSL_RULE_S39_STEERED,      /* and a job that another client can steer */
	JSL_RULE_S39_DEPLOY,       /* and the deployment of another client */
	JSL_RULE_S39_REQUIRED,     /* a version that needs the profile never runs without */
	JSL_RULE_S39_WORKERS,      /* nor on a worker that cannot honour it */
	JSL_RULE_S40_READY,        /* a change commits only when its candidates are ready */
	JSL_RULE_S40_ALIASES,      /* variables are checked with the aliased versions */
	JSL_RULE_S40_PASS,         /* the part of a worker that drops out goes to others */
	JSL_RULE_S40_SILENT,       /* a silent worker drops out */
	JSL_RULE_S40_END,          /* workers are told when a rollout has ended */
	JSL_RULE_S40_COMMIT,       /* but not while its command is in the outbox */
	JSL_RULE_S40_PENDING,      /* an RPC does not time out during its rollout */
	JSL_RULE_S40_FILES,        /* a rollout keeps its files listed */
	JSL_RULE_S40_QUOTA,        /* a rollout counts against the quotas of its key */
	JSL_RULE_S40_VIEW,         /* only the future owner sees a rollout */
	JSL_RULE_S40_TRIALS,       /* a key has one trial in a slot at a time */
	JSL_RULE_S41_RECEIPT,      /* a repeated change acts once */
	JSL_RULE_S41_BASIS,        /* a command counts only in the state of its basis */
	JSL_RULE_S41_RESTART,      /* candidates are replaced when their revision changes */
	JSL_RULE_S42_QUEUE,        /* the changes of a function keep their order */
	JSL_RULE_S42_FORCE,        /* force and deletion abort pending rollouts */
	JSL_RULE_S42_REPEAT,       /* also those that are repeated to a new leader */
	JSL_RULE_S42_UNDO,         /* a rollout does not undo a later setting */
	JSL_RULE_S42_RIGHTS,       /* a withdrawn right aborts pending rollouts */
	JSL_RULE_S43_FORCE,        /* force stops the old instances at once */
	JSL_RULE_S44_OWNER,        /* only the owner merges with a version */
	JSL_RULE_S44_SECRETS,      /* a rollback gives a previous owner no variables */
	JSL_RULE_S45_UNIQUE,       /* a domain belongs to one function */
	JSL_RULE_S45_GRANT,        /* a domain needs a grant of the function's owner */
	JSL_RULE_S45_WITHDRAWN,    /* a domain ends with its grant */
	JSL_RULE_S46_WAIT,         /* a field waits until all gateways know it */
	JSL_RULE_S46_WITHHELD,     /* an older gateway gets no version with such a field */
	JSL_RULE_S46_NEWEST,       /* nor the versions that this one has replaced */
	JSL_RULE_S49_OWNER,        /* an undeployed volume goes to no other key */
	JSL_RULE_S49_VIEW,         /* a key sees only its own volumes */
	JSL_RULE_S49_APPLY,        /* the voters check a deployment's volume again */
	JSL_RULE_S49_ABANDON,      /* the leader deletes no attached volume */
	JSL_RULE_S49_DEPLOYED,     /* the volume of a function is not deleted */
	JSL_RULE_S49_RESTORE,      /* a restore deletes no data */
	JSL_RULE_S49_LOSS,         /* nor does an accepted loss */
	JSL_RULE_S49_WORKER,       /* only the volume's worker gets candidates */
	JSL_RULE_S49_DUPLICATE,    /* a copy of a disk moves no record */
	JSL_RULE_S49_GRACE,        /* nor does it at a new leader */
	JSL_RULE_S49_UNDO,         /* the reply waits until the undo is cleared */
	JSL_RULE_S50_SEALED,       /* only the sealed directory's snapshot is moved */
	JSL_RULE_S50_CURRENT,      /* a command of an earlier move is refused */
	JSL_RULE_S50_LOST,         /* only a lost volume is recovered */
	JSL_RULE_S50_RESTORE,      /* a restore of the store ends each move */
	JSL_RULE_S50_LOSS,         /* an accepted loss ends it, and deletes no data */

	JSL_RULE_F1_MAJORITY,      /* a majority confirms a file */
	JSL_RULE_F1_CHECKED,       /* a voter checks before it confirms */
	JSL_RULE_F1_RECENT,        /* an old question does not count */
	JSL_RULE_F1_LINK,          /* a confirmation ends with its link */
	JSL_RULE_F2_FETCH,         /* a voter fetches what it lacks */
	JSL_RULE_F2_CHECK,         /* a voter checks its files */
	JSL_RULE_F2_ROUND,         /* a new leader hears of lacked files */
	JSL_RULE_F3,               /* the next voters have each file */
	JSL_RULE_F3_BOTH,          /* both lists confirm during a change */
	JSL_RULE_F3_OUTBOX,        /* a change waits for earlier FILEs */
	JSL_RULE_F3_THROUGH,       /* a lagging report does not count */
	JSL_RULE_F3_SCAN,          /* a change waits for new scans */
	JSL_RULE_F3_LIVE,          /* a silent voter may have a last copy */
	JSL_RULE_F4_HELD,          /* a job or version holds its files */
	JSL_RULE_F4_PINNED,        /* a call pins its files */
	JSL_RULE_F4_SESSION,       /* a new leader waits for calls */
	JSL_RULE_F4_HOUR,          /* a file is listed for an hour */
	JSL_RULE_F4_APPLY,         /* an UNLIST skips a held file */
	JSL_RULE_F4_RENEWED,       /* an UNLIST skips a new upload */
	JSL_RULE_F4_UNLIST,        /* an idle file is unlisted */
	JSL_RULE_F4_SHARED,        /* a file stays for its other owners */
	JSL_RULE_F4_RECEIVED,      /* a voter keeps an upload for an hour */
	JSL_RULE_F4_CONFIRMED,     /* a confirmed file stays for an hour */
	JSL_RULE_F4_STARTED,       /* a start keeps all files for an hour */
	JSL_RULE_F4_FENCE,         /* a deletion waits for a fence */
	JSL_RULE_F4_OWN_FENCE,     /* only the own fence counts */
	JSL_RULE_F4_RELISTED,      /* a file that is listed again stays */
	JSL_RULE_F4_LEAVING,       /* no confirmation during a deletion */
	JSL_RULE_F4_DELETE,        /* a voter deletes unlisted files */
	JSL_RULE_F4_ASIDE,         /* an accepted loss sets files aside */
	JSL_RULE_F8_WITHDRAWN,     /* an eviction ends confirmations */

	JSL_RULE_V2_LOCK,          /* the processes of an ended holder are awaited */
	JSL_RULE_V2_RESTART,       /* and those of a killed worker */
	JSL_RULE_V2_PHASE,         /* no instance starts while the data must stand still */
	JSL_RULE_V2_STALE,         /* a stale catalog starts no older revision */
	JSL_RULE_V2_HISTORY,       /* a new history may have lower numbers */
	JSL_RULE_V3_BARRIER,       /* writes in progress end before the first pass */
	JSL_RULE_V3_QUIET,         /* nothing writes during the last pass */
	JSL_RULE_V3_ENDED,         /* a copy begins again if its paused instance ends */
	JSL_RULE_V3_CANCELLED,     /* a cancelled copy does not count */
	JSL_RULE_V4_FORCED,        /* a revision without a rollout gets a trial too */
	JSL_RULE_V4_READY,         /* a trial lasts until its instance is ready */
	JSL_RULE_V4_COMMIT,        /* and until its candidate is committed */
	JSL_RULE_V4_DURABLE,       /* calls wait until the undo is cleared on the disk */
	JSL_RULE_V4_UNDO,          /* a failed trial is undone */
	JSL_RULE_V4_RECOVER,       /* also after a crash */
	JSL_RULE_V4_WHOLE,         /* only a complete import becomes live */
	JSL_RULE_V4_SWITCH,        /* an import waits for the end of the instance */
	JSL_RULE_V6_YIELD,         /* a release ends a snapshot */
	JSL_RULE_V6_VACATE,        /* no task overwrites unsaved data */
	JSL_RULE_V6_SOURCE,        /* a snapshot reads only data that is still unsaved */
	JSL_RULE_V6_STORED,        /* data stays unsaved until a snapshot has it */
	JSL_RULE_V8_FINAL,         /* the start of a service is never undone */
	JSL_RULE_V8_HALT,          /* its failure halts the previous revision */
};
/* clang-format on */

#endif
