/* SPDX-License-Identifier: BSD-2-Clause */
/* The settings of a problem package; see package_yaml.h. */

#include "config.h"

#include <regex.h>
#include <yaml.h>

#include "app/client/base/file.h"
#include "app/client/base/print.h"
#include "app/client/input/package_yaml.h"
#include "base/cleanup.h"
#include "fields.gen.h"

#define SHOWN_MAX 200 /* bytes of a setting; this also stops a cycle of aliases */

static void print_node(FILE *out, yaml_document_t *document, int id);

static void print_pair(FILE *out, yaml_document_t *document, const yaml_node_pair_t *pair)
{
	print_node(out, document, pair->key);
	fputs(": ", out);
	print_node(out, document, pair->value);
}

/* Prints in YAML's flow style, on one line. */
static void print_node(FILE *out, yaml_document_t *document, int id)
{
	const yaml_node_t *node = yaml_document_get_node(document, id);

	if (node->type == YAML_SCALAR_NODE) {
		fprintf(out, "%.*s", SHOWN_MAX, (const char *)node->data.scalar.value);
	} else if (node->type == YAML_SEQUENCE_NODE) {
		const yaml_node_item_t *item = node->data.sequence.items.start;

		fputc('[', out);
		while (item < node->data.sequence.items.top && ftell(out) < SHOWN_MAX) {
			print_node(out, document, *item++);
			fputs(item < node->data.sequence.items.top ? ", " : "", out);
		}
		fputc(']', out);
	} else {
		const yaml_node_pair_t *pair = node->data.mapping.pairs.start;

		fputc('{', out);
		while (pair < node->data.mapping.pairs.top && ftell(out) < SHOWN_MAX) {
			print_pair(out, document, pair++);
			fputs(pair < node->data.mapping.pairs.top ? ", " : "", out);
		}
		fputc('}', out);
	}
}

static void check_document(const char *path, yaml_document_t *document)
{
	const yaml_node_t *root = yaml_document_get_root_node(document);
	regex_t harmless;

	if (root == NULL || root->type != YAML_MAPPING_NODE ||
	    regcomp(&harmless, JSL_PACKAGE_HARMLESS, REG_EXTENDED | REG_NOSUB) != 0)
		return;
	for (const yaml_node_pair_t *pair = root->data.mapping.pairs.start;
	     pair < root->data.mapping.pairs.top; pair++) {
		jsl_autofree char *text = NULL;
		size_t len;
		FILE *out = client_memstream(&text, &len);

		print_pair(out, document, pair);
		if (regexec(&harmless, client_memstream_close(out, &text), 0, NULL, 0) !=
		    0)
			client_complain("%s is not read, so this has no effect: %s", path,
					text);
	}
	regfree(&harmless);
}

void client_package_check_yaml(const char *path)
{
	jsl_autofree char *text = NULL;
	yaml_document_t document;
	yaml_parser_t parser;
	size_t len = 0;
	int err = jsl_file_load(path, JSL_PACKAGE_YAML_BYTES, &text, &len);

	if (err != 0)
		client_complain("%s has no effect: %s", path, jsl_strerror(err));
	if (err != 0 || yaml_parser_initialize(&parser) == 0)
		return;
	yaml_parser_set_input_string(&parser, (const unsigned char *)text, len);
	if (yaml_parser_load(&parser, &document) != 0) {
		check_document(path, &document);
		yaml_document_delete(&document);
	} else {
		client_complain("%s is not valid YAML, and its settings have no effect",
				path);
	}
	yaml_parser_delete(&parser);
}
