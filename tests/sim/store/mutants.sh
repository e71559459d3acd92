#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# Puts one mistake after the other into the store: the simulator or a suite must catch it. Most of
# these mistakes need other code, not less, so each is an edit of a copy of one file.
# Prints the table, and exits 1 if a mistake goes unnoticed. make mutants runs this.
# An argument selects rows by a regular expression.
set -u
cd "${JSL_BUILD:?}" || exit
out=tests/sim/store/mutants
SEEDS=3000 # a run ends at its first failure

# rule @ the mistake @ test @ file in lib @ edit by sed
rows() {
	cat <<'ROWS'
S1@202 before the commit@sim_store@store/serve_jobs.c@s/^\ta->n_waiting++;/& Store__RpcReply x = STORE__RPC_REPLY__INIT; Store__JobView v = STORE__JOB_VIEW__INIT, *p = \&v; v.job = c.job; v.whole = d->runs[0]; x.jobs = \&p; x.n_jobs = 1; jsl_store__answer(s, w, \&x);/
S1@a repeated job is a new one@sim_store@store/serve_jobs.c@s/= q->has_idempotency/= false/
S1@the second END wins@store_parts@store/apply.c@s/->order != 0)/->order == 9)/; s/job->record->mark == 0 ? job : NULL/(job->n_ended = 0, job)/
S1@a deposed leader's command counts@store@store/store.c@s/c->epoch != entry->epoch/false/
S3@half a command is skipped@store_parts@store/store.c@s/(s, JSL_E_CORRUPT)/(s, 0)/
S4@a job loses its function@store@store/state.c@s/ || v->n_jobs > 0//
S5@wall time decides@sim_store@store/store.c@s/1000 - s->state.now_at/1000 - s->time.wall_ms/
S5@a new leader loses time@store@store/store.c@s/ - age_ms;/;/
S5@a restarted leader loses time@store@store/store.c@s/c->clock == 0 ||/true ||/
S5@another machine's clock counts@sim_store@store/store.c@s/ || c->clock != s->opts.clock//
S5@a restarted voter gets no time@store@store/store.c@s/node_came = true/node_came = false/
S5@time runs through an outage@store@store/store.c@s/(age_ms, AGE_MAX_MS)/(age_ms, UINT64_MAX)/
S6@adopted runs are cancelled@sim_store@store/runs.c@s/if (is_over(s, t, m->job))/if (adopted || is_over(s, t, m->job))/
S6@a call is over with its answer@store@store/questions.c@s/else if (w->call == NULL)/else/
S7@DELIVERED before the commit (L24)@sim_store@store/runs.c@s/^\trun->last.payload = NULL;/& send(s, JSL_QUEUE_DELIVERED, run->last.job);/
S7@old runs as new ones@sim_store@store/runs.c@s/old ? s->outbox.epoch : 0/0/
S7@old jobs do not wait for inventories@sim_store@store/tasks.c@s/t->old && !s->session.recovered/false/
S7@a new leader forgets deaths@store@store/runs.c@s/= start->deaths/= 0/
S9@shares are equal@store@store/accounts.c@s| \* a->n_running / a->share| * a->n_running|
S11@output before STARTED@sim_store@store/reads.c@s/runs && jsl_store__run_is_recorded(run)/runs/
S12@answers have no window@store@store/replies.c@s/untaken += /untaken = /
S13@marks by SUBMIT@sim_store@store/apply.c@s/r->mark = ++st->mark/r->mark = r->number, st->mark = st->number/
S13@jobs are missed in silence@sim_store@store/apply.c@s/note_missed(&st->jobs, job);//
S13@a snapshot forgets a key's misses@store@store/state.c@s/c->jobs.missed = key->missed;//
S14@a new leader hands out keys at once@store@store/serve_catalog.c@s/return s->session.settled_at == 0/return true/
S14@a key sees all jobs@store@store/serve_jobs.c@s/job->owner != w->client/false/
S14@a repeated request has no quota@store@store/serve_jobs.c@s/q->repeated && (/q->repeated || (/
S14@a call is refused before inventories@store@store/accounts.c@s/!s->session.recovered/false/
S14@a job in the outbox is refused@store@store/outbox.c@s/p->job.hi == job.hi/false/
S14@a waiting call counts twice@store@store/questions.c@s/!w->call->begun/false/
S15@commands on their way need no room@sim_store@store/outbox.c@s/o->room [+-]= p->room;//
S16@a changed job is missing in a snapshot@sim_store@store/state.c@s/^\tjsl_blob_unref(job->packed);/if (job->packed == NULL)/
S17@apply reads the configuration@sim_store@store/store.c@s/^\tif (entry->epoch > s->outbox.epoch)/if (c->job != NULL) c->job->keep_ms = s->opts.keep_ms; &/
S17@a new kind is skipped@store_parts@store/apply.c@s/return JSL_E_VERSION/return 0/
S17@a format comes before the last voter@store@store/outbox.c@s/!s->opts.io->use_format(.*FORMAT)/false/
S17@a leader of 0.2 gets unseen deaths@store@store/runs.c@s/ && s->state.format >= JSL_STORE_FORMAT_0_3//
S18@a backup is the present state@store_backup@store/serve_backup.c@s/^\tpiece.offset = .*/& if (piece.offset > 0) { uint8_t *x = malloc(piece.offset); jsl_state_snapshot_deinit(w->backup); jsl_state_snapshot_begin(w->backup, \&s->state); jsl_state_snapshot_write(w->backup, x, piece.offset); free(x); }/
S18@pieces of two leaders are joined@sim_store@service/backup_copy.c@s/piece->begins != NULL/& \&\& ((struct jsl_backup_copy *)copy)->len == 0/
S18@a backup fills the window@store_backup@store/serve_backup.c@s|JSL_STORE_WINDOW / 2|JSL_STORE_WINDOW * 2|
S18@a key gets a backup@store_backup@store/questions.c@s/serve_backup, ADMINISTRATOR/serve_backup, 0/
S18@a long backup is given up@store_backup@store/client.c@s/q->due_us = now_us;//
S19@gateways hear of no slack@store@store/client.c@s/4 \* slack_ms/0/
S19@calls are given up after 10 s@store@store/runs.c@s/jsl_store__timeout(s, STRAY_MS)/STRAY_MS/
S19@slow disks give no slack@store@store/slack.c@s/x->commit_ms/0/
S20@runs keep their workers@store_backup@store/new_history.c@s/r = run_again(st, job)/r = 0/
S20@marks go on from the backup@store_backup@store/new_history.c@s/wall_us > st->mark ?/false ?/
Q6@unseen deaths have no limit@store@queue/leader_deaths.c@s/e->deaths.unseen >= unseen_limit(l)/false/
Q6@unseen deaths harm other jobs@store@queue/leader_deaths.c@s/ || e->deaths.unseen > 0//
Q14@the service takes all slots@store@queue/leader_service.c@s/AHEAD_US >= 0/AHEAD_US >= -1e99/
ROWS
}

# build TEST FILE EDIT: the copy goes before the libraries, in place of their object.
build() {
	local objects=("tests/integration/store/test_$1.o" tests/sim/store/sim_*.o tests/sim/options.o)
	sed "$3" "${JSL_SRC:?}/lib/$2" >$out/copy.c
	! cmp -s "$JSL_SRC/lib/$2" $out/copy.c || return
	# shellcheck disable=SC2046
	${CC:-cc} -std=gnu11 -w -I"$JSL_SRC/include" -I"$JSL_SRC/lib" -Iproto -o $out/test \
		$out/copy.c "${objects[@]}" lib/app/store/.libs/libjsl-store.a \
		lib/app/store/backup/.libs/libjsl-backup.a lib/.libs/libjsl-internal.a \
		$(pkg-config --libs check libprotobuf-c libcrypto) -lm
}

mkdir -p $out
bad=0
while IFS=@ read -r rule mistake test file edit; do
	verdict=BAD what="survives"
	if ! build "$test" "$file" "$edit"; then
		what="the edit does not apply, or does not compile"
	elif ! timeout 600 $out/test --seeds $SEEDS >$out/log 2>&1; then
		verdict=ok
		what=$(sed -nE '/^seed /p; /Assertion/{/:F:/!p}; s/^.*:[FE]:([a-z0-9_]+):.*/\1/p' $out/log | head -1)
	fi
	printf '%-3s %-4s %-39s %s\n' $verdict "$rule" "$mistake" "$what"
	[ $verdict = ok ] || bad=1
done < <(rows | grep -E "${1:-.}")
rm -rf $out
exit $bad
