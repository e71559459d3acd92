# SPDX-License-Identifier: BSD-2-Clause
# Reads or changes one setting of a valid jsl.conf, whose grammar is in lib/app/daemon/conf_parse.c.
# The environment variables SECTION and KEY select the setting. Without VALUE, the program prints
# the setting's values, one on each line. With VALUE, it prints the whole file with the new value,
# and keeps all other settings and comments. A section within another one is named as in
# "runner/jdk 21". The variable ACTION selects another task:
#
#   text      prints the value as the file has it
#   sections  prints the names of the sections in SECTION, or in the file if that is empty
#   remove    prints the file without the setting, or without the section if KEY is empty

{ text = text $0 "\n" }

# Returns the length of the white space or comment at the start of rest.
function blank_length(rest) {
	if (substr(rest, 1, 2) == "/*")
		return index(substr(rest, 3), "*/") + 3
	return match(rest, /^([ \t\r\n,]+|(#|\/\/)[^\n]*|\357\273\277)/) ? RLENGTH : 0
}

function token_length(rest) {
	if (match(rest, /^([{}=]|"([^"\\]|\\.)*"|'([^'\\]|\\.)*')/))
		return RLENGTH
	return match(substr(rest, 2), /[ \t\r\n,{}=#"']|\/[\/*]/)
}

# Fills token[1..tokens]. start[] and after[] are the positions of a token and of the next byte.
function tokenize(    at, rest, size) {
	for (at = 1; at <= length(text); at += size) {
		rest = substr(text, at)
		size = blank_length(rest)
		if (size > 0)
			continue
		size = token_length(rest)
		token[++tokens] = substr(rest, 1, size)
		start[tokens] = at
		after[tokens] = at + size
	}
}

function word(i) {
	return token[i] ~ /^["']/ ? substr(token[i], 2, length(token[i]) - 2) : token[i]
}

# Returns the brace that closes token i, or i itself if that token opens nothing.
function last_of(i,    depth) {
	for (; i < tokens; i++) {
		depth += (token[i] == "{") - (token[i] == "}")
		if (depth == 0)
			break
	}
	return i
}

# Fills brace_of[] and first_of[] with the tokens of the sections that begin at token i or follow it.
function index_sections(i, parent,    first, name) {
	for (; i <= tokens && token[i] != "}"; i = last_of(i) + 1) {
		if (token[i + 1] == "=") {
			i += 2
			continue
		}
		first = i
		for (name = word(i++); i < tokens && token[i] != "{"; i++)
			name = name " " word(i)
		if (ENVIRON["ACTION"] == "sections" && parent == ENVIRON["SECTION"])
			print name
		name = parent == "" ? name : parent "/" name
		first_of[name] = first
		brace_of[name] = i
		index_sections(i + 1, name)
	}
}

# Returns the first token of the key's value, or 0.
function find_value(brace, key,    i) {
	for (i = brace + 1; i < last_of(brace); i = last_of(i) + 1)
		if (word(i) == key && token[i + 1] == "=")
			return i + 2
	return 0
}

function print_values(first,    i) {
	for (i = first; i <= last_of(first); i++)
		if (token[i] != "{" && token[i] != "}")
			print word(i)
}

function print_replaced(from, to, replacement) {
	printf "%s%s%s", substr(text, 1, from - 1), replacement, substr(text, to)
}

function print_appended(brace, setting,    closing, body) {
	closing = start[last_of(brace)]
	body = substr(text, after[brace], closing - after[brace])
	if (body !~ /\n/)
		sub(/^ */, "\n\t", body)
	sub(/[ \t\r\n]*$/, "", body)
	print_replaced(after[brace], closing, body "\n\t" setting "\n")
}

function print_with_section(name, setting,    path) {
	if (split(name, path, "/") == 1)
		printf "%s\n%s {\n\t%s\n}\n", text, name, setting
	else if (brace_of[path[1]])
		print_appended(brace_of[path[1]], path[2] " { " setting " }")
	else
		print_with_section(path[1], path[2] " { " setting " }")
}

# A line that becomes empty is removed too.
function print_without(first, last,    before, rest) {
	before = substr(text, 1, start[first] - 1)
	rest = substr(text, after[last])
	sub(/^[ \t,]*/, "", rest)
	if (before ~ /(^|\n)[ \t]*$/ && sub(/^\r?\n/, "", rest))
		sub(/[ \t]*$/, "", before)
	printf "%s%s", before, rest
}

function print_removed(section, value) {
	if (value)
		print_without(value - 2, last_of(value))
	else if (section && ENVIRON["KEY"] == "")
		print_without(first_of[ENVIRON["SECTION"]], last_of(section))
	else
		printf "%s", text
}

END {
	tokenize()
	index_sections(1, "")
	section = brace_of[ENVIRON["SECTION"]]
	value = section ? find_value(section, ENVIRON["KEY"]) : 0
	assignment = ENVIRON["KEY"] " = " ENVIRON["VALUE"]
	if (ENVIRON["ACTION"] == "remove") {
		print_removed(section, value)
	} else if (ENVIRON["VALUE"] == "") {
		if (value && ENVIRON["ACTION"] == "text")
			print substr(text, start[value], after[last_of(value)] - start[value])
		else if (value)
			print_values(value)
	} else if (value) {
		print_replaced(start[value], after[last_of(value)], ENVIRON["VALUE"])
	} else if (section) {
		print_appended(section, assignment)
	} else {
		print_with_section(ENVIRON["SECTION"], assignment)
	}
}
