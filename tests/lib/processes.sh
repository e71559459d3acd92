# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# The background processes of a shell test. A process in `pids` has to run until the test ends it.
# A test that expects an exit waits for the process itself, and removes it from `pids`.
# The caller sets dir to a temporary directory, in which the files *.out have the processes' output.
: "${dir:?}"
WAIT_S=${JSL_TEST_WAIT_S:-120}
declare -A pids=()

report_failure() {
	local log
	echo "FAILED: $*"
	for log in "$dir"/*.out; do
		[ ! -f "$log" ] || { echo "--- $log"; tail -n 30 "$log"; }
	done
} >&2

fail() {
	report_failure "$@"
	exit 1
}

# wait_for TEXT COMMAND...: waits until the command succeeds.
wait_for() {
	local what=$1 end=$((SECONDS + WAIT_S))
	shift
	until "$@"; do
		[ $SECONDS -lt $end ] || fail "waited $WAIT_S s for $what"
		sleep 0.05
	done
}

# spawn NAME PROGRAM ARG...: starts the program in the background, with its output in NAME.out.
spawn() {
	[ -z "${pids[$1]:-}" ] || fail "$1 is started again, but nothing has checked its exit"
	"${@:2}" </dev/null >>"$dir/$1.out" 2>&1 &
	pids[$1]=$!
}

has_exited() { ! kill -0 "${pids[$1]}" 2>/dev/null; }

# reap NAME: waits for the process, and sets exit_status. A process that hangs is killed.
reap() {
	local end=$((SECONDS + WAIT_S))
	until has_exited "$1"; do
		[ $SECONDS -lt $end ] || kill -KILL "${pids[$1]}" || true
		sleep 0.01
	done
	exit_status=0
	wait "${pids[$1]}" || exit_status=$?
	unset "pids[$1]"
} 2>/dev/null

# end_processes SIGNAL NAME...: sends the signal to all at once, and waits for them. It returns 1
# unless each was still running, and then died of this signal or exited with status 0.
end_processes() {
	local signal=$1 name gone=' ' wrong='' exit_status
	shift
	for name; do
		kill -CONT "${pids[$name]}" && kill "-$signal" "${pids[$name]}" || gone+="$name "
	done 2>/dev/null
	for name; do
		reap "$name"
		if [[ $gone = *" $name "* ]]; then
			wrong+="; $name has exited by itself with status $exit_status"
		elif ((exit_status != 0 && exit_status != 128 + $(kill -l "$signal"))); then
			wrong+="; $name has the exit status $exit_status after SIG$signal"
		fi
	done
	[ -z "$wrong" ] || report_failure "${wrong#; }"
	[ -z "$wrong" ]
}

# crash NAME...: kills these processes at the same moment.
crash() { end_processes KILL "$@" || exit 1; }

# clean_up: a test can redefine this. It runs at the exit, when all processes have ended.
clean_up() { :; }

# After a success the processes get SIGTERM, because LeakSanitizer only checks a clean exit.
at_exit() {
	local rc=$?
	if [ $rc = 0 ]; then
		end_processes TERM "${!pids[@]}" || rc=1
	else
		kill -KILL "${pids[@]}" 2>/dev/null || true
		wait 2>/dev/null
	fi
	# A helper that is started without the environment reports to the output of its node.
	! grep -saE -A 40 '(ERROR|WARNING): \w+Sanitizer|[0-9]: runtime error: ' "$dir"/*.out || rc=1
	clean_up
	[ $rc != 0 ] || rm -rf "$dir"
	exit $rc
}
trap at_exit EXIT
trap 'exit 130' HUP INT TERM
