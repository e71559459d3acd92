/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Parses the input as a class list, without and with --column. Each person must get a
 * valid key of their own. The grade sheet must have the same rows, and no formula.
 */

#include "config.h"

#include <errno.h>
#include <string.h>

#include "app/client/base/print.h"
#include "app/client/grading/csv.h"
#include "app/sheet/export.h"
#include "base/cleanup.h"
#include "fuzz.h"

static void check_note(void *arg, const char *text)
{
	(void)arg;
	MUST(*text != '\0' && jsl_utf8_is_valid((struct jsl_bytes){text, strlen(text)}));
}

static struct jsl_sheet_report report = {
	.column_setting = "--column",
	.prefix_setting = "--prefix",
	.on_note = check_note,
};

static struct jsl_csv read_back(char separator, const char *text)
{
	jsl_autofree char *file = client_format("sep=%c\n%s", separator, text);
	struct jsl_csv csv = {0};

	MUST(jsl_csv_parse(&csv, (struct jsl_bytes){file, strlen(file)}, &report) == 0);
	return csv;
}

static void check_cell(const char *name, bool is_id)
{
	jsl_autofree char *cell = client_csv_text(name, is_id);
	jsl_autofree char *line = client_format("before,%s,after\n", cell);
	struct jsl_csv csv = read_back(',', line);

	MUST(csv.n_rows == 1 && csv.width == 3);
	MUST(strcspn(jsl_csv_cell(csv.rows[0], 2), "=+-@") > 0 || *name == '\0');
	jsl_csv_deinit(&csv);
}

static void check_export(const struct jsl_sheet *sheet)
{
	const struct jsl_csv *before = &sheet->list.csv;
	jsl_autofree char *text = jsl_sheet_export(sheet);
	struct jsl_csv csv;

	if (before->n_rows == JSL_CSV_ROWS_MAX || before->width == JSL_CSV_COLUMNS_MAX)
		return;
	csv = read_back(before->separator == ';' ? ';' : ',', text);
	MUST(csv.n_rows == before->n_rows + (sheet->list.layout.titles == NULL));
	for (size_t i = 0; i < csv.n_rows; i++) {
		MUST(jsl_csv_width(csv.rows[i]) ==
		     before->width + !sheet->tasks[0].has_column);
		for (size_t column = 1; column <= csv.width; column++)
			MUST(strspn(jsl_csv_exact(csv.rows[i], column), "=@") == 0);
	}
	jsl_csv_deinit(&csv);
}

/* The only result belongs to @key, or to the first person if that is NULL. */
static void check_list(struct jsl_bytes data, const struct jsl_class_list_opts *opts,
		       const char *key)
{
	struct jsl_mark mark = {.ok = 1};
	jsl_auto_sheet struct jsl_sheet sheet = {
		.tasks = {{.name = "sum", .marks = &mark, .n_marks = 1}},
		.n_tasks = 1,
	};
	int err = jsl_class_list_parse(&sheet.list, data, opts, &report);

	if (err != 0) {
		MUST(err == -EINVAL && report.line <= data.len + 1);
		check_note(NULL, report.error);
		return;
	}
	MUST(sheet.list.n_people > 0);
	for (size_t i = 0; i < sheet.list.n_people; i++) {
		const struct jsl_person *person = &sheet.list.people[i];

		MUST(jsl_is_key_name(person->key.text));
		MUST(jsl_class_list_find(&sheet.list, person->key.text) == person);
		check_cell(person->name, false);
		check_cell(person->name, true);
	}
	mark.key = key != NULL ? key : sheet.list.people[0].key.text;
	err = jsl_sheet_fill(&sheet, &report);
	MUST((err == 0) == (key == NULL));
	if (err == 0)
		check_export(&sheet);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct jsl_class_list_opts opts = {.prefix = "", .cells_max = SIZE_MAX};

	check_list((struct jsl_bytes){data, size}, &opts, NULL);
	opts.columns = (struct jsl_chosen_columns){2, {"ID", "1"}};
	opts.prefix = "a-prefix-with-thirty-two-letters";
	check_list((struct jsl_bytes){data, size}, &opts, "3b-1001");
	return 0;
}
