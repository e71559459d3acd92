/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Parses the input as a class list, without and with --column. Each person must get a
 * valid key of their own. A name must survive the way through a cell of CSV.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/grading/class_list.h"
#include "app/client/grading/csv.h"
#include "app/client/grading/key_name.h"
#include "base/cleanup.h"
#include "fuzz.h"

static void check_cell(const char *name)
{
	jsl_autofree char *cell = client_csv_text(name);
	jsl_autofree char *file = client_format("sep=,\nbefore,%s,after\n", cell);
	json_auto_t *rows = json_array();
	const char *charset, *text;
	size_t line;

	MUST(client_csv_parse(rows, (struct jsl_bytes){file, strlen(file)}, &charset,
			      &line) == NULL);
	MUST(json_array_size(rows) == 1 &&
	     client_csv_width(json_array_get(rows, 0)) == 3);
	text = client_csv_cell(json_array_get(rows, 0), 2);
	MUST(strcspn(text, "=+-@") > 0 || *name == '\0');
}

static void check_list(struct jsl_bytes data, const json_t *columns, const char *prefix)
{
	client_autolist struct client_class_list list =
		client_class_list_parse(data, columns, prefix);
	json_auto_t *keys = json_object();

	MUST((list.error == NULL) != (list.summary == NULL) && list.line <= data.len + 1);
	MUST(list.error != NULL || json_array_size(list.people) > 0);
	for (size_t i = 0; i < json_array_size(list.people); i++) {
		const json_t *person = json_array_get(list.people, i);
		const char *key = client_string(person, "key", "");

		MUST(client_is_key_name(key) && json_object_get(keys, key) == NULL);
		json_object_set_new(keys, key, json_true());
		check_cell(client_string(person, "name", ""));
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	json_auto_t *columns = json_pack("[s,s]", "ID", "1");

	check_list((struct jsl_bytes){data, size}, NULL, "");
	check_list((struct jsl_bytes){data, size}, columns,
		   "a-prefix-with-thirty-two-letters");
	return 0;
}
