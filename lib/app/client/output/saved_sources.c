/* SPDX-License-Identifier: BSD-2-Clause */
/* Sources as local files; see saved_sources.h. */

#include "config.h"

#include <errno.h>
#include <limits.h>
#include <string.h>

#include <jsl/err.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/output/saved_sources.h"
#include "base/cleanup.h"

bool client_is_safe_source_name(const char *name)
{
	size_t len = 0; /* of the current part */

	for (const unsigned char *at = (const unsigned char *)name; *at != '\0'; at++) {
		if ((len == 0 && strchr("./-", *at) != NULL) || *at <= ' ' ||
		    strchr("\"&'()*:;<>?@[\\]`{|}\x7f", *at) != NULL)
			return false;
		len = *at == '/' ? 0 : len + 1;
	}
	return client_ends_with(name, ".java") && strlen(name) <= NAME_MAX;
}

int client_write_source(const char *path, const json_t *source)
{
	jsl_autofree char *memory = NULL;
	struct jsl_bytes text = client_get_bytes(source, "text", "text_base64", &memory);
	FILE *file = client_file_create(path, "wxe");

	if (file == NULL)
		return -errno;
	if (text.len > 0)
		fwrite(text.data, 1, text.len, file);
	return client_file_close(file);
}

/* The compiler needs no file names, so a number replaces an unsafe name. */
static int save_starter_file(const char *dir, const json_t *source, size_t number)
{
	const char *name = client_string(source, "name", "");
	jsl_autofree char *path =
		client_is_safe_source_name(name)
			? client_format("%s/%s", dir, name)
			: client_format("%s/source@%zu.java", dir, number);
	int err = client_write_source(path, source);

	if (err == 0)
		client_print_inline(path, "\n");
	else if (err == -EEXIST)
		client_complain("%s already exists, and was not changed", path);
	else
		client_complain("%s: %s", path, jsl_strerror(err));
	return err == -EEXIST ? 0 : err;
}

int client_save_starter(const char *dir, const json_t *task)
{
	const json_t *files = json_object_get(task, "starter");

	if (json_array_size(files) == 0) {
		client_complain("%s has no starter files that you can read",
				client_string(task, "name", ""));
		return EXIT_FAILURE;
	}
	for (size_t i = 0; i < json_array_size(files); i++)
		if (save_starter_file(dir, json_array_get(files, i), i + 1) != 0)
			return CLIENT_EXIT_CLUSTER;
	return client_flush();
}
