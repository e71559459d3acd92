/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The layout of a class list; see layout.h. A row with known titles decides. Without one,
 * the content of the columns decides. A doubt ends in a message, because a title must not
 * get a key, and a person must not be left out.
 */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/client/base/print.h"
#include "app/client/grading/csv.h"
#include "app/client/grading/key_name.h"
#include "app/client/grading/layout.h"
#include "base/cleanup.h"
#include "base/util.h"

#define TITLE_ROWS 20 /* the titles are in one of the first rows */
#define DIGITS	   "0123456789"
#define CHOOSE	   "choose with --column TITLE or --column NUMBER"

/* NAME is the whole name, or the part of it that another column lacks. */
enum role { NONE, FIRST, LAST, FULL, NAME, OTHER, ROLES };

/* Titles as plain() writes them, or in their own script, each between blanks. */
static const char *const titles[ROLES] = {
	[NONE] = "",
	[FIRST] = " first firstname firstnames givenname givennames forename vorname "
		  "vornamen prenom voornaam fornamn fornavn imie Имя ",
	[LAST] = " last lastname surname familyname nachname familienname nomdefamille "
		 "apellido apellidos cognome sobrenome achternaam efternamn etternavn "
		 "nazwisko Фамилия ",
	[FULL] = " fullname displayname student students studentname studentnames pupil "
		 "pupils participant participants schuler schulerin teilnehmer eleve "
		 "eleves "
		 "etudiant alumno alumnos estudiante nombrecompleto ФИО 姓名 氏名 名前 "
		 "이름 ",
	[NAME] = " name names namen nom nombre nome naam namn navn ",
	[OTHER] = " email emailaddress emailadresse mail id idnumber studentid "
		  "studentnumber "
		  "matrikelnummer nr number login username user userid class classlist "
		  "course group list roster school section klasse klassenliste kurs "
		  "classe liste ",
};

/* The ways in which titled columns make a name, the best first. */
static const enum role name_forms[][2] = {
	{FIRST, LAST}, {FULL}, {FIRST, NAME}, {NAME, LAST}, {NAME},
};

/* ---- cells ---- */

static bool is_filled(const char *cell)
{
	return *cell != '\0';
}

static bool has_digit(const char *cell)
{
	return strpbrk(cell, DIGITS) != NULL;
}

static bool has_blank(const char *cell)
{
	return strchr(cell, ' ') != NULL;
}

static bool is_address(const char *cell)
{
	return strchr(cell, '@') != NULL;
}

static bool is_code(const char *cell)
{
	return has_digit(cell) || is_address(cell);
}

/* ---- titles ---- */

/* @text (given) in a form that ignores case, accents, blanks and punctuation. */
static char *plain(const char *text)
{
	char *name = client_key_name("", text), *to = name;

	for (const char *at = name; *at != '\0'; at++)
		if (strchr("._-", *at) == NULL)
			*to++ = *at;
	*to = '\0';
	return name;
}

static enum role role_of(const char *text)
{
	jsl_autofree char *word = plain(text);
	jsl_autofree char *latin = client_format(" %s ", word);
	jsl_autofree char *exact = client_format(" %s ", text);

	for (enum role r = FIRST; r < ROLES; r++)
		if (strstr(titles[r], latin) != NULL ||
		    (strchr(text, ' ') == NULL && strstr(titles[r], exact) != NULL))
			return r;
	return NONE;
}

bool client_layout_is_title(const char *text)
{
	return role_of(text) != NONE;
}

static size_t count_filled(const json_t *row)
{
	size_t n = 0;

	for (size_t i = 1; i <= client_csv_width(row); i++)
		n += *client_csv_cell(row, i) != '\0';
	return n;
}

/* A row with an address is a person's, and so is a word that its neighbour repeats. */
static size_t count_titles(const json_t *rows, size_t at)
{
	const json_t *row = json_array_get(rows, at);
	const json_t *above = at > 0 ? json_array_get(rows, at - 1) : NULL;
	const json_t *below = json_array_get(rows, at + 1);
	size_t n = 0;

	for (size_t i = 1; i <= client_csv_width(row); i++) {
		const char *cell = client_csv_cell(row, i);

		if (is_address(cell))
			return 0;
		n += client_layout_is_title(cell) &&
		     strcmp(cell, client_csv_cell(above, i)) != 0 &&
		     strcmp(cell, client_csv_cell(below, i)) != 0;
	}
	return n;
}

/* The number of the rows up to the one with the most known titles; 0 if none has any. */
static size_t find_known_titles(const json_t *rows)
{
	size_t most = 0, found = 0;

	for (size_t i = 0; i < jsl_min(json_array_size(rows), TITLE_ROWS); i++) {
		const json_t *row = json_array_get(rows, i);
		size_t n = count_titles(rows, i);

		/* A heading such as "Students" may stand right above "Name". */
		if (n > most || (n == most && i == found && n == count_filled(row)))
			found = i + 1;
		most = jsl_max(most, n);
	}
	return found;
}

/* The only column of @row with this role; 0 if there are none or several. */
static size_t column_with_role(const json_t *row, enum role role)
{
	size_t found = 0, n = 0;

	for (size_t i = 1; i <= client_csv_width(row); i++) {
		if (role_of(client_csv_cell(row, i)) == role) {
			found = i;
			n++;
		}
	}
	return n == 1 ? found : 0;
}

static struct client_columns names_by_titles(const json_t *row)
{
	for (size_t i = 0; i < JSL_COUNT(name_forms); i++) {
		struct client_columns c = {.n = name_forms[i][1] != NONE ? 2 : 1};

		for (size_t k = 0; k < c.n; k++)
			c.at[k] = column_with_role(row, name_forms[i][k]);
		if (c.at[0] != 0 && c.at[c.n - 1] != 0)
			return c;
	}
	return (struct client_columns){0};
}

/* ---- the content ---- */

static bool has_title_word(const char *cell)
{
	jsl_autofree char *words = client_key_name("", cell);

	for (char *rest = words; rest != NULL;)
		if (client_layout_is_title(strsep(&rest, "._-")))
			return true;
	return false;
}

/* The number of cells of @column with this trait, from the row @first on. */
static size_t count(const json_t *rows, size_t first, size_t column,
		    bool (*has)(const char *cell))
{
	size_t n = 0;

	for (size_t i = first; i < json_array_size(rows); i++)
		n += has(client_csv_cell(json_array_get(rows, i), column));
	return n;
}

static size_t width_of(const json_t *rows)
{
	size_t width = 0;

	for (size_t i = 0; i < json_array_size(rows); i++)
		width = jsl_max(width, client_csv_width(json_array_get(rows, i)));
	return width;
}

/* The only filled column, or else the one or two columns that have words. */
static struct client_columns names_by_content(const json_t *rows, size_t first)
{
	struct client_columns filled = {0}, words = {0}, none = {0};
	size_t width = width_of(rows), n_rows = json_array_size(rows) - first;

	for (size_t i = 1; i <= width; i++) {
		size_t n = count(rows, first, i, is_filled);

		if (n > 0 && filled.n++ == 0)
			filled.at[0] = i;
		if (n <= 2 * count(rows, first, i, is_code))
			continue;
		if (words.n == 2)
			return none;
		words.at[words.n++] = i;
	}
	if (filled.n == 1)
		return filled;
	/* Whole names have blanks, so the other column would hold something else. */
	for (size_t i = 0; words.n == 2 && i < words.n; i++)
		if (count(rows, first, words.at[i], has_blank) == n_rows)
			return none;
	return words;
}

/* Whether the first row lacks a trait that all others have in @column. */
static bool only_first_lacks(const json_t *rows, size_t column,
			     bool (*has)(const char *cell))
{
	return json_array_size(rows) > 1 &&
	       !has(client_csv_cell(json_array_get(rows, 0), column)) &&
	       count(rows, 1, column, has) == json_array_size(rows) - 1;
}

static bool only_first_has(const json_t *rows, size_t column,
			   bool (*has)(const char *cell))
{
	return json_array_size(rows) > 1 &&
	       has(client_csv_cell(json_array_get(rows, 0), column)) &&
	       count(rows, 1, column, has) == 0;
}

static bool has_gap_behind(const json_t *rows, size_t i)
{
	return client_csv_line(json_array_get(rows, i + 1)) >
	       client_csv_line(json_array_get(rows, i)) + 1;
}

static bool first_may_be_title(const json_t *rows, const struct client_columns *names)
{
	size_t width = width_of(rows);

	for (size_t i = 1; i <= width; i++)
		if (only_first_lacks(rows, i, is_filled) ||
		    only_first_lacks(rows, i, is_code))
			return true;
	for (size_t i = 0; i < names->n; i++)
		if (only_first_lacks(rows, names->at[i], has_blank) ||
		    only_first_has(rows, names->at[i], has_digit) ||
		    only_first_has(rows, names->at[i], has_title_word))
			return true;
	return count_filled(json_array_get(rows, 0)) == 1 && has_gap_behind(rows, 0) &&
	       !has_gap_behind(rows, 1);
}

/* ---- --column ---- */

static bool is_number(const char *word)
{
	return *word != '\0' && word[strspn(word, DIGITS)] == '\0';
}

/* The first column of @row with the title @word, or 0. */
static size_t column_titled(const json_t *row, const char *word)
{
	jsl_autofree char *wanted = plain(word);

	for (size_t i = 1; i <= client_csv_width(row); i++) {
		const char *cell = client_csv_cell(row, i);
		jsl_autofree char *title = plain(cell);

		if (*wanted != '\0' ? strcmp(title, wanted) == 0
				    : strcmp(cell, word) == 0)
			return i;
	}
	return 0;
}

/* A title in @chosen may show another row of titles than the known ones do. */
static void find_chosen_titles(const json_t *rows, const json_t *chosen,
			       struct client_layout *l)
{
	for (size_t k = 0; k < json_array_size(chosen); k++) {
		const char *word = json_string_value(json_array_get(chosen, k));

		if (is_number(word) || column_titled(l->titles, word) != 0)
			continue;
		for (size_t i = 0; i < jsl_min(json_array_size(rows), TITLE_ROWS); i++) {
			if (column_titled(json_array_get(rows, i), word) != 0) {
				l->titles = json_array_get(rows, i);
				l->first = i + 1;
				return;
			}
		}
	}
}

/* The cells of the titles or of the first row (given), for a message. */
static char *list_columns(const json_t *rows, const struct client_layout *l)
{
	const json_t *row = l->titles != NULL ? l->titles : json_array_get(rows, 0);
	char *text = client_format("line %zu has", client_csv_line(row));

	for (size_t i = 1; i <= client_csv_width(row); i++) {
		jsl_autofree char *before = text;

		text = client_format("%s%s %zu '%s'", before, i > 1 ? "," : "", i,
				     client_csv_cell(row, i));
	}
	return text;
}

static char *choose(const json_t *rows, const json_t *chosen, struct client_layout *l)
{
	if (json_array_size(chosen) > CLIENT_LAYOUT_COLUMNS_MAX)
		return client_format("--column may be given at most %d times",
				     CLIENT_LAYOUT_COLUMNS_MAX);
	for (size_t i = 0; i < json_array_size(chosen); i++) {
		const char *word = json_string_value(json_array_get(chosen, i));
		size_t column = is_number(word) ? strtoul(word, NULL, 10)
						: column_titled(l->titles, word);

		if (column == 0 || column > width_of(rows)) {
			jsl_autofree char *columns = list_columns(rows, l);

			return client_format("there is no column '%s'; %s", word,
					     columns);
		}
		l->key.at[l->key.n++] = column;
	}
	return NULL;
}

/* ---- the whole layout ---- */

static char *find_names(const json_t *rows, struct client_layout *l)
{
	/* A single title may be a heading, or stand above "Lovelace, Ada" without quotes.
	 */
	if (count_filled(l->titles) > 1)
		l->name = names_by_titles(l->titles);
	else if (l->key.n == 0)
		l->name = names_by_content(rows, l->first);
	if (l->name.n == 0)
		l->name = l->key;
	if (l->key.n == 0)
		l->key = l->name;
	if (l->key.n == 0) {
		jsl_autofree char *columns = list_columns(rows, l);

		return client_format("cannot tell which columns have the names: " CHOOSE
				     "; %s",
				     columns);
	}
	return NULL;
}

char *client_layout_find(const json_t *rows, const json_t *chosen,
			 struct client_layout *ret_layout, size_t *ret_line)
{
	struct client_layout l = {.first = find_known_titles(rows)};
	char *error;

	*ret_line = 0;
	l.titles = l.first > 0 ? json_array_get(rows, l.first - 1) : NULL;
	find_chosen_titles(rows, chosen, &l);
	if (l.first == json_array_size(rows))
		return client_format("the list has no names below its titles in line %zu",
				     client_csv_line(l.titles));
	error = choose(rows, chosen, &l);
	if (error == NULL)
		error = find_names(rows, &l);
	if (error == NULL && l.titles == NULL && first_may_be_title(rows, &l.key)) {
		*ret_line = client_csv_line(json_array_get(rows, 0));
		error = client_format(
			"'%s' may be a title or a name: put a row with the title Name, "
			"or First name and Last name, right above the first name",
			client_csv_cell(json_array_get(rows, 0), l.key.at[0]));
	}
	*ret_layout = l;
	return error;
}
