/* SPDX-License-Identifier: BSD-2-Clause */
/* The descriptions of replicated disks; see disk.h. */

#include "config.h"

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/output/disk.h"
#include "app/client/output/table.h"

#define GB 1073741824.0

static const struct client_table disk_table = {{
	{"NAME", "name"},
	{"STATE", "state"},
	{"WORKER", "worker"},
	{"STANDBY", "standby"},
	{"SIZE_GB", "size_gb"},
	{"FREE_GB", "free_gb"},
	{"DRIVER", "driver"},
	{"ID", "id"},
	{"VOLUMES", "volumes", CLIENT_CELL_TEXTS},
}};

static const struct client_table disk_lines = {{
	{"name", "name"},
	{"id", "id"},
	{"state", "state"},
	{"worker", "worker"},
	{"standby", "standby"},
	{"epoch", "epoch"},
	{"driver", "driver"},
	{"options", "assignments", CLIENT_CELL_TEXTS},
	{"size_gb", "size_gb"},
	{"target_gb", "target_gb"},
	{"free_gb", "free_gb"},
	{"volumes", "volumes", CLIENT_CELL_TEXTS},
	{"created", "created", CLIENT_CELL_DATE},
}};

static void add_cells(json_t *row)
{
	const json_t *free_bytes = json_object_get(row, "free_bytes");
	json_t *options = json_object_get(row, "options"), *assignments = json_array();

	for (void *it = json_object_iter(options); it != NULL;
	     it = json_object_iter_next(options, it)) {
		const char *name = json_object_iter_key(it);

		json_array_append_new(
			assignments,
			json_sprintf("%s=%s", name, client_string(options, name, "")));
	}
	json_object_set_new(row, "assignments", assignments);
	if (free_bytes != NULL)
		json_object_set_new(
			row, "free_gb",
			json_sprintf("%.1f", json_number_value(free_bytes) / GB));
}

static void print_problems(const json_t *disk)
{
	if (client_string(disk, "problem", NULL) != NULL)
		client_complain("warning: %s", client_string(disk, "problem", ""));
	if (client_string(disk, "warning", NULL) != NULL)
		client_complain("warning: %s", client_string(disk, "warning", ""));
}

int client_disks_print(const struct client *c, const json_t *disks)
{
	json_auto_t *rows = json_deep_copy(disks);
	struct client_table table = disk_table;
	int code;

	for (size_t i = 0; !c->json && i < json_array_size(rows); i++)
		add_cells(json_array_get(rows, i));
	code = client_table_print(c, &table, rows);
	for (size_t i = 0; !c->json && i < json_array_size(rows); i++)
		print_problems(json_array_get(rows, i));
	return code;
}

int client_disk_print(const struct client *c, const json_t *disk)
{
	json_auto_t *row = json_deep_copy(disk);
	int code;

	if (c->json) {
		client_print_json(c, disk);
		return client_flush();
	}
	add_cells(row);
	code = client_row_print(&disk_lines, row);
	print_problems(disk);
	return code;
}
