/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Preload this library to run the rbd-fuse of Debian 13. That program has string
 * constants as the defaults of its options, and crashes when libfuse 3 frees them.
 */

#include <dlfcn.h>
#include <string.h>

struct fuse_opt {
	const char *pattern;
	unsigned long offset;
	int value;
};

typedef int parse_fn(void *args, void *data, const struct fuse_opt *opts, void *callback);

parse_fn fuse_opt_parse;

int fuse_opt_parse(void *args, void *data, const struct fuse_opt *opts, void *callback)
{
	parse_fn *parse = (parse_fn *)dlsym(RTLD_NEXT, "fuse_opt_parse");

	for (const struct fuse_opt *o = opts; o != NULL && o->pattern != NULL; o++) {
		char **text;

		if (strcmp(o->pattern, "-p %s") != 0 && strcmp(o->pattern, "-r %s") != 0)
			continue;
		text = (char **)((char *)data + o->offset);
		if (*text != NULL)
			*text = strdup(*text);
	}
	return parse(args, data, opts, callback);
}
