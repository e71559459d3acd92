/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads the //DEPS lines of the input. No resulting text may have a special meaning in
 * XML, in Maven's interpolation or in a path.
 */

#include "config.h"

#include <string.h>

#include "app/client/base/print.h"
#include "app/client/input/directives.h"
#include "fuzz.h"

static void check_dependency(json_t *dependency)
{
	const char *element;
	json_t *text;

	MUST(json_object_get(dependency, "artifactId") != NULL);
	json_object_foreach(dependency, element, text)
	{
		MUST(strpbrk(json_string_value(text), "<>&$/\\: \r\n") == NULL);
		MUST(strstr(json_string_value(text), "..") == NULL);
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	json_auto_t *dependencies = json_object();
	const char *coordinate;
	json_t *dependency;

	client_mute_complaints(true);
	client_directives_read(dependencies, "A.java", (struct jsl_bytes){data, size});
	json_object_foreach(dependencies, coordinate, dependency)
	{
		check_dependency(dependency);
	}
	return 0;
}
