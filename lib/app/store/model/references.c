/* SPDX-License-Identifier: BSD-2-Clause */
/* The fields of a request that name stored files; see references.h. */

#include <stdio.h>

#include "app/store/model/references.h"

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

/* The place with the number @i. After the last one, its field is NULL. */
static struct place in_files(const Store__Files *files, size_t i)
{
	return i < count(files) ? within("files", i, of_file(files->of[i]))
				: (struct place){0};
}

static struct place in_case(const Store__Case *c, size_t i)
{
	if (i == 0)
		return PLACE("stdin_file", c, input_file, c->has_input);
	if (i == 1)
		return PLACE("expected_file", c, expected_file, c->has_expected);
	return in_files(c->files, i - 2);
}

static struct place in_request(const Store__Request *r, size_t i)
{
	if (i == 0)
		return PLACE("archive", r, archive, r->sources != NULL);
	if (i == 1)
		return PLACE("stdin_file", r, input_file, r->has_input);
	i -= 2;
	if (i < count(r->jars))
		return within("jars", i, of_file(r->jars->of[i]));
	return in_files(r->files, i - count(r->jars));
}

static struct place place_at(const struct jsl_reference *ref, size_t i)
{
	return ref->part == 0 ? in_request(ref->request, i)
			      : in_case(ref->request->cases->of[ref->part - 1], i);
}

/* The next place of the whole request. After the last one, its field is NULL. */
static struct place advance(struct jsl_reference *ref)
{
	const Store__Cases *cases = ref->request->cases;
	struct place p = place_at(ref, ref->next++);

	if (p.field != NULL || cases == NULL || ref->part == cases->n_of)
		return p;
	ref->part++;
	ref->next = 1;
	return place_at(ref, 0);
}

bool jsl_reference_next(struct jsl_reference *ref)
{
	struct place p;

	do
		p = advance(ref);
	while (p.field != NULL && !(p.is_set && p.sha256.len == JSL_STORE_HASH_LEN));
	ref->sha256 = p.sha256.data;
	return p.field != NULL;
}

const char *jsl_reference_field(const struct jsl_reference *ref,
				char ret_text[JSL_REFERENCE_FIELD_MAX])
{
	struct place p = place_at(ref, ref->next - 1);
	char of_case[32] = "";

	if (ref->part > 0)
		snprintf(of_case, sizeof(of_case), "cases[%zu].", ref->part - 1);
	if (p.list == NULL)
		snprintf(ret_text, JSL_REFERENCE_FIELD_MAX, "%s%s", of_case, p.field);
	else
		snprintf(ret_text, JSL_REFERENCE_FIELD_MAX, "%s%s[%zu].%s", of_case,
			 p.list, p.index, p.field);
	return ret_text;
}

bool jsl_references_exist(const Store__Request *r)
{
	return jsl_reference_next(&(struct jsl_reference){.request = r});
}

static bool are_texts(const Store__Files *sources)
{
	for (size_t i = 0; i < count(sources); i++)
		if (sources->of[i]->has_file)
			return false;
	return true;
}

bool jsl_references_are_sound(const Store__Request *r)
{
	struct jsl_reference ref = {.request = r};
	struct place p;

	if (!are_texts(r->sources) || !are_texts(r->support) || !are_texts(r->checker))
		return false;
	for (size_t i = 0; i < count(r->jars); i++)
		if (!r->jars->of[i]->has_file)
			return false;
	while ((p = advance(&ref)).field != NULL)
		if (p.is_set && (p.sha256.len != JSL_STORE_HASH_LEN || p.has_text))
			return false;
	return true;
}
