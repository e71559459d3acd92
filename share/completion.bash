# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Completion for bash of jsl-peer(8), jsl-gateway(8) and jsl-client(1): options, files
# behind those that take one, and the commands of jsl-client. jsl-client lists its own
# commands and options. bash-completion loads this file by the name of the program.

_jsl_words() {
	mapfile -t COMPREPLY < <(compgen -W "$*" -- "$cur")
}

# Completes the value of the option @prev by its form in @values. Returns 1 if it takes none.
_jsl_argument() {
	local form=${values[${prev:--}]:-} word words=

	case $form in
	'') return 1 ;;
	FILE | SOURCE) mapfile -t COMPREPLY < <(compgen -f -- "$cur") ;;
	PROGRAM) mapfile -t COMPREPLY < <(compgen -c -- "$cur") ;;
	DIR) mapfile -t COMPREPLY < <(compgen -d -- "$cur") ;;
	*'|'*)
		for word in ${form//|/ }; do
			[[ $word = [[:upper:]]* ]] || words+=" $word" # capitals mark a placeholder
		done
		_jsl_words "$words"
		;;
	FIELD) _jsl_words "$(_jsl_client_list FIELD)" ;;
	esac
}

# Prints the options of a command of jsl-client, or all of them, with the forms of their values.
# With COMMAND, prints the commands, and with FIELD the values of --reset.
_jsl_client_list() {
	command "${COMP_WORDS[0]/#\~\//$HOME/}" __complete "$@" 2>/dev/null
}

# The options of @command of jsl-client.
_jsl_client_options() {
	local early=

	[ -n "$command" ] || early='--jdk --verbose --follow'
	_jsl_words "$(_jsl_client_list "$command" | cut -d ' ' -f 1)" "$early"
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
	local commands command='' words=0 option form
	local -A values=()

	commands=$(_jsl_client_list COMMAND | tr '\n' ' ')
	while read -r option form; do
		values[$option]=$form
	done < <(_jsl_client_list)
	! _jsl_argument || return 0
	_jsl_client_command
	[[ " ${COMP_WORDS[*]:0:COMP_CWORD} " != *' -- '* ]] || words=args
	case $command,$words,$cur in
	test,args,*) mapfile -t COMPREPLY < <(compgen -d -- "$cur") ;;
	*,args,*) mapfile -t COMPREPLY < <(compgen -f -- "$cur") ;;
	*,*,-*) _jsl_client_options ;;
	deploy,0,* | update,0,*) ;;
	run,* | submit,* | test,* | deploy,* | update,*)
		mapfile -t COMPREPLY < <(
			compgen -f -X '!*.java' -- "$cur"
			compgen -f -X '!*.jar' -- "$cur"
			compgen -f -X '!*.zip' -- "$cur"
			compgen -d -- "$cur"
		)
		;;
	attack,*) mapfile -t COMPREPLY < <(compgen -d -- "$cur") ;;
	volume,1,*) _jsl_words snapshot snapshots restore forget move export import resize adopt delete ;;
	backup,0,* | volume,2,*) mapfile -t COMPREPLY < <(compgen -f -- "$cur") ;;
	disk,1,*) _jsl_words create move resize adopt delete ;;
	machine,1,*) _jsl_words drain resume remove ;;
	invite,0,*) _jsl_words list revoke ;;
	voters,0,*) _jsl_words add remove ;;
	help,0,* | ,*) _jsl_words "$commands" ;;
	esac
}

_jsl() {
	local cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD - 1]} options
	local -A values=([--config]=FILE [--secret-file]=FILE [--restore]=FILE [--data-dir]=DIR
		[--log-dir]=DIR [--id]=N [--cluster]=NAME [--join]=ADDRESS [--listen]=ADDRESS
		[--http]=ADDRESS [--network]=ADDRESS [--set]=SETTING [--enroll]=TOKEN
		[--pull-settings]=N)

	COMPREPLY=()
	# --option=value is three words here
	if [ "$cur" = = ]; then
		cur=
	elif [ "$prev" = = ]; then
		prev=${COMP_WORDS[COMP_CWORD - 2]}
	fi
	case ${COMP_WORDS[0]##*/} in
	jsl-peer)
		options='--config --id --join --listen --http --cluster --secret-file
			--data-dir --log-dir --new-voters --accept-loss --restore --check --verbose
			--enroll --pull-settings --version --help'
		;;
	jsl-gateway)
		options='--config --id --data-dir --log-dir --dev --http --network
			--loopback --set --verbose --version --help'
		;;
	jsl-client)
		_jsl_client
		return
		;;
	esac
	_jsl_argument || _jsl_words "$options"
}

complete -o filenames -F _jsl jsl-peer jsl-gateway jsl-client
