/* SPDX-License-Identifier: BSD-2-Clause */
/* The fields of a request that name stored files; see references.h. */

#include <stdio.h>

#include "app/store/references.h"

/* A field that may name a file. */
struct place {
	const char *field;
	bool is_set;
	ProtobufCBinaryData sha256;
	bool has_text; /* the field that it replaces is set */
	const char *list;
	size_t index;
};

/* The place of the @member of the message @m, which a client calls @name. */
#define PLACE(name, m, member, text)                 \
	((struct place){.field = (name),             \
			.is_set = (m)->has_##member, \
			.sha256 = (m)->member,       \
			.has_text = (text)})

static size_t count(const Store__Files *files)
{
	return files != NULL ? files->n_of : 0;
}

static struct place within(const char *list, size_t index, struct place p)
{
	p.list = list;
	p.index = index;
	return p;
}

static struct place of_file(const Store__File *f)
{
	return PLACE("file", f, file, f->text.len > 0);
}

static struct place of_case(const Store__Case *c, bool is_input)
{
	if (is_input)
		return PLACE("stdin_file", c, input_file, c->has_input);
	return PLACE("expected_file", c, expected_file, c->has_expected);
}

/* The place with the number @i. After the last one, its field is NULL. */
static struct place place_at(const Store__Request *r, size_t i)
{
	if (i == 0)
		return PLACE("archive", r, archive, r->sources != NULL);
	if (i == 1)
		return PLACE("stdin_file", r, input_file, r->has_input);
	i -= 2;
	if (i < count(r->jars))
		return within("jars", i, of_file(r->jars->of[i]));
	i -= count(r->jars);
	if (i < count(r->files))
		return within("files", i, of_file(r->files->of[i]));
	i -= count(r->files);
	if (r->cases != NULL && i < 2 * r->cases->n_of)
		return within("cases", i / 2, of_case(r->cases->of[i / 2], i % 2 == 0));
	return (struct place){0};
}

bool jsl_reference_next(struct jsl_reference *ref)
{
	struct place p;

	do
		p = place_at(ref->request, ref->next++);
	while (p.field != NULL && !(p.is_set && p.sha256.len == JSL_STORE_HASH_LEN));
	ref->sha256 = p.sha256.data;
	ref->list = p.list;
	ref->index = p.index;
	ref->field = p.field;
	return p.field != NULL;
}

const char *jsl_reference_field(const struct jsl_reference *ref,
				char ret_text[JSL_REFERENCE_FIELD_MAX])
{
	if (ref->list == NULL)
		snprintf(ret_text, JSL_REFERENCE_FIELD_MAX, "%s", ref->field);
	else
		snprintf(ret_text, JSL_REFERENCE_FIELD_MAX, "%s[%zu].%s", ref->list,
			 ref->index, ref->field);
	return ret_text;
}

bool jsl_references_exist(const Store__Request *r)
{
	return jsl_reference_next(&(struct jsl_reference){.request = r});
}

bool jsl_references_are_sound(const Store__Request *r)
{
	struct place p;

	for (size_t i = 0; i < count(r->sources); i++)
		if (r->sources->of[i]->has_file)
			return false;
	for (size_t i = 0; i < count(r->jars); i++)
		if (!r->jars->of[i]->has_file)
			return false;
	for (size_t i = 0; (p = place_at(r, i)).field != NULL; i++)
		if (p.is_set && (p.sha256.len != JSL_STORE_HASH_LEN || p.has_text))
			return false;
	return true;
}
