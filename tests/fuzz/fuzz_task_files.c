/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads the input as a zip of sources, as a source in Windows-1252, and as a YAML file of
 * a problem package. Each source must get the name of a Java file.
 */

#include "config.h"

#include <sys/mman.h>
#include <unistd.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/input/package_yaml.h"
#include "app/client/input/text.h"
#include "app/client/input/zip_sources.h"
#include "base/cleanup.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	jsl_autoclose int fd = memfd_create("input", MFD_CLOEXEC);
	jsl_autofree char *path = client_format("/proc/self/fd/%d", fd);
	json_auto_t *sources = json_array();

	MUST(write(fd, data, size) == (ssize_t)size);
	client_mute_complaints(true);
	json_decref(client_decode_legacy((struct jsl_bytes){data, size}, path));
	client_package_check_yaml(path);
	(void)client_zip_needs_compiling(path);
	(void)client_zip_read_sources(sources, path);
	for (size_t i = 0; i < json_array_size(sources); i++)
		MUST(client_ends_with(
			client_string(json_array_get(sources, i), "name", ""), ".java"));
	return 0;
}
