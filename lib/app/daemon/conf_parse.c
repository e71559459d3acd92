/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The grammar of the configuration file:
 *
 *	file      = statement…
 *	statement = NAME "=" value | NAME [TITLE] "{" statement… "}"
 *	value     = VALUE | "{" [VALUE [","]]… "}"
 *
 * NAME, VALUE and TITLE are plain words or strings in quotes. Each section and each
 * key becomes an item with its line, in the order of the file. This file knows nothing
 * of the names that exist; conf.c gives the items their meaning.
 *
 * The parser is our own because a mistake in this file can cost a cluster its quorum,
 * so nothing may be guessed. libconfuse accepts a missing closing brace, skips
 * characters that it does not know, reads 010 as 8, expands ${…}, and forgets the line
 * of a value. Refusing all that in front of it takes a whole parser already.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "app/daemon/conf_int.h"
#include "text/credential.h"
#include "base/utf8.h"

#define DEPTH_MAX 4
#define WORD_MAX  4096 /* bytes of a word or string */
#define ITEMS_MAX 10000

enum kind { END, WORD, OPEN, CLOSE, EQUALS };

static const char *const kind_names[] = {"the end of the file", "a word", "'{'", "'}'",
					 "'='"};

struct parser {
	const char *p, *end;
	unsigned int line;
	enum kind kind; /* of the token that was read last */
	char *word;	/* its text if it is a WORD */
	struct jsl_conf__items *items;
	struct jsl_conf__error *err;
	size_t open[DEPTH_MAX]; /* items of the sections around p */
	size_t depth;
};

int jsl_conf__fail(struct jsl_conf__error *err, unsigned int line, const char *fmt, ...)
{
	va_list ap;
	int n;

	if (err->set || err->size == 0)
		return -EINVAL;
	err->set = true;
	if (line > 0 && !err->hides_lines)
		n = snprintf(err->text, err->size, "%s:%u: ", err->path, line);
	else
		n = snprintf(err->text, err->size, "%s: ", err->path);
	if (n < 0 || (size_t)n >= err->size)
		return -EINVAL;
	va_start(ap, fmt);
	vsnprintf(err->text + n, err->size - (size_t)n, fmt, ap);
	va_end(ap);
	jsl_utf8_mask_controls(err->text);
	return -EINVAL;
}

/* A stray word may be a credential, for example if --config names the secret file. It is
 * shown only if it is too short for a token, or looks like the name of a setting. */
static const char *shown(const char *word)
{
	size_t len = strlen(word);

	if (len < JSL_CONF_TOKEN_MIN ||
	    (len < JSL_CONF_SECRET_MIN &&
	     strspn(word, "abcdefghijklmnopqrstuvwxyz-") == len))
		return word;
	return JSL_CREDENTIAL_MASK;
}

void jsl_conf__items_deinit(struct jsl_conf__items *items)
{
	for (size_t i = 0; i < items->n; i++) {
		free(items->list[i].name);
		free(items->list[i].text);
	}
	free(items->list);
	*items = (struct jsl_conf__items){0};
}

size_t jsl_conf__find(const struct jsl_conf__items *items, size_t parent,
		      const char *name, const char *title)
{
	for (size_t i = 0; i < items->n; i++) {
		const struct jsl_conf__item *item = &items->list[i];

		if (item->parent == parent && item->section == (title != NULL) &&
		    strcmp(item->name, name) == 0 &&
		    (title == NULL || strcmp(item->text, title) == 0))
			return i;
	}
	return JSL_CONF__ROOT;
}

/* The length of the next character, or 0 if it is not UTF-8. */
static size_t char_len(const struct parser *p)
{
	return jsl_utf8_char_len((struct jsl_bytes){p->p, (size_t)(p->end - p->p)});
}

static int refuse_line_ends(struct parser *p)
{
	return jsl_conf__fail(p->err, p->line,
			      "the line ends with CR alone: save the file with the line "
			      "ends of Unix or Windows");
}

static int refuse_character(struct parser *p)
{
	unsigned char c = (unsigned char)*p->p;
	size_t len = char_len(p);

	if (c == '\r')
		return refuse_line_ends(p);
	if (c < 0x20 || c == 0x7f || len == 0)
		return jsl_conf__fail(p->err, p->line,
				      "unexpected byte 0x%02x: save the file as text in "
				      "UTF-8",
				      (unsigned int)c);
	return jsl_conf__fail(p->err, p->line,
			      "unexpected '%.*s': it is allowed only between double "
			      "quotes (\"…\")",
			      (int)len, p->p);
}

static int refuse_expansion(struct parser *p)
{
	return jsl_conf__fail(p->err, p->line,
			      "'${' is not expanded: write the value itself");
}

static int take_word(struct parser *p, const char *text, size_t len)
{
	if (len > WORD_MAX)
		return jsl_conf__fail(p->err, p->line,
				      "a value has %zu bytes: at most %d are allowed",
				      len, WORD_MAX);
	p->kind = WORD;
	p->word = strndup(text, len);
	return p->word != NULL ? 0 : -ENOMEM;
}

/* Returns 0 if the character at p may be in a string. */
static int check_in_string(struct parser *p)
{
	if ((unsigned char)*p->p < 0x20 || *p->p == 0x7f)
		return jsl_conf__fail(p->err, p->line,
				      "a string has the control character 0x%02x",
				      (unsigned int)*p->p);
	if (p->p[0] == '$' && p->p[1] == '{')
		return refuse_expansion(p);
	return char_len(p) > 0 ? 0 : refuse_character(p);
}

/* A string ends in its line. A backslash stands only before another and the quote. */
static int take_string(struct parser *p)
{
	char quote = *p->p++;
	jsl_autofree char *text = malloc((size_t)(p->end - p->p) + 1);
	size_t n = 0, len;
	int r;

	if (text == NULL)
		return -ENOMEM;
	for (; p->p < p->end && *p->p != quote; p->p += len) {
		if (*p->p == '\n' || *p->p == '\r')
			break;
		r = check_in_string(p);
		if (r < 0)
			return r;
		if (*p->p == '\\' && *++p->p != '\\' && *p->p != quote)
			return jsl_conf__fail(
				p->err, p->line,
				"a backslash in a string stands only before "
				"another backslash or %c",
				quote);
		len = char_len(p);
		memcpy(text + n, p->p, len);
		n += len;
	}
	if (p->p >= p->end || *p->p != quote)
		return jsl_conf__fail(p->err, p->line,
				      "the string is not closed: %c is missing", quote);
	p->p++;
	return take_word(p, text, n);
}

static bool is_plain(char c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
	       (c >= '0' && c <= '9') || (c != '\0' && strchr("-_.:/[]%~@", c) != NULL);
}

static bool at_comment(const struct parser *p)
{
	return p->p[0] == '#' || (p->p[0] == '/' && (p->p[1] == '/' || p->p[1] == '*'));
}

static int skip_comment(struct parser *p)
{
	unsigned int line = p->line;

	if (p->p[0] == '#' || p->p[1] == '/') {
		while (p->p < p->end && *p->p != '\n')
			p->p++;
		return 0;
	}
	for (p->p += 2; p->p < p->end; p->p++) {
		if (p->p[0] == '*' && p->p[1] == '/') {
			p->p += 2;
			return 0;
		}
		p->line += *p->p == '\n';
	}
	return jsl_conf__fail(p->err, line, "the comment is not closed: */ is missing");
}

static int skip_blanks(struct parser *p)
{
	int r = 0;

	while (r == 0 && p->p < p->end) {
		if (at_comment(p)) {
			r = skip_comment(p);
			continue;
		}
		if (*p->p != ' ' && *p->p != '\t' && *p->p != '\n' &&
		    !(p->p[0] == '\r' && p->p[1] == '\n'))
			break;
		p->line += *p->p++ == '\n';
	}
	return r;
}

/* Read the next token. Frees the word of the last one unless the caller stole it. */
static int next(struct parser *p)
{
	static const char marks[] = "{}=";
	const char *start, *mark;
	int r;

	free(jsl_steal(&p->word));
	r = skip_blanks(p);
	if (r < 0)
		return r;
	start = p->p;
	if (start >= p->end) {
		p->kind = END;
		return 0;
	}
	if (*start == '"' || *start == '\'')
		return take_string(p);
	mark = *start != '\0' ? strchr(marks, *start) : NULL;
	if (mark != NULL) {
		p->kind = OPEN + (enum kind)(mark - marks);
		p->p++;
		return 0;
	}
	while (p->p < p->end && is_plain(*p->p) && !at_comment(p))
		p->p++;
	if (p->p > start)
		return take_word(p, start, (size_t)(p->p - start));
	if (start[0] == '$' && start[1] == '{')
		return refuse_expansion(p);
	return refuse_character(p);
}

/* Add an item; its strings are taken, also on error. Refuse a second one of its name. */
static int add(struct parser *p, struct jsl_conf__item item)
{
	struct jsl_conf__items *items = p->items;
	struct jsl_conf__item *list = NULL;
	const char *title = item.section ? item.text : "";
	size_t first;
	int r = -ENOMEM;

	assert(item.name != NULL);
	item.parent = p->depth == 0 ? JSL_CONF__ROOT : p->open[p->depth - 1];
	first = jsl_conf__find(items, item.parent, item.name,
			       item.section ? title : NULL);
	if (first != JSL_CONF__ROOT)
		r = jsl_conf__fail(
			p->err, item.line, "%s '%s%s%s' is repeated (first in line %u)",
			item.section ? "section" : "key", item.name,
			*title != '\0' ? " " : "", title, items->list[first].line);
	else if (items->n == ITEMS_MAX)
		r = jsl_conf__fail(p->err, item.line, "more than %d sections and keys",
				   ITEMS_MAX);
	else
		list = reallocarray(items->list, items->n + 1, sizeof(*list));
	if (list == NULL) {
		free(item.name);
		free(item.text);
		return r;
	}
	items->list = list;
	list[items->n++] = item;
	return 0;
}

static int open_section(struct parser *p, unsigned int line, char **name, char **title)
{
	char *text = *title != NULL ? jsl_steal(title) : strdup("");
	int r;

	if (text == NULL)
		return -ENOMEM;
	if (p->depth == DEPTH_MAX) {
		free(text);
		return jsl_conf__fail(p->err, line, "section '%s' is nested too deeply",
				      *name);
	}
	r = add(p, (struct jsl_conf__item){.section = true,
					   .line = line,
					   .name = jsl_steal(name),
					   .text = text});
	if (r == 0)
		p->open[p->depth++] = p->items->n - 1;
	return r;
}

/* The values of the list that has just been opened, up to its '}'. */
static int take_values(struct parser *p, struct jsl_conf__item *item, FILE *out)
{
	int r;

	while ((r = next(p)) == 0 && p->kind == WORD) {
		fwrite(p->word, 1, strlen(p->word) + 1, out);
		item->n_values++;
		r = skip_blanks(p);
		if (r < 0)
			return r;
		p->p += p->p < p->end && *p->p == ',';
	}
	if (r < 0 || p->kind == CLOSE)
		return r;
	if (p->kind == END)
		return jsl_conf__fail(p->err, item->line,
				      "the list '%s' is not closed: '}' is missing",
				      item->name);
	return jsl_conf__fail(p->err, p->line,
			      "unexpected %s in the list '%s': a section has no '=' "
			      "before its '{'",
			      kind_names[p->kind], item->name);
}

static int take_list(struct parser *p, struct jsl_conf__item *item)
{
	size_t size;
	FILE *out = open_memstream(&item->text, &size);
	int r;

	if (out == NULL)
		return -ENOMEM;
	item->list = true;
	r = take_values(p, item, out);
	return fclose(out) == 0 ? r : -ENOMEM;
}

/* True if "//" and more text directly follow the unquoted word that was just read. */
static bool is_cut_by_comment(const struct parser *p)
{
	return is_plain(p->p[-1]) && p->end - p->p > 2 && p->p[0] == '/' &&
	       p->p[1] == '/' && (unsigned char)p->p[2] > ' ';
}

/* The value of the key @name, which is taken. Its '=' has just been read. */
static int take_value(struct parser *p, unsigned int line, char *name)
{
	struct jsl_conf__item item = {.line = line, .name = name};
	int r = next(p);

	if (r == 0 && p->kind == OPEN)
		r = take_list(p, &item);
	else if (r == 0 && p->kind == WORD && strcmp(name, "repository") == 0 &&
		 is_cut_by_comment(p))
		r = jsl_conf__fail(p->err, line,
				   "'//' starts a comment, which cuts the value of "
				   "'repository': write it between double quotes");
	else if (r == 0 && p->kind == WORD)
		item.text = jsl_steal(&p->word);
	else if (r == 0)
		r = jsl_conf__fail(p->err, line,
				   "key '%s' has no value: expected one after '=', found "
				   "%s",
				   shown(name), kind_names[p->kind]);
	if (r == 0)
		return add(p, item);
	free(item.name);
	free(item.text);
	return r;
}

/* True for `key: value` and `"key": value`, as other formats have it. */
static bool has_colon(const char *name, const char *title)
{
	return strcspn(name, ":") > 0 &&
	       (strchr(name, ':') != NULL || (title != NULL && *title == ':'));
}

static int refuse_colon(struct parser *p, unsigned int line, const char *name)
{
	int len = (int)strcspn(name, ":");

	return jsl_conf__fail(p->err, line,
			      "'%.*s' is followed by ':': write %.*s = VALUE for a key, "
			      "or %.*s { for a section",
			      len, name, len, name, len, name);
}

/* The statement that begins with the word that was just read. */
static int take_statement(struct parser *p)
{
	jsl_autofree char *name = jsl_steal(&p->word), *title = NULL;
	unsigned int line = p->line;
	int r = next(p);

	assert(name != NULL);
	if (r == 0 && p->kind == EQUALS)
		return take_value(p, line, jsl_steal(&name));
	if (r == 0 && p->kind == WORD) {
		title = jsl_steal(&p->word);
		r = next(p);
	}
	if (r < 0)
		return r;
	if (has_colon(name, title))
		return refuse_colon(p, line, name);
	if (p->kind == OPEN)
		return open_section(p, line, &name, &title);
	return jsl_conf__fail(
		p->err, line, "expected 'key = value' or 'section {', found '%s%s%s'",
		shown(name), title != NULL ? " " : "", title != NULL ? shown(title) : "");
}

static int take_end(struct parser *p)
{
	const struct jsl_conf__item *section;

	if (p->depth == 0)
		return 0;
	section = &p->items->list[p->open[p->depth - 1]];
	return jsl_conf__fail(p->err, section->line,
			      "section '%s' is not closed: '}' is missing",
			      section->name);
}

int jsl_conf__parse(const char *text, size_t len, struct jsl_conf__items *items,
		    struct jsl_conf__error *err)
{
	struct parser p = {
		.p = text, .end = text + len, .line = 1, .items = items, .err = err};
	int r;

	while ((r = next(&p)) == 0 && p.kind != END) {
		if (p.kind == WORD)
			r = take_statement(&p);
		else if (p.kind == CLOSE && p.depth > 0)
			p.depth--;
		else
			r = jsl_conf__fail(err, p.line,
					   p.kind == CLOSE ? "'}' closes no section"
							   : "%s has no name before it",
					   kind_names[p.kind]);
		if (r < 0)
			break;
	}
	free(p.word);
	if (r == 0 && items->n == 0 && memchr(text, '\r', len) != NULL)
		r = refuse_line_ends(&p); /* all of it is one comment */
	return r < 0 ? r : take_end(&p);
}
