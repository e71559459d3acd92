/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The layout of a class list; see layout.h. A row with known titles decides. Without one,
 * the content of the columns decides. A doubt ends in a message, because a title must not
 * get a key, and a person must not be left out.
 */

#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/sheet/csv.h"
#include "app/sheet/key_name.h"
#include "app/sheet/layout.h"
#include "base/util.h"

#define TITLE_ROWS 20 /* the titles are in one of the first rows */
#define DIGITS	   "0123456789"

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

/* @text in a form that ignores case, accents, blanks and punctuation. */
static struct jsl_key_name plain(const char *text)
{
	struct jsl_key_name name = jsl_key_name("", text);
	char *to = name.text;

	for (const char *at = name.text; *at != '\0'; at++)
		if (strchr("._-", *at) == NULL)
			*to++ = *at;
	*to = '\0';
	return name;
}

static enum role role_of(const char *text)
{
	struct jsl_key_name word = plain(text);
	char latin[sizeof(word.text) + 2], exact[sizeof(latin)];

	snprintf(latin, sizeof(latin), " %s ", word.text);
	snprintf(exact, sizeof(exact), " %.*s ", JSL_KEY_NAME_MAX, text);
	for (enum role r = FIRST; r < ROLES; r++)
		if (strstr(titles[r], latin) != NULL ||
		    (strchr(text, ' ') == NULL && strstr(titles[r], exact) != NULL))
			return r;
	return NONE;
}

bool jsl_layout_is_title(const char *text)
{
	return role_of(text) != NONE;
}

static size_t count_filled(const struct jsl_csv_row *row)
{
	size_t n = 0;

	for (size_t i = 1; i <= jsl_csv_width(row); i++)
		n += *jsl_csv_cell(row, i) != '\0';
	return n;
}

/* A row with an address is a person's, and so is a word that its neighbour repeats. */
static size_t count_titles(const struct jsl_csv *csv, size_t at)
{
	const struct jsl_csv_row *row = jsl_csv_row(csv, at);
	const struct jsl_csv_row *above = at > 0 ? jsl_csv_row(csv, at - 1) : NULL;
	const struct jsl_csv_row *below = jsl_csv_row(csv, at + 1);
	size_t n = 0;

	for (size_t i = 1; i <= jsl_csv_width(row); i++) {
		const char *cell = jsl_csv_cell(row, i);

		if (is_address(cell))
			return 0;
		n += jsl_layout_is_title(cell) &&
		     strcmp(cell, jsl_csv_cell(above, i)) != 0 &&
		     strcmp(cell, jsl_csv_cell(below, i)) != 0;
	}
	return n;
}

/* The number of the rows up to the one with the most known titles; 0 if none has any. */
static size_t find_known_titles(const struct jsl_csv *csv)
{
	size_t most = 0, found = 0;

	for (size_t i = 0; i < jsl_min(csv->n_rows, TITLE_ROWS); i++) {
		const struct jsl_csv_row *row = jsl_csv_row(csv, i);
		size_t n = count_titles(csv, i);

		/* A heading such as "Students" may stand right above "Name". */
		if (n > most || (n == most && i == found && n == count_filled(row)))
			found = i + 1;
		most = jsl_max(most, n);
	}
	return found;
}

/* The only column of @row with this role; 0 if there are none or several. */
static size_t column_with_role(const struct jsl_csv_row *row, enum role role)
{
	size_t found = 0, n = 0;

	for (size_t i = 1; i <= jsl_csv_width(row); i++) {
		if (role_of(jsl_csv_cell(row, i)) == role) {
			found = i;
			n++;
		}
	}
	return n == 1 ? found : 0;
}

static struct jsl_columns names_by_titles(const struct jsl_csv_row *row)
{
	for (size_t i = 0; i < JSL_COUNT(name_forms); i++) {
		struct jsl_columns c = {.n = name_forms[i][1] != NONE ? 2 : 1};

		for (size_t k = 0; k < c.n; k++)
			c.at[k] = column_with_role(row, name_forms[i][k]);
		if (c.at[0] != 0 && c.at[c.n - 1] != 0)
			return c;
	}
	return (struct jsl_columns){0};
}

/* ---- the content ---- */

static bool has_title_word(const char *cell)
{
	struct jsl_key_name words = jsl_key_name("", cell);

	for (char *rest = words.text; rest != NULL;)
		if (jsl_layout_is_title(strsep(&rest, "._-")))
			return true;
	return false;
}

/* The number of cells of @column with this trait, from the row @first on. */
static size_t count(const struct jsl_csv *csv, size_t first, size_t column,
		    bool (*has)(const char *cell))
{
	size_t n = 0;

	for (size_t i = first; i < csv->n_rows; i++)
		n += has(jsl_csv_cell(jsl_csv_row(csv, i), column));
	return n;
}

/* The only filled column, or else the one or two columns that have words. */
static struct jsl_columns names_by_content(const struct jsl_csv *csv, size_t first)
{
	struct jsl_columns filled = {0}, words = {0}, none = {0};
	size_t n_rows = csv->n_rows - first;

	for (size_t i = 1; i <= csv->width; i++) {
		size_t n = count(csv, first, i, is_filled);

		if (n > 0 && filled.n++ == 0)
			filled.at[0] = i;
		if (n <= 2 * count(csv, first, i, is_code))
			continue;
		if (words.n == 2)
			return none;
		words.at[words.n++] = i;
	}
	if (filled.n == 1)
		return filled;
	/* Whole names have blanks, so the other column would hold something else. */
	for (size_t i = 0; words.n == 2 && i < words.n; i++)
		if (count(csv, first, words.at[i], has_blank) == n_rows)
			return none;
	return words;
}

/* Whether the first row lacks a trait that all others have in @column. */
static bool only_first_lacks(const struct jsl_csv *csv, size_t column,
			     bool (*has)(const char *cell))
{
	return csv->n_rows > 1 && !has(jsl_csv_cell(jsl_csv_row(csv, 0), column)) &&
	       count(csv, 1, column, has) == csv->n_rows - 1;
}

static bool only_first_has(const struct jsl_csv *csv, size_t column,
			   bool (*has)(const char *cell))
{
	return csv->n_rows > 1 && has(jsl_csv_cell(jsl_csv_row(csv, 0), column)) &&
	       count(csv, 1, column, has) == 0;
}

static bool has_gap_behind(const struct jsl_csv *csv, size_t i)
{
	return jsl_csv_line(jsl_csv_row(csv, i + 1)) >
	       jsl_csv_line(jsl_csv_row(csv, i)) + 1;
}

static bool first_may_be_title(const struct jsl_csv *csv, const struct jsl_columns *names)
{
	for (size_t i = 1; i <= csv->width; i++)
		if (only_first_lacks(csv, i, is_filled) ||
		    only_first_lacks(csv, i, is_code))
			return true;
	for (size_t i = 0; i < names->n; i++)
		if (only_first_lacks(csv, names->at[i], has_blank) ||
		    only_first_has(csv, names->at[i], has_digit) ||
		    only_first_has(csv, names->at[i], has_title_word))
			return true;
	return count_filled(jsl_csv_row(csv, 0)) == 1 && has_gap_behind(csv, 0) &&
	       !has_gap_behind(csv, 1);
}

/* ---- chosen columns ---- */

static bool is_number(const char *word)
{
	return *word != '\0' && word[strspn(word, DIGITS)] == '\0';
}

/* The first column of @row with the title @word, or 0. */
static size_t column_titled(const struct jsl_csv_row *row, const char *word)
{
	struct jsl_key_name wanted = plain(word);

	for (size_t i = 1; i <= jsl_csv_width(row); i++) {
		const char *cell = jsl_csv_cell(row, i);
		struct jsl_key_name title = plain(cell);

		if (*wanted.text != '\0' ? strcmp(title.text, wanted.text) == 0
					 : strcmp(cell, word) == 0)
			return i;
	}
	return 0;
}

/* A title in @chosen may show another row of titles than the known ones do. */
static void find_chosen_titles(const struct jsl_csv *csv,
			       const struct jsl_chosen_columns *chosen,
			       struct jsl_layout *l)
{
	for (size_t k = 0; k < chosen->n; k++) {
		const char *word = chosen->words[k];

		if (is_number(word) || column_titled(l->titles, word) != 0)
			continue;
		for (size_t i = 0; i < jsl_min(csv->n_rows, TITLE_ROWS); i++) {
			if (column_titled(jsl_csv_row(csv, i), word) != 0) {
				l->titles = jsl_csv_row(csv, i);
				l->first = i + 1;
				return;
			}
		}
	}
}

/* Appends the cells of the titles or of the first row to the error message. */
static void list_columns(const struct jsl_csv *csv, const struct jsl_layout *l,
			 struct jsl_sheet_report *report)
{
	const struct jsl_csv_row *row =
		l->titles != NULL ? l->titles : jsl_csv_row(csv, 0);

	jsl_sheet_append(report->error, "; line %zu has", jsl_csv_line(row));
	for (size_t i = 1; i <= jsl_csv_width(row); i++)
		jsl_sheet_append(report->error, "%s %zu '%s'", i > 1 ? "," : "", i,
				 jsl_csv_cell(row, i));
}

static int choose(const struct jsl_csv *csv, const struct jsl_chosen_columns *chosen,
		  struct jsl_layout *l, struct jsl_sheet_report *report)
{
	for (size_t i = 0; i < chosen->n; i++) {
		const char *word = chosen->words[i];
		size_t column = is_number(word) ? strtoul(word, NULL, 10)
						: column_titled(l->titles, word);

		if (column == 0 || column > csv->width)
			return jsl_sheet_refuse(report, 0, "there is no column '%s'",
						word);
		l->key.at[l->key.n++] = column;
	}
	return 0;
}

/* ---- the whole layout ---- */

static int find_names(const struct jsl_csv *csv, struct jsl_layout *l,
		      struct jsl_sheet_report *report)
{
	/* A single title may be a heading, or stand above "Lovelace, Ada" without quotes.
	 */
	if (count_filled(l->titles) > 1)
		l->name = names_by_titles(l->titles);
	else if (l->key.n == 0)
		l->name = names_by_content(csv, l->first);
	if (l->name.n == 0)
		l->name = l->key;
	if (l->key.n == 0)
		l->key = l->name;
	if (l->key.n > 0)
		return 0;
	return jsl_sheet_refuse(report, 0,
				"cannot tell which columns have the names: "
				"set %s to a title or a number",
				report->column_setting);
}

int jsl_layout_find(const struct jsl_csv *csv, const struct jsl_chosen_columns *chosen,
		    struct jsl_sheet_report *report, struct jsl_layout *ret_layout)
{
	struct jsl_layout l = {.first = find_known_titles(csv)};
	const struct jsl_csv_row *top = jsl_csv_row(csv, 0);
	int err;

	l.titles = l.first > 0 ? jsl_csv_row(csv, l.first - 1) : NULL;
	find_chosen_titles(csv, chosen, &l);
	if (l.first == csv->n_rows)
		return jsl_sheet_refuse(
			report, 0, "the list has no names below its titles in line %zu",
			jsl_csv_line(l.titles));
	err = choose(csv, chosen, &l, report);
	if (err == 0)
		err = find_names(csv, &l, report);
	if (err != 0) {
		list_columns(csv, &l, report);
		return err;
	}
	if (l.titles == NULL && first_may_be_title(csv, &l.key))
		return jsl_sheet_refuse(
			report, jsl_csv_line(top),
			"'%s' may be a title or a name: put a row with the title Name, "
			"or First name and Last name, right above the first name",
			jsl_csv_cell(top, l.key.at[0]));
	*ret_layout = l;
	return 0;
}
