# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Completion for bash of jsl-peer(8), jsl-gateway(8) and jsl-client(1): options, files
# behind those that take one, and the commands of jsl-client. It needs nothing else;
# bash-completion loads it by the name of the program.

_jsl_words() {
	mapfile -t COMPREPLY < <(compgen -W "$*" -- "$cur")
}

# What may follow @prev, an option of any of the three; 1 if that is not for us to say.
_jsl_argument() {
	case $prev in
	--config | --secret-file | --token-file | --cacert | --file | --jar | --restore | --env-file | \
		--support | --checker | --from | --junit-xml)
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		;;
	--data-dir | --log-dir | --cases | --save | --outputs)
		mapfile -t COMPREPLY < <(compgen -d -- "$cur")
		;;
	--id | --join | --listen | --http | --cluster | --gateway | -g | --jdk) ;;
	--*-ms | --*-[km]b | --processes | --label | --function | --limit | --priority) ;;
	--delay | --keep | --idempotency-key | --main | --tolerance | --retry) ;;
	--key | --share | --running | --waiting | --per-minute | --column | --prefix) ;;
	--handler | --concurrency | --*instances | --calls) ;;
	--env | --network | --schedule | --retries | --sample | --case-limit | --collect) ;;
	--owner) _jsl_words @admin ;;
	--access) _jsl_words owner keys public ;;
	--event) _jsl_words json http-1.0 http-2.0 ;;
	--compare) _jsl_words lines words exact ;;
	--status)
		_jsl_words waiting running ok failed wrong_answer compile_error compile_limit \
			exception nonzero_exit signal time_limit memory_limit output_limit \
			process_limit disk_limit security quarantined expired cancelled internal \
			checker_error
		;;
	*) return 1 ;;
	esac
}

# The options of @command of jsl-client.
_jsl_client_options() {
	local limits='--wall-ms --cpu-ms --memory-mb --stack-mb --output-kb --processes
		--compile-wall-ms'
	local run="$limits --json --retry --jdk --main --assertions --loopback --file --jar"
	local program="$run --compare --tolerance --stop --binary --retries
		--ignore-case --checker --support --junit --case-limit --collect"
	local job="$program --label --function --priority --delay --keep --idempotency-key
		--queue-wait-ms --junit-xml --outputs"
	local select='--json --retry --label --function --status --key'
	local quotas='--share --running --waiting --per-minute --jobs-mb --functions-mb
		--instances --calls --hosting --submit-only'
	local handler='--handler --concurrency --max-instances --min-instances --idle-ms
		--start-ms --repeat --event'
	local service='--env --env-file --network --server --schedule'
	local own=

	case $command in
	run) own="$run --cache" ;;
	submit) own="$job --cases --follow" ;;
	test) own=$job ;;
	deploy) own="$program --cases --sample --access --private $handler $service
		 --owner --queue-wait-ms" ;;
	show) own='--json --retry --junit-xml --outputs' ;;
	functions | keys) own='--json --retry' ;;
	results) own='--json --retry --key --csv --save' ;;
	env) own='--json --retry --delete --env-file' ;;
	schedule | alias) own='--json --retry --delete' ;;
	jobs) own="$select --follow --limit" ;;
	cancel) own=$select ;;
	key) own="$limits $quotas --json --new-secret --from --column --prefix --dry-run" ;;
	mcp) own="$limits --jdk --queue-wait-ms --retry" ;;
	status | health) own=--json ;;
	backup) own=--retry ;;
	logs) own='--verbose --follow --json --retry' ;;
	attack) own=--jdk ;;
	'') own='--jdk --verbose --follow' ;;
	esac
	_jsl_words --gateway --token-file --cacert --raw --help --version "$own"
}

# Sets @command, and @words to the number of words behind it that are no options.
_jsl_client_command() {
	local prev='' word

	for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
		[ "$word" != = ] || continue
		if ! _jsl_argument && [ "${word#-}" = "$word" ]; then
			if [ -n "$command" ]; then
				words=$((words + 1))
			elif [[ " $commands " = *" $word "* ]]; then
				command=$word
			fi
		fi
		prev=$word
	done
	COMPREPLY=()
}

_jsl_client() {
	local commands='run submit test show jobs cancel deploy call functions key keys revoke'
	local command='' words=0

	commands+=' mcp status health backup logs attack voters lead undeploy help version'
	commands+=' env schedule alias results'
	_jsl_client_command
	[[ " ${COMP_WORDS[*]:0:COMP_CWORD} " != *' -- '* ]] || words=args
	case $command,$words,$cur in
	test,args,*) mapfile -t COMPREPLY < <(compgen -d -- "$cur") ;;
	*,args,*) mapfile -t COMPREPLY < <(compgen -f -- "$cur") ;;
	*,*,-*) _jsl_client_options ;;
	deploy,0,*) ;;
	run,* | submit,* | test,* | deploy,*)
		mapfile -t COMPREPLY < <(
			compgen -f -X '!*.java' -- "$cur"
			compgen -f -X '!*.jar' -- "$cur"
			compgen -f -X '!*.zip' -- "$cur"
			compgen -d -- "$cur"
		)
		;;
	attack,*) mapfile -t COMPREPLY < <(compgen -d -- "$cur") ;;
	backup,0,*) mapfile -t COMPREPLY < <(compgen -f -- "$cur") ;;
	voters,0,*) _jsl_words add remove ;;
	help,0,* | ,*) _jsl_words "$commands" ;;
	esac
}

_jsl() {
	local cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD - 1]} options

	COMPREPLY=()
	# --option=value is three words here
	if [ "$cur" = = ]; then
		cur=
	elif [ "$prev" = = ]; then
		prev=${COMP_WORDS[COMP_CWORD - 2]}
	fi
	! _jsl_argument || return 0
	case ${COMP_WORDS[0]##*/} in
	jsl-peer)
		options='--config --id --join --listen --http --cluster --secret-file
			--data-dir --log-dir --new-voters --accept-loss --restore --check --verbose
			--version --help'
		;;
	jsl-gateway)
		options='--config --id --data-dir --log-dir --dev --http --network
			--loopback --verbose --version --help'
		;;
	jsl-client)
		_jsl_client
		return
		;;
	esac
	_jsl_words "$options"
}

complete -o filenames -F _jsl jsl-peer jsl-gateway jsl-client
