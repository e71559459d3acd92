/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the class list of a command; see class_options.h. */

#include "config.h"

#include <errno.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/grading/class_options.h"
#include "base/cleanup.h"

#define LIST_BYTES_MAX (4u << 20)

/* @file is the name of the file that @text is about, or NULL. */
static void print_note(void *file, const char *text)
{
	if (file != NULL)
		client_complain("%s: %s", (const char *)file, text);
	else
		client_complain("%s", text);
}

struct jsl_sheet_report client_sheet_report(void)
{
	return (struct jsl_sheet_report){
		.column_setting = "--column",
		.prefix_setting = "--prefix",
		.on_note = print_note,
	};
}

int client_sheet_outcome(const struct jsl_sheet_report *report, int err)
{
	if (err == 0)
		return 0;
	if (err != -EINVAL) {
		print_note(report->arg, jsl_strerror(err));
		return CLIENT_EXIT_CLUSTER;
	}
	if (report->line > 0)
		client_complain("%s:%zu: %s", (const char *)report->arg, report->line,
				report->error);
	else
		print_note(report->arg, report->error);
	return CLIENT_EXIT_USAGE;
}

int client_class_list_read(const struct client_line *line, struct jsl_class_list *list)
{
	const char *path = client_string(line->options, "from", "");
	const json_t *columns = client_option(line, "column");
	struct jsl_sheet_report report = client_sheet_report();
	struct jsl_class_list_opts opts = {
		.columns.n = json_array_size(columns),
		.prefix = client_string(line->options, "prefix", ""),
		.cells_max = SIZE_MAX,
	};
	jsl_autofree char *data = NULL;
	size_t len;
	int err;

	if (opts.columns.n > JSL_LAYOUT_COLUMNS_MAX) {
		client_complain("--column may be given at most %d times",
				JSL_LAYOUT_COLUMNS_MAX);
		return CLIENT_EXIT_USAGE;
	}
	for (size_t i = 0; i < opts.columns.n; i++)
		opts.columns.words[i] = json_string_value(json_array_get(columns, i));
	if (client_input_read(path, "a class list", LIST_BYTES_MAX, &data, &len) != 0)
		return CLIENT_EXIT_USAGE;
	report.arg = (void *)client_input_name(path);
	err = jsl_class_list_parse(list, (struct jsl_bytes){data, len}, &opts, &report);
	return client_sheet_outcome(&report, err);
}
