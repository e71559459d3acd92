/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_XML_H
#define JSL_CLIENT_INPUT_XML_H

/*
 * Reads XML without its attributes. An element becomes a JSON object that has a list of
 * children for each name. A path such as "build/finalName" follows the first children.
 */

#include <jansson.h>

/** The parent (given) of the root element, or NULL. A message names @file, if any. */
json_t *client_xml_parse(const char *file, const char *text);

/** The list (borrowed) of the elements at @path below @element, or NULL. */
json_t *client_xml_list(const json_t *element, const char *path);

/** The trimmed text (borrowed) of the first of these elements, or @other. */
const char *client_xml_text(const json_t *element, const char *path, const char *other);

#endif
