/* SPDX-License-Identifier: BSD-2-Clause */
/* What Maven and Gradle builds have in common; see build.h. */

#include "config.h"

#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <zip.h>

#include "app/client/init/build.h"
#include "app/client/init/source.h"

struct client_build client_build_init(void)
{
	return (struct client_build){.uses = json_object(), .properties = json_object()};
}

void client_build_deinit(struct client_build *b)
{
	free(b->command);
	free(b->name);
	free(b->archive);
	free(b->bundle);
	json_decref(b->uses);
	json_decref(b->properties);
}

bool client_build_uses(const struct client_build *b, const char *patterns)
{
	return client_has_matching_key(b->uses, patterns);
}

static void add_libraries(struct client_build *b, const char *archive)
{
	zip_t *zip = zip_open(archive, ZIP_RDONLY, NULL);

	if (zip == NULL)
		return;
	for (zip_int64_t i = 0; i < zip_get_num_entries(zip, 0); i++) {
		const char *entry = zip_get_name(zip, (zip_uint64_t)i, 0);

		if (entry != NULL && client_matches(entry, "*-INF/lib*/*.jar"))
			json_object_set_new(b->uses, basename(entry), json_true());
	}
	zip_discard(zip);
}

void client_build_add_packaged(struct client_build *b)
{
	glob_t found = {0};

	if (glob(b->archive, 0, NULL, &found) == 0)
		for (size_t i = 0; i < found.gl_pathc; i++)
			add_libraries(b, found.gl_pathv[i]);
	globfree(&found);
}
