# SPDX-License-Identifier: BSD-2-Clause
# Turns a file of variables into the shell's export commands. The format is that of
# lib/text/dotenv.c, and the input has the line ends of Unix.

{ text = text $0 "\n" }

function refuse(cause,    before) {
	before = substr(text, 1, length(text) - length(entry))
	printf "line %d of the environment file: %s\n", gsub(/\n/, "", before) + 1, cause >"/dev/stderr"
	exit 1
}

# Removes a match from the start of rest, and keeps it in taken.
function take(pattern) {
	if (!match(rest, "^(" pattern ")"))
		return 0
	taken = substr(rest, 1, RLENGTH)
	rest = substr(rest, RLENGTH + 1)
	return 1
}

function end_line() { return take("[ \t]*(#[^\n]*)?\n") }

function unescape(quoted,    plain, at, known) {
	while ((at = index(quoted, "\\")) > 0) {
		known = index("nrt\"$\\", substr(quoted, at + 1, 1))
		plain = plain substr(quoted, 1, at - 1) (known ? substr("\n\r\t\"$\\", known, 1) : "\\")
		quoted = substr(quoted, at + 1 + (known > 0))
	}
	return plain quoted
}

function read_value() {
	if (take("[ \t]*'[^']*'"))
		return substr(taken, index(taken, "'") + 1, length(taken) - index(taken, "'") - 1)
	if (take("[ \t]*\"([^\"\\\\]|\\\\.)*\""))
		return unescape(substr(taken, index(taken, "\"") + 1, length(taken) - index(taken, "\"") - 1))
	if (take("[ \t]*[\"']"))
		refuse("the closing quote of this value is missing")
	take("[^\n]*")
	sub(/[ \t]#.*/, "", taken)
	gsub(/^[ \t]+|[ \t]+$/, "", taken)
	return taken
}

function read_entry(    name, value) {
	entry = rest
	if (!take("[ \t]*(export[ \t]+)?[^ \t=\n]+[ \t]*="))
		refuse("a line must have the form VAR=VALUE")
	name = taken
	sub(/[ \t]*=$/, "", name)
	sub(/.*[ \t]/, "", name)
	value = read_value()
	if (!end_line())
		refuse("text follows the closing quote; put the whole value in quotes")
	gsub(/'/, "'\"'\"'", value)
	# The shell cannot pass on other names, and restic reads none of them.
	if (name ~ /^[A-Za-z_][A-Za-z0-9_]*$/)
		printf "export %s='%s'\n", name, value
}

END {
	for (rest = text; rest != "";)
		if (!end_line())
			read_entry()
}
