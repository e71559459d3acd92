#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# Each safety rule removed in turn (lib/base/rule.h): a simulator must catch it. Prints
# the table, with the seed, or "story" where only one of those finds it; exits 1 if a
# rule can go unnoticed, or the simulators are not quiet with all rules in place.
# `mutants.sh RULE...` runs those rows, and `mutants.sh SIMULATOR` the rows of a simulator.
# Every run first checks that each rule has a row or an explanation; --check does only that.
set -u

. "$(dirname "$0")/build_sim.sh"
out=${JSL_BUILD:-.}/tests/sim/mutants
JOBS=$(nproc)
# A run that exceeds this limit has shown nothing, so its row fails.
LIMIT_S=${MUTANT_LIMIT_S:-600}

# rule | simulator | seeds within which it must be caught | what is removed; the first
# rows remove nothing, and must be quiet for so many. R13 is two conditions; the
# one that is not R13_TRUST, that a refusal is of this leader and newer than its
# heartbeat, is not missed alone while refusals are true.
# "files", "disk" and "record" are the suites that tear and damage files; they have no seeds.
# Neither have "needs", "volume_trials" and the suites that begin with "pool", "router" or "store_".
rows() {
	cat <<'ROWS'
none|election|1000|nothing
none|queue|200|nothing
none|needs|0|nothing
none|router_sleep|0|nothing
none|request|2000|nothing
none|gossip|30|nothing
none|cluster|1000|nothing
none|journal|1000|nothing
none|voters|3000|nothing
none|operator|1000|nothing
none|linear|300|nothing
none|files|0|nothing
none|disk|0|nothing
none|record|0|nothing
none|store|300|nothing
none|store_rules|0|nothing
none|store_aliases|0|nothing
none|store_applications|0|nothing
none|store_backup|0|nothing
none|store_grants|0|nothing
none|store_keys|0|nothing
none|store_owners|0|nothing
none|store_domains|0|nothing
none|domains|100|nothing
none|store_parts|0|nothing
none|pool|0|nothing
none|pool_replace|0|nothing
none|pool_streams|0|nothing
none|pool_nested|0|nothing
none|pool_sleep|0|nothing
none|pool_background|0|nothing
none|volume_trials|0|nothing
none|functions|200|nothing
none|uploads|100|nothing
none|store_catalog|0|nothing
none|store_functions|0|nothing
none|store_named_files|0|nothing
none|store_outputs|0|nothing
none|schedule|100|nothing
none|store_schedule|0|nothing
none|store_retries|0|nothing
none|store_assignments|0|nothing
none|store_rows|0|nothing
none|rollouts|100|nothing
none|store_rollouts|0|nothing
none|store_updates|0|nothing
none|store_volumes|0|nothing
R1|election|10000|an epoch is promised once
R2|election|10000|a quorum of promises
R3_SENT|election|10000|the lease counts from the send time
R3_D|election|10000|granted is the D of the heartbeat
R4|election|10000|leading is tested at each action
R5|election|10000|restart silence
R6|election|10000|a live lease is not disturbed
R9|election|10000|a released lease is not used
R10|election|10000|a stuck higher epoch is passed
R11|queue|2000|fencing by epoch
R11_VOTER|queue|2000|a voter obeys its promise only
Q2|queue|200|what may run waits for inventories
Q3|queue|200|results are kept until acknowledged
Q4|queue|200|what is here is not started again
Q7|queue|200|the first result wins
Q15|queue|200|a worker has the needed features
Q15_PASS|queue|200|a job without a worker holds up none
Q15_KEYS|queue|2000|other needs share no run
Q15_OLD|needs|0|a leader of 0.2 gets no needs
R12|election|10000|a fresh voter is admitted first
R12_CONTRADICTED|election|10000|a lost record's promise is void
R13|election|10000|what evidence of death may free
R13_TRUST|election|10000|untrusted evidence frees no lease
R14|election|10|new voters give way
R15|election|10|a moved record has its promise
R17|election|10|a restored record is refused
R16|cluster|10|an old boot number is told
Q2|cluster|100|what may run waits for inventories
Q3|cluster|100|results are kept until acknowledged
Q4|cluster|100|what is here is not started again
Q7|cluster|1000|the first result wins
Q13|cluster|100|a silent run is cancelled
KEYS|cluster|100|jobs of one key are one run
R11|cluster|2000|fencing by epoch
L10|cluster|2000|the record first, then messages
L1|journal|1000|acknowledged for this leader
L2|journal|1000|a state is durable
L3_MAJORITY|journal|1000|states of a majority
L3_EPOCH|journal|1000|the best log by epoch
L3_FETCH|journal|1000|a leader fetches
L4|journal|1000|appends need a lease
L5|journal|1000|only the own epoch counts
L6_LATE|journal|1000|a late copy shortens no log
L6_BEFORE|journal|1000|the entry before is the same
L7_DURABLE|journal|1000|durable, then acknowledged
L7_REPLACED|journal|1000|a replaced entry is not durable
L8|journal|1000|applied is the leader's
L11|journal|1000|no second sync
L12_DAMAGE|files|0|damage is no torn write
L12_AGAIN|disk|0|a start writes the entries again
L13_GONE|files|0|missing files are damage
L13|journal|1000|the recovering do not count
L13_WHOLE|journal|1000|until they have all again
L13_LOST|journal|1000|a leader notices a loss
L13_NEW|journal|1000|a new record may replace a lost one
L14|journal|1000|unused is what all voters say
L16_KEPT|journal|10000|a log with the entry stays
L16_SILENT|journal|3000|no state during an install
L16_HASH|files|0|a snapshot is checked
L18_OPEN|journal|1000|reads need an open journal
L18_LEASE|journal|1000|reads need a lease
L21_ADOPTED|voters|10000|the list before is over
L21_LEASE|voters|10000|the lease rests on the new list
L22|voters|10000|only equal lists vote together
L25|journal|1000|an append is applied once
L26|operator|300|no entries of another history
L26_EMPTY|operator|100|a log that is not bound gives way
L27|operator|1000|two histories do not vote together
L27_STOP|operator|1000|a stray voter stops
L27_MAJORITY|operator|1000|only for a majority
L28|operator|1000|a gateway follows a new history
L29|operator|1000|bootstrap = no founds nothing
L29_OVER|operator|300|a second founder starts over
L29_STOP|operator|1|a second founder with entries stops
L30|operator|1000|a loss needs all states
L30_LACKING|operator|1000|an accepted loss is still recovering
L30_HEARD|operator|1000|a successor hears every voter
L30_RECORDS|operator|1000|a replaced record stops
L31|operator|1000|damage up to the note
L31|files|0|a file without its end is damaged
L32|disk|0|damaged files are kept
R19|record|0|one damaged slot loses no promise
L33|operator|300|a restore needs all states
L35_ONCE|linear|300|a write is applied once
L35_SNAPSHOT|linear|300|a snapshot has the results
L36_FLOOR|linear|300|a result stays for its caller
L36_FORGOTTEN|linear|300|no old write of a forgotten caller
L37_TIMEOUT|linear|300|a timeout is an unknown outcome
L37_REFUSED|linear|1000|so is a refused repetition
L38|linear|300|a read needs a current state
L18_OPEN|linear|1000|reads need an open journal
L40|operator|1|a change waits until its voters count
L41|operator|1|entries need a checked record
L41_HEARD|operator|1|a record id counts without admission
L41_RECORD|operator|1|a joining node keeps its record
R18|operator|1000|the lease grows
R18_OWN|operator|300|an ack counts with its own lease
R18_STORE|operator|1000|a longer lease is stored first
R18_LOWER|operator|1000|a stored lease outlasts its grants
D1_SENT|request|100|a request that has left is sent
D1_REFUSED|request|100|a dropped reply is no refusal
D2_PEER|request|100|a link reaches the right member
D2_IDLE|request|100|a link with requests is not idle
D3_LANES|request|100|small payloads pass large ones
D3_WINDOW|request|100|a lane has a window
D3_TURNS|request|100|large payloads take turns
D3_SHORT|request|100|short frames pass bulk data
D3_ROUND|request|100|streams take turns
D3_ARRIVAL|request|100|dropped frames return lane credit
D4_EACH|request|100|each link has bounds
D4_ALL|request|100|all links have bounds
D4_APART|request|100|streams leave room for requests
D5|request|100|the server hears of an end
D6|request|100|a failed member's links end
D6_BOOT|request|100|those of its next life stay
D7_LAZY|request|100|an unread stream stays untouched
D7_CREDIT|request|100|a sender keeps to its credit
D7_CHECK|request|100|a receiver checks the credit
D7_CONSUMED|request|100|only consumed bytes return credit
D7_BUDGET|request|100|windows grow within a budget
D7_SHRINK|request|100|large windows yield to small ones
D8_CUT|request|100|a cut stream never looks complete
D8_FAILURE|request|100|a failure needs no credit
D8_ORDER|request|100|a stream waits for its payload
D8_CONFIRM|request|100|a sender waits for its end to arrive
D8_TIMEOUT|request|100|the timeout ends with the reply
D8_ABORT|request|100|the asker hears of an abort
D9|request|100|an old node gets no stream
G1|gossip|100|a failed incarnation is final
G2|gossip|100|the dead are looked for
S1_COMMIT|store|3000|the reply follows the commit
S1_REPEAT|store|3000|an Idempotency-Key names one job
S1_END|store_parts|0|the first END is the only one
S1_EPOCH|store_rules|0|a deposed leader's command is void
S1_SECRET|store_keys|0|a repeated secret is not revoked
S2_OWNER|store_keys|0|a key cancels only its own jobs
S3|store_parts|0|half a command stops the voter
S4|store_rules|0|a job keeps its function
S5_WALL|store|3000|the time of day decides nothing
S5_AGE|store_rules|0|a new leader adds the lost time
S5_RESTART|store_rules|0|a restarted leader adds it too
S5_CLOCK|store|3000|another machine's clock is ignored
S5_JOIN|store_rules|0|a restarted voter gets the time
S5_OUTAGE|store_rules|0|time stands still in an outage
S6_ADOPTED|store|3000|adopted runs go on
S6_CALL|store_rules|0|a call outlasts its reply
S7_DELIVERED|store|3000|DELIVERED follows the commit
S7_RUNS|store|3000|started runs wait for inventories
S7_JOBS|store|3000|inherited jobs wait for inventories
S7_DEATHS|store_rules|0|a new leader knows the deaths
S9|store_rules|0|slots go by shares
S11|store|3000|output follows the applied STARTED
S12|store_rules|0|replies have a window
S13_ORDER|store|3000|end_seq is the order of ends
S13_MISSED|store|3000|a reader learns of missed jobs
S13_SNAPSHOT|store_rules|0|a snapshot has a key's missed jobs
S13_PREFIX|store_keys|0|a prefix names only own jobs
S14_NEW_KEY|store_rules|0|a new key waits for late gateways
S14_NEW_SECRET|store_keys|0|a new secret waits for gateways
S14_OLD_SECRET|store_keys|0|an old secret stops working
S14_PROBE|store_keys|0|a probe counts from its sending
S14_OWNER|store_rules|0|a key sees only its own jobs
S14_REPEAT|store_rules|0|quotas hold for repeated RPCs
S14_RUNNING|store_rules|0|a running call is never refused
S14_OUTBOX|store_rules|0|a job in the outbox is never refused
S14_REFUND|store_rules|0|a repeated call counts once
S14_DELAYED|store_keys|0|Retry-After counts delayed jobs
S15|store|3000|the outbox counts against capacity
S16|store|3000|a changed job is packed again
S17_CONFIG|store|3000|applying reads no configuration
S17_UNKNOWN|store_parts|0|an unknown command stops the voter
S17_FORMAT|store_rules|0|a format waits for the last voter
S17_DEATHS|store_rules|0|unseen deaths wait for the format
S17_KEYS|store_keys|0|new fields of keys wait for it
S17_NAMES|store_keys|0|reserved names wait for it
S18_STATE|store_backup|0|a backup is one state
S18_AGAIN|store|3000|a new leader begins the backup again
S18_WINDOW|store_backup|0|a backup uses half of the window
S18_ADMIN|store_backup|0|only administrators get a backup
S18_KEEP|store_backup|0|no file is unlisted during a backup
S18_LINK|store_backup|0|nor while its gateway connects again
S18_UNLIST|store_backup|0|a backup waits for an UNLIST
S18_TIMEOUT|store_backup|0|each piece renews the timeout
S19_CLIENT|store_rules|0|gateways wait longer with slack
S19_ORPHAN|store_rules|0|orphans stay longer with slack
S19_COMMIT|store_rules|0|slow disks give slack
S20_RUNS|store_backup|0|restored runs lose their workers
S20_END_SEQ|store_backup|0|end_seq goes on above the old ones
S22_JOBS|store|3000|a key's jobs have a room
S22_FUNCTIONS|store|3000|a key's functions have a room
S22_OUTBOX|store|3000|the outbox counts against rooms
S22_RESULTS|store_keys|0|results beyond a room go first
S22_RESERVE|store_keys|0|administrators have a reserve
S22_KEPT|store_keys|0|others' jobs fill no key's room
S22_CALLS|store_keys|0|a key's calls have a bound
S22_OPEN|store_keys|0|a key's waiting RPCs have a bound
S22_BACKLOG|store_keys|0|a key's backlog has a bound
S22_TURNS|store_keys|0|owners take turns in the window
S23|store|3000|a deleted name stays reserved
S23_VERSION|store|3000|its versions go on counting
S23_SNAPSHOT|store_keys|0|a snapshot has the reserved names
S1_HISTORY|store_catalog|0|a new history empties the outbox
S24_KEPT|store_functions|0|settings outlive a PUT
S24_DELETED|store_functions|0|settings end with their function
S24_SNAPSHOT|store_functions|0|a snapshot has the settings
S24_OWNER|store_functions|0|access: owner keeps other keys out
S24_PUBLIC|store_functions|0|only a public function needs no key
S24_HOSTING|store_functions|0|public and minimums need hosting
S25_FIELDS|store_functions|0|others give a private function stdin
S25_RESULT|store_functions|0|others get only its answer
S25_LIVE|store_functions|0|others get no live output of it
S25_CALL|store_grants|0|the run of their call keeps that mark
S26_OWNER|store_named_files|0|a request names only its caller's files
S26_APPLY|store_named_files|0|a command checks its files again
S26_JOB|store_named_files|0|a job holds its files
S26_CALL|store_named_files|0|a call pins its files
S27|store_named_files|0|others run no code beside a function's
S28_CODE|store_grants|0|other code gets no variables
S28_EARLIER|store|300|nor does an earlier job of another client
S28_DELETED|store_grants|0|nor does a job of a deleted function
S28_TRIAL|store_grants|0|nor does the trial of another client
S28_OWNER|store_grants|0|only the owner gives values
S37_CONFLICT|store_owners|0|hidden material needs a named owner
S37_APPLY|store_owners|0|also if a key takes the name first
S37_JOBS|store_owners|0|students' jobs follow their task
S37_LATE_JOB|store_owners|0|also those on their way to the journal
S37_VALUES|store_owners|0|a previous owner's code gets no new value
S38|store_owners|0|a submit-only key changes no function
S38_APPLY|store_owners|0|also if it is restricted meanwhile
S39_HOSTING|store_applications|0|the application profile needs hosting
S39_TASK|store_applications|0|a task stays a program
S39_CODE|store_applications|0|so does a job that brings code
S39_STEERED|store_applications|0|and a job that another client can steer
S39_DEPLOY|store_applications|0|and the deployment of another client
S39_REQUIRED|store|300|a version that needs the profile never runs without
S39_WORKERS|store_applications|0|nor on a worker that cannot honour it
S40_READY|rollouts|20|a commit waits for its candidates
S40_ALIASES|store_rollouts|0|aliased versions are checked too
S40_PASS|rollouts|20|a lost part goes to other workers
S40_SILENT|rollouts|20|a silent worker drops out
S40_END|rollouts|20|workers hear of the end of a rollout
S40_COMMIT|rollouts|50|but not during its commit
S40_PENDING|store_rollouts|0|a rollout has no timeout
S40_FILES|store_named_files|0|a rollout keeps its files
S40_QUOTA|store_rollouts|0|a rollout counts like a job
S40_VIEW|store_rollouts|0|only the future owner sees it
S40_TRIALS|store_rollouts|0|the trials of a key take one slot
S41_RECEIPT|rollouts|20|a repeated change acts once
S41_BASIS|rollouts|50|applying checks the basis
S41_RESTART|rollouts|20|outdated candidates are replaced
S42_QUEUE|store_rollouts|0|changes keep their order
S42_FORCE|rollouts|20|force and deletion abort rollouts
S42_REPEAT|rollouts|100|also at the next leader
S42_UNDO|store_rollouts|0|a later setting stays
S42_RIGHTS|store_rollouts|0|a withdrawn right aborts rollouts
S43_FORCE|store_rollouts|0|force stops the old instances
S44_OWNER|store_updates|0|only the owner merges
S44_SECRETS|store_updates|0|a rollback respects S37
S45_UNIQUE|domains|100|a domain belongs to one function
S45_GRANT|domains|100|a domain needs a grant
S45_WITHDRAWN|domains|100|a domain ends with its grant
S46_WAIT|store_domains|0|a field waits for all gateways
S46_WITHHELD|store_domains|0|an older gateway gets no version with it
S46_NEWEST|store_domains|0|nor a replaced version in its place
S17_FIELDS|store_owners|0|a field waits for its format
S17_LEADER|store_owners|0|an older leader gets no newer field
S29_KEEPS|store|3000|an alias keeps its version
S29_OWNER|store_aliases|0|only the owner changes an alias
S29_REPEAT|store_aliases|0|a repeated creation moves no alias
S29_WHOLE|store_aliases|0|a catalog shows no half of a change
S30_ONCE|store_schedule|0|a tick has one job
S30_BUSY|store_schedule|0|the jobs of a schedule never overlap
S30_BUSY|schedule|300|the jobs of a schedule never overlap
S30_SPENT|schedule|300|a job spends its minute
S30_LEAP|schedule|300|a clock may come back from far ahead
S30_SKIPPED|store_schedule|0|a skipped tick gets no later job
S30_MISSED|store_schedule|0|one job stands for missed ticks
S30_LEAP|store_schedule|0|a clock may come back from far ahead
S30_ENDLESS|store_schedule|0|the endless range is never dropped
S30_SAME|store_schedule|0|the same schedule loses no tick
S30_HOSTING|store_schedule|0|a schedule needs hosting
S30_RESUME|store_schedule|0|new hosting makes up for no tick
S30_DELETED|store_schedule|0|a deleted function's tick is void
S30_RESTORE|store_schedule|0|a restore makes up for no tick
S30_REFUSED|store_schedule|0|a refused tick is tried again
S30_LATE|store_schedule|0|a late command loses no tick
S30_TURNS|store_schedule|0|functions take turns in a quota
S30_IDLE|store_schedule|0|no timer runs without schedules
S31_ONCE|store_retries|0|a failed run counts once
S31_STARTED|store_retries|0|a late STARTED ends no pause
S31_OLD_RUN|store|3000|a retried run reports nothing more
S31_START|store|3000|a further run is a new execution
S31_PAUSE|store|3000|a pause precedes a retry
S31_GROWS|store|3000|the pauses grow
S31_LEADER|store|3000|a new leader keeps the pause
S31_FINAL|store_retries|0|some statuses get no retry
S31_ANSWER|store_retries|0|a handler's 5xx gets a retry
S31_CANCEL|store_retries|0|a cancel waits for no pause
S31_NEWS|store_retries|0|readers hear of a failure
S31_ROOM|store_retries|0|a job reserves room for its failures
S31_FORMAT|store_retries|0|retries wait for the format
S31_OLD_LEADER|store_retries|0|a leader of 0.2 gets no retries
S32_FIELDS|store_assignments|0|a student gives sources and a label
S32_SOLUTION|store_assignments|0|a student's job needs its own code
S32_CALL|store_assignments|0|a student calls no version
S32_VERSION|store_assignments|0|a student uses the newest version
S32_LIMITS|store_assignments|0|a student's key lowers no limit
S32_CASE|store_assignments|0|a hidden case shows only its status
S32_RESULT|store_assignments|0|the job's result shows no more
S32_COMPILER|store_assignments|0|only a compiler's messages pass
S32_ORDER|store_assignments|0|hidden cases end with their job
S32_STOP|store_assignments|0|with stop, cases run in turn
S32_OUTPUT|store_assignments|0|a sample has its own room for output
S32_BYTES|store_assignments|0|usage tells no size of a result
S32_LIVE|store_assignments|0|a student gets no live output
S32_DELETE|store_assignments|0|a student deletes no job
S33_EARLIEST|store_rows|0|the earliest job wins a tie
S33_EARLIEST|store|300|the earliest job wins a tie
S33_STARTED|store|300|only a started job is an attempt
S33_STARTED|store_rows|0|only a started job is an attempt
S33_RESERVED|store_rows|0|a row fits its unfinished jobs
S33_DELETED|store_rows|0|rows end with their task
S33_OLD_JOB|store_rows|0|a deleted task's job has no row
S33_LISTED|store_rows|0|a deleted task gets no new row
S33_READ|store_rows|0|a student reads only its own row
S33_ROOM|store_rows|0|a key's rows have a room
S33_POOL|store_rows|0|all rows have a bound
S33_OUTBOX|store_rows|0|unapplied rows count
S33_CAPACITY|store_rows|0|a SUBMIT reserves its row
S33_VERSIONS|store_rows|0|each version keeps its best attempt
S33_FITS|store_rows|0|kept attempts fit their row's cost
S48_KEPT|store_rows|0|a regraded attempt stays
S48_LATE|store_rows|0|an older version's job is regraded
S48_VERDICT|store_rows|0|only a verdict replaces a mark
S48_ENDED|store_rows|0|a student cannot cancel a regrade
S49_OWNER|store_volumes|0|an undeployed volume goes to no other key
S49_VIEW|store_volumes|0|a key sees only its own volumes
S49_APPLY|store_volumes|0|the voters check a deployment's volume again
S49_ABANDON|store_volumes|0|the leader deletes no attached volume
S49_DEPLOYED|store_volumes|0|the volume of a function is not deleted
S49_RESTORE|store_volumes|0|a restore deletes no data
S49_LOSS|store_volumes|0|nor does an accepted loss
S49_WORKER|store_volumes|0|only the volume's worker gets candidates
S49_DUPLICATE|store_volumes|0|a copy of a disk moves no record
S49_GRACE|store_volumes|0|nor does it at a new leader
S49_UNDO|store_volumes|0|the reply waits until the undo is cleared
S50_SEALED|store_volumes|0|only the sealed directory's snapshot is moved
S50_CURRENT|store_volumes|0|a command of an earlier move is refused
S50_LOST|store_volumes|0|only a lost volume is recovered
S50_RESTORE|store_volumes|0|a restore of the store ends each move
S50_LOSS|store_volumes|0|an accepted loss ends a move, and deletes no data
S51_SKIPPED|store_schedule|0|a skipped local time has a tick
S51_REPEATED|store_schedule|0|a repeated local time has only one
W10_NEEDS|store_functions|0|a handler's run names its feature
W10_GATEWAY|store_functions|0|an old gateway stores no handler
W1_REPLY|store|3000|a change waits for the gateways
W1_OWNER|store_catalog|0|a changed key changes its endpoints
W1_EDITION|store|3000|another edition gets a pass
W1_LOG|store_catalog|0|a subscriber beyond the log gets one
W1_WINDOW|store_catalog|0|pages have a window
W1_CODE|store_catalog|0|only workers get code
W1_SWEEP|store|3000|a pass drops the endpoints it lacks
W1_BEHIND|store_catalog|0|a catalog that lags is not complete
W1_VALID|store_catalog|0|a catalog expires without a leader
W1_HISTORY|store_catalog|0|a new history empties the catalog
W1_FETCH|store_catalog|0|a fetch goes to the next leader
Q6_LIMIT|store_rules|0|unseen deaths have a limit
Q6_ALONE|store_rules|0|an unseen death makes a job run alone
Q14|store_rules|0|the service leaves slots to others
W2_POOL|pool|0|a worker keeps to its part
W3_LAZY|pool|0|a short wait starts no instance
W3_CORES|pool|0|one start for each core
W3_FULL|pool|0|full cores get no further instance
W3_TURNS|pool_starts|0|owners take turns to start
W3_PAUSE|pool|0|a pause follows a failed start
W8_RESERVE|pool|0|a start reserves its memory
W8_SHARE|pool|0|a key within its share is safe
W8_MINIMUM|pool|0|a minimum never evicts
W8_GROWTH|pool|0|instances that grow are evicted
W8_KEY|pool|0|a key's instances have a bound
W8_QUEUE|pool|0|a key leaves room in the queue
W9_RUNNING|pool|0|an instance stops after its calls
W9_REVISION|pool|0|a new revision replaces instances
W3_WAITS|pool|0|calls that wait for I/O get instances
W9_SURPLUS|pool|0|a surplus stays while it gets calls
W8_UNUSED|pool_replace|0|an unused instance is evicted first
W9_SOFT|pool_replace|0|outdated instances keep serving
W9_ONE|pool_replace|0|one successor tries a revision
W9_LAG|pool_replace|0|a predecessor stays for late gateways
W14_NO_CALLS|pool_replace|0|a candidate gets no calls
W14_BUSY|pool_replace|0|each busy instance gets a candidate
W14_SURVIVE|pool_replace|0|a server survives for two seconds
W14_RESERVE|pool_replace|0|the reserve has a limit
W14_KEY|pool_replace|0|a key's candidates have a limit
W14_TURN|pool_replace|0|a contested turn ends
W14_YIELD|pool_replace|0|calls take back their memory
W14_HARD|pool_replace|0|a hard revision prevents an adoption
W14_ORPHAN|pool_replace|0|a new leader ends old candidates
W14_EXPIRE|pool_replace|0|candidates expire without a leader
W15_AVOID|pool_replace|0|a healthy instance gets the calls
W15_STAY|pool_replace|0|an unhealthy instance stays
W15_PAUSE|pool_replace|0|repeated replacements back off
W2_PART|functions|200|a call carries its worker's part
W2_JDK|functions|200|only workers with the JDK get calls
W2_PASS|functions|1|a worker without room passes its part
W2_AGAIN|functions|1|it is asked again later
W2_CLOSE|functions|1|an unable worker passes its part
W2_PATIENCE|functions|1|a waiting call tries another worker
W2_BUSY|functions|1|a busy worker is avoided
W2_ROOM|functions|1|calls go where there is room
W2_SEARCH|functions|30|a gateway looks for a ready instance
W2_LAGGING|pool|0|a committed candidate counts as ready
W2_READY_ONLY|functions|30|a worker that is not ready refuses
W2_TRY_READY|router_sleep|0|an estimate alone binds no call to a start
W2_PREPARE|functions|1|a worker starts without a call
W2_SPARE|functions|1|a ready worker needs no part
W2_HEALTHY|functions|1|a healthy worker is preferred
W16_WAIT|functions|1|a stop waits for the successors
W16_PASS|functions|1|it passes a worker that refuses
W16_GIVE_UP|functions|1|it ends if all workers refuse
W2_QUIET|functions|1|a quiet version stays on one worker
W2_HOT|functions|1|a hot version spreads
W5_REFUSED|functions|200|a refused call goes elsewhere
W5_UNSENT|functions|200|an undelivered call goes elsewhere
W5_REPEAT|functions|200|a lost GET runs again
W5_METHOD|functions|200|a lost POST does not
W5_ONCE|functions|200|there is no third run
W5_OWN|functions|200|a failed call is not repeated
W5_HEARD|functions|200|a second run needs a live worker
W5_PING|functions|200|a silent worker gets a ping
W5_DOUBT|functions|200|a silent worker gets no new calls
W5_SILENT|functions|200|a silent worker's calls are lost
W5_TICKS|functions|200|a stopped gateway blames no worker
W5_READ|functions|200|a call that was read is not resent
W5_HEAD|functions|1|nor is a call with a response head
W5_STREAMS|functions|1|a worker with streams is watched
W20_FEATURE|functions|1|an old worker gets no stream
W20_ELSEWHERE|functions|1|a handshake tries other workers
W20_ESTIMATE|functions|1|a stream is no long call
W20_DETACH|functions|1|a server's stream frees its place
W20_ROOM|functions|30|handshakes keep to max_streams
W20_GROW|functions|1|max_streams starts an instance
W20_DEADLINE|functions|200|streams cannot prevent a stop
W20_GRACE|functions|200|streams last until their deadline
W20_ESTIMATE|pool_streams|0|a stream is no long call
W20_AHEAD|pool_streams|0|a stream is not sent ahead
W20_BUSY|pool_streams|0|an instance with streams is not idle
W20_REPLACED|pool_streams|0|streams leave a replaced version
W20_DELETED|pool_streams|0|a deletion closes streams
W20_HOSTING|pool_streams|0|so does the loss of hosting
W26_PREFER|router_sleep|0|a wake comes before a cold start
W26_STAY|router_sleep|0|parts follow hibernating instances
W26_AGREE|router_sleep|0|probes of the workers passed over
none|pool_starts|0|nothing
W3_DEMAND|pool_starts|0|a start that waits holds no core
W3_DEMAND|functions|200|a start that waits holds no core
W3_SUSPEND|pool_starts|0|surplus starts are suspended
W3_SUSPEND|functions|200|surplus starts are suspended
W3_URGENT|pool_starts|0|starts with waiting calls go first
W3_SHORT|pool_starts|0|a short start passes long ones
W3_OVERRUN|pool_starts|0|a start that spins loses its core
W3_RETRY|pool_starts|0|a start that has failed goes last
W3_OPEN|pool_starts|0|an owner's open starts have a limit
W8_BORROW|pool_starts|0|a guess borrows from the reserve
W8_OUTGROWN|pool_starts|0|a borrower stays within the reserve
W8_INHERIT|pool_starts|0|a version inherits the last peak
none|pool_overload|0|nothing
W3_LIFO|pool_overload|0|the newest call goes first in overload
W3_GROWING|pool_overload|0|a queue that does not grow is in order
W3_PATIENT|pool_overload|0|patient clients are not starved
W8_SIBLINGS|pool_overload|0|a function leaves room in the queue
W25_SAVING|pool_sleep|0|a slow disk makes no save overdue
W25_FITS|pool_sleep|0|an image evicts only if it will fit
W25_ADAPT|pool_sleep|0|bursts of wakes get more free memory
W25_DEFER|pool_sleep|0|a save that can wait follows the wake
W20_SPREAD|pool_streams|0|a release closes streams one by one
none|pool_restore|0|nothing
W28_FREE|pool_restore|0|a restored version evicts nothing
W28_LAST|pool_restore|0|it starts only on a free core
W28_SLEEP|pool_restore|0|a former sleeper hibernates at once
W29_STOP|pool_background|0|a replaced service stops at once
W30_ONCE|pool_background|0|a command is never repeated
W30_KEEP|pool_background|0|no start of its owner evicts it
W8_CALLERS|pool_nested|0|a target evicts no busy caller
W8_HELD|pool_nested|0|nor waits for one that drains
W8_GUEST|functions|1|it may start in the reserve
W8_GUESTS|pool_nested|0|guests have limits
W25_LAST|pool_sleep|0|only the last instance hibernates
W25_IDLE|pool_sleep|0|a busy instance does not hibernate
W25_RESERVE|pool_sleep|0|a wake reserves its memory
W25_HOLD|pool_sleep|0|no sample lowers that reservation
W25_DISCARD|pool_sleep|0|a sleeping instance stops unwoken
W25_CACHE|pool_sleep|0|a failed wake is no failed start
W25_OUTDATED|pool_sleep|0|an outdated sleeper is discarded
W25_EXPIRE|pool_sleep|0|a sleep has a maximum length
W25_KEY|pool_sleep|0|a key's sleepers have a limit
W25_WORKER|pool_sleep|0|a worker's sleepers have a limit
W25_DISK|pool_sleep|0|images keep to their budget
W25_SHARE|pool_sleep|0|owners share the disk
W25_RETRY|pool_sleep|0|a frozen instance is saved later
W25_FROZEN|pool_sleep|0|a frozen instance yields its memory
W25_RESIDUE|pool_sleep|0|sleeping instances can be evicted
W25_SPARE|pool_sleep|0|but only if they keep much memory
W25_EARLY|pool_sleep|0|a victim hibernates if it can
W25_TURN|pool_sleep|0|its turn is short
W8_PROMISE|pool_starts|0|no start takes promised memory back
W25_OVERDUE|pool_sleep|0|a slow hibernation blocks nobody
W25_PARALLEL|pool_sleep|0|wakes do not queue like starts
W25_HEADROOM|pool_sleep|0|memory is kept free for a wake
W25_YIELDED|pool_sleep|0|a stopping instance keeps its slot
W25_BURST|pool_sleep|0|a burst of wakes stops no instance
W25_PATIENCE|pool_sleep|0|a call prefers a wake to a start
W25_RESERVE|functions|1|a wake reserves its memory
W25_DISCARD|functions|200|a sleeping instance stops unwoken
W25_KEY|functions|200|a key's sleepers have a limit
W25_WORKER|functions|200|a worker's sleepers have a limit
W25_EXPIRE|functions|200|a sleep has a maximum length
W9_LEFT|functions|1|a worker that left ends its calls
W2_POOL|functions|200|a worker keeps to its part
W3_LAZY|functions|1|a short wait starts no instance
W3_CORES|functions|200|one start for each core
W3_FULL|functions|1|full cores get no further instance
W3_TURNS|functions|1|owners take turns to start
W3_PAUSE|functions|200|a pause follows a failed start
W8_RESERVE|functions|2000|a start reserves its memory
W8_SHARE|functions|1|a key within its share is safe
W8_MINIMUM|functions|1|a minimum never evicts
W8_GROWTH|functions|1|instances that grow are evicted
W8_STARTING|pool_starts|0|slow starts above a share give way
W8_KEY|functions|200|a key's instances have a bound
W8_QUEUE|functions|1|a key leaves room in the queue
W9_RUNNING|functions|200|an instance stops after its calls
W9_REVISION|functions|200|a new revision replaces instances
W14_RESERVE|functions|2000|the reserve has a limit
W14_ORPHAN|functions|200|a new leader ends old candidates
W15_AVOID|functions|2000|a healthy instance gets the calls
F1_MAJORITY|uploads|100|a majority confirms a file
F1_CHECKED|uploads|1|a voter checks before it confirms
F1_RECENT|uploads|1|an old question does not count
F1_LINK|uploads|1|a confirmation ends with its link
F2_FETCH|uploads|100|a voter fetches what it lacks
F2_CHECK|uploads|1|a voter checks its files
F2_ROUND|uploads|100|a new leader hears of lacked files
F3|uploads|100|the next voters have each file
F3_BOTH|uploads|100|both lists confirm during a change
F3_OUTBOX|uploads|1|a change waits for earlier FILEs
F3_THROUGH|uploads|100|a lagging report does not count
F3_SCAN|uploads|1|a change waits for new scans
F3_LIVE|uploads|1|a silent voter may have a last copy
S34_CONFIRMED|uploads|100|a majority confirms an output
S34_TIMEOUT|store_outputs|0|silent voters do not hang a job
S34_HELD|uploads|100|a job holds its outputs
S34_SNAPSHOT|store_outputs|0|a job holds its outputs after a snapshot
S34_LENT|store_outputs|0|a teacher does not pay for the files of students
S34_STUDENT|store_outputs|0|students have bounds of their own
F4_HELD|uploads|100|a job or version holds its files
F4_PINNED|uploads|1|a call pins its files
F4_SESSION|uploads|1|a new leader waits for calls
S18_KEEP|uploads|1|no file is deleted during a backup
F4_HOUR|uploads|100|a file is listed for an hour
F4_APPLY|uploads|100|an UNLIST skips a held file
F4_RENEWED|uploads|100|an UNLIST skips a new upload
F4_UNLIST|uploads|100|an idle file is unlisted
F4_SHARED|uploads|100|a file stays for its other owners
F4_RECEIVED|uploads|100|a voter keeps an upload for an hour
F4_CONFIRMED|uploads|100|a confirmed file stays for an hour
F4_STARTED|uploads|100|a start keeps all files for an hour
F4_FENCE|uploads|1|a deletion waits for a fence
F4_OWN_FENCE|uploads|1|only the own fence counts
F4_RELISTED|uploads|100|a file that is listed again stays
F4_LEAVING|uploads|100|no confirmation during a deletion
F4_DELETE|uploads|100|a voter deletes unlisted files
F4_ASIDE|uploads|1|an accepted loss sets files aside
F8_WITHDRAWN|uploads|1|an eviction ends confirmations
none|volumes|2000|nothing
V2_LOCK|volumes|200|the processes of a holder are awaited
V2_RESTART|volumes|200|those of a killed worker too
V2_PHASE|volumes|200|no start while the data stands still
V2_STALE|volumes|200|a stale catalog starts nothing older
V2_HISTORY|volumes|200|a new history may have lower numbers
V3_BARRIER|volumes|200|writes end before the first pass
V3_QUIET|volumes|200|nothing writes during the last pass
V3_ENDED|volumes|2000|a copy outlives no paused instance
V3_CANCELLED|volumes|200|a cancelled copy does not count
V4_FORCED|volumes|200|a forced revision gets a trial too
V4_READY|volumes|200|a trial lasts until readiness
V4_COMMIT|volumes|200|a trial lasts until the commit
V4_DURABLE|volumes|200|calls wait until the undo is cleared
V4_UNDO|volumes|200|a failed trial is undone
V4_RECOVER|volumes|200|a trial is undone after a crash
V4_WHOLE|volumes|200|only a complete import becomes live
V4_SWITCH|volumes|200|an import waits for the instance
V6_YIELD|volumes|200|a release ends a snapshot
V6_VACATE|volumes|200|no task overwrites unsaved data
V6_SOURCE|volumes|2000|a snapshot reads only unsaved data
V6_STORED|volumes|200|data stays unsaved until a snapshot has it
V8_FINAL|volume_trials|0|a service's start is never undone
V8_HALT|volume_trials|0|its failure halts the old revision
ROWS
}

# rules | why they have no row
explanations() {
	cat <<'EXPLANATIONS'
R8|R4 is tested at each action, and a lease ends for the voters that granted it
R7 G4 G5 Q9 Q11 S8 W11|they decide about speed or placement, and no invariant depends on them
W33|it needs a real JVM; tests/io/test_runner_capture.c provokes its failures
W23|tests/unit/test_sleep_sequence.c explores all of its states
W24|it needs a real kernel; tests/io/test_runner_twin.c provokes its checks
G3 G6 G8 Q10 S21 W18|they define events, metadata and reports, and guard nothing
Q1 Q5 Q12 Q16 L15 L19 L20 S10 S36|they are whole mechanisms, not conditions that a switch could remove
Q8 L34 L39|they are refusals, which their tests provoke directly
S47|it depends on no order of events, and tests/integration/services checks it on a real cluster
W31 W32|they concern HTTP requests, which tests/integration/api sends to a real cluster
L17|it has several bounds, whose sum the simulator of the journal checks after each step (J5)
G7 S35 W4 W6 W7 W12 W13 W17 W19 W21 W22 W27 F5 F6 F7|they concern sockets, files and sandboxes, which no simulator has
V1 V5 V7|they concern records, directories, sizes and moves, which tests/integration/volumes checks on real disks
EXPLANATIONS
}

# Prints the switches of rule.h and the rules of internals/protocols/ that have neither a row nor
# an explanation. The row of a clause, such as L3_FETCH, counts for the rule of the document.
uncovered_rules() {
	local covered
	covered=$({ rows && explanations; } | cut -d'|' -f1 | tr ' ' '\n')
	sed -nE 's/^\s+JSL_RULE_(\w+),.*/\1/p' "$src/lib/base/rule.h" | grep -vxF "$covered"
	sed -nE 's/^\*\*([A-Z][0-9]+)\b.*/\1/p' "$src"/doc/internals/protocols/*.md |
		grep -vxF "$(cut -d_ -f1 <<<"$covered")"
}

# first_crash SIMULATOR SEEDS: prints the seed, which a simulator that crashes does not name
first_crash() {
	local seed
	for ((seed = 1; seed <= $2; seed++)); do
		"$1" --seed $seed >/dev/null || {
			echo $seed
			return
		}
	done
}

# run_row RULE SIMULATOR SEEDS TEXT: one line of the table; the rule "none" is none
run_row() {
	local exe=$out/$2-$1 log=$out/$2-$1.log caught what='' verdict=ok rc=0 stories_rc=0
	build_mutant "$2" "$1" "$exe" "$out/objects" || {
		echo "BAD $1: $2 does not build"
		return 1
	}
	caught=-
	timeout "$LIMIT_S" "$exe" --seeds "$3" >"$log" 2>&1 || rc=$?
	if [[ $rc = 0 && $2 =~ ^(election|cluster|journal|operator|functions|uploads|volumes)$ ]]; then
		timeout "$LIMIT_S" "$exe" --stories >"$log" 2>&1 || stories_rc=$?
	fi
	if [ $rc = 124 ] || [ $stories_rc = 124 ] || grep -q 'Test timeout expired' "$log"; then
		verdict=BAD what="timed out"
	elif [ $rc -gt 128 ]; then
		caught=$(first_crash "$exe" "$3" 2>/dev/null) what="the simulator ends with signal $((rc - 128))"
	elif [ $rc != 0 ] && [ "$3" = 0 ]; then
		caught=suite what=$(sed -nE 's/^.*:[FE]:([a-z0-9_]+):.*/\1/p' "$log" | head -1)
	elif [ $rc != 0 ]; then
		caught=$(sed -nE 's/.*\bseed ([0-9]+).*/\1/p' "$log" | head -1)
		# The line that names the seed says what failed, after the first colon.
		what=$(sed -nE 's/^.*\bseed [0-9]+[^:]*: //p' "$log" | head -1)
	elif [ $stories_rc != 0 ]; then
		caught=story
		what=$(sed -nE 's/^([a-z_0-9 ]+, [0-9] voters|story [a-z_]+): //p' "$log" | grep -vx ok | head -1)
	fi
	if [ "$1" = none ]; then
		[ "$caught" = - ] || verdict=BAD
		what=${what:-"quiet for $3 seeds"}
	else
		[ "${caught:--}" != - ] || verdict=BAD
		what=${what:-"survives $3 seeds"}
	fi
	printf '%-3s %-16s %-37s %-12s %6s  %s\n' "$verdict" "$1" "$4" "$2" "${caught:-?}" \
		"$what"
	rm -f "$exe"
	[ $verdict = ok ]
}

uncovered=$(uncovered_rules | sort -u | paste -sd' ')
if [ -n "$uncovered" ]; then
	echo "BAD: these rules need a row or an explanation in $0: $uncovered"
	exit 1
fi
[ "${1:-}" != --check ] || exit 0

# rows_of NAME: prints the rows of this rule or simulator.
rows_of() { rows | awk -F '|' -v name="$1" '$1 == name || $2 == name'; }

for name; do
	[ -n "$(rows_of "$name")" ] || {
		echo "BAD: $0 has no rule or simulator '$name'"
		exit 2
	}
done

rm -rf "$out/objects"
mkdir -p "$out/objects" || exit 1
printf '%-3s %-16s %-37s %-12s %6s  %s\n' "" rule removed simulator seed "what failed"
{
	if [ $# -eq 0 ]; then rows; else
		for name; do rows_of "$name"; done
	fi
} >"$out/rows"
bad=0 n=0
while IFS='|' read -r rule sim seeds text; do
	run_row "$rule" "$sim" "$seeds" "$text" >"$out/row.$n" &
	n=$((n + 1))
	while [ "$(jobs -rp | wc -l)" -ge "$JOBS" ]; do wait -n; done
done <"$out/rows"
wait
for ((i = 0; i < n; i++)); do
	cat "$out/row.$i"
	grep -q '^ok' "$out/row.$i" || bad=1
done
exit $bad
