/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * XML as a tree; see xml.h. Expat loads no external entities, and limits the expansion of
 * internal entities.
 */

#include "config.h"

#include <ctype.h>
#include <expat.h>
#include <string.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/input/xml.h"
#include "base/cleanup.h"

#if XML_MAJOR_VERSION == 2 && XML_MINOR_VERSION < 9
#define XML_GetCurrentLineNumber64 XML_GetCurrentLineNumber
#endif

#define DEPTH_MAX 32   /* deeper elements are ignored */
#define TEXT_MAX  1024 /* bytes that are kept of an element's text */
#define TEXT_KEY  "#text"

struct reader {
	json_t *open[DEPTH_MAX];
	size_t depth;
	char text[TEXT_MAX];
	size_t len;
};

static void on_start(void *arg, const char *name, const char **attributes)
{
	struct reader *r = arg;
	json_t *parent;

	(void)attributes;
	r->len = 0;
	if (++r->depth >= DEPTH_MAX)
		return;
	parent = r->open[r->depth - 1];
	if (json_object_get(parent, name) == NULL)
		json_object_set_new(parent, name, json_array());
	r->open[r->depth] = json_object();
	json_array_append_new(json_object_get(parent, name), r->open[r->depth]);
}

static void on_text(void *arg, const char *text, int len)
{
	struct reader *r = arg;

	for (int i = 0; i < len && r->len < TEXT_MAX; i++)
		if (r->len > 0 || !isspace((unsigned char)text[i]))
			r->text[r->len++] = text[i];
}

static void on_end(void *arg, const char *name)
{
	struct reader *r = arg;

	(void)name;
	while (r->len > 0 && isspace((unsigned char)r->text[r->len - 1]))
		r->len--;
	if (r->depth < DEPTH_MAX)
		json_object_set_new(r->open[r->depth], TEXT_KEY,
				    json_stringn(r->text, r->len));
	r->depth--;
	r->len = 0;
}

json_t *client_xml_parse(const char *file, const char *text)
{
	const XML_Memory_Handling_Suite memory = {client_alloc, client_realloc, free};
	XML_Parser parser = XML_ParserCreate_MM("UTF-8", &memory, NULL);
	json_auto_t *document = json_object();
	struct reader r = {.open = {document}};
	bool is_valid;

	/* Maven accepts undeclared entities such as &nbsp;. */
	XML_UseForeignDTD(parser, XML_TRUE);
	XML_SetUserData(parser, &r);
	XML_SetElementHandler(parser, on_start, on_end);
	XML_SetCharacterDataHandler(parser, on_text);
	is_valid = XML_Parse(parser, text, (int)strlen(text), XML_TRUE) == XML_STATUS_OK;
	if (!is_valid && file != NULL)
		client_complain("%s:%lu: invalid XML: %s", file,
				(unsigned long)XML_GetCurrentLineNumber64(parser),
				XML_ErrorString(XML_GetErrorCode(parser)));
	XML_ParserFree(parser);
	return is_valid ? json_incref(document) : NULL;
}

json_t *client_xml_list(const json_t *element, const char *path)
{
	jsl_autofree char *copy = client_format("%s", path);
	json_t *list = NULL;

	for (char *rest = copy; rest != NULL; element = json_array_get(list, 0))
		list = json_object_get(element, strsep(&rest, "/"));
	return list;
}

const char *client_xml_text(const json_t *element, const char *path, const char *other)
{
	return client_string(json_array_get(client_xml_list(element, path), 0), TEXT_KEY,
			     other);
}
