/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PARSE_FORM_H
#define JSL_GATEWAY_PARSE_FORM_H

/*
 * A request as a form, with the parts `source`, `support`, `checker`, `archive`, `jar`,
 * `arg`, `stdin`, `expected` and `sample`. A source that is a jar or zip is the archive.
 * File names may be relative paths, so that files of the same name can come from
 * different folders. A lenient reader needs a source or an archive. It takes one `stdin`,
 * and no `expected`, `sample`, `support` or `checker`.
 */

#include "app/gateway/parse/field_reader.h"

/** Read @body, which has the Content-Type @type, into the empty @request. */
bool jsl_form_read(struct jsl_reader *r, const char *type, struct jsl_bytes body,
		   Store__Request *request);

#endif
