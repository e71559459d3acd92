/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_WEB_CODEMIRROR_H
#define JSL_GATEWAY_WEB_CODEMIRROR_H

/*
 * The editor of the web page: CodeMirror 5 from a directory of the system, as one script
 * and one style sheet. The list of its files is fixed, so no request names a file.
 */

#include <jsl/log.h>

#include "app/gateway/web/asset.h"

#define JSL_CODEMIRROR_FILE_MAX (2u << 20) /* bytes; the largest file has 400 kB */

enum jsl_codemirror_part {
	JSL_CODEMIRROR_SCRIPT,
	JSL_CODEMIRROR_STYLE,
	JSL_CODEMIRROR_PARTS
};

struct jsl_codemirror;

/**
 * Make the editor (given) of @dir (copied; NULL: the default of the build). This reads no
 * file yet. Returns NULL without memory.
 */
struct jsl_codemirror *jsl_codemirror_new(const char *dir, struct jsl_log log);

/** NULL is fine. */
void jsl_codemirror_free(struct jsl_codemirror *c);

/**
 * Get a @part, as the files are now. *@ret_asset is borrowed until the next call.
 *
 * Returns 0; -ENOENT if any file of any part is missing or unusable, which is logged
 * once; -EAGAIN if memory or descriptors are short, or a file has just changed.
 */
int jsl_codemirror_get(struct jsl_codemirror *c, enum jsl_codemirror_part part,
		       const struct jsl_asset **ret_asset);

#endif
