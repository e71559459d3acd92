/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Forms: their parts, and all errors that are refused.
 */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "app/gateway/parse/form.h"
#include "app/gateway/parse/multipart.h"
#include "base/util.h"
#include "../lib/suite.h"

#define TYPE		"multipart/form-data; boundary=B"
#define DISPOSITION	"Content-Disposition: form-data; name="
#define PART(name)	"--B\r\n" DISPOSITION name "\r\n\r\n"
#define FILE_PART(file) PART("source; filename=" file) "x\r\n"
#define EXTENDED(value) PART("source; filename*=" value) "x\r\n"
#define END		"--B--\r\n"

/* Returns the refusal, or NULL. Both it and @form are valid until the next call. */
static const char *read_form(Store__Request *form, const char *type, const char *text,
			     size_t len)
{
	static struct jsl_reader r;

	jsl_reader_deinit(&r);
	r = (struct jsl_reader){.lenient = true};
	store__request__init(form);
	return jsl_form_read(&r, type, (struct jsl_bytes){text, len}, form) ? NULL
									    : r.why;
}

static void expect(ProtobufCBinaryData got, const char *text)
{
	ck_assert_uint_eq(got.len, strlen(text));
	ck_assert_mem_eq(got.data, text, got.len);
}

START_TEST(takes_each_part_as_it_is)
{
	static const char body[] =
		"--B\r\n"
		"content-disposition:form-data;name=source;filename=A.java\r\n"
		"Content-Type: text/plain; charset=utf-8\r\n"
		"\r\n"
		"class A {}\r\n\r\n"
		"\r\n" PART("\"arg\"") "one\r\n" PART(
			"\"stdin\"") "a\0--B"
				     "\r\n" PART("\"arg\"") "\r\n" PART(
					     "\"source\"") "class B {}"
							   "\r\n" END;
	Store__Request form;

	ck_assert_ptr_null(read_form(&form, TYPE, body, sizeof(body) - 1));
	ck_assert_uint_eq(form.sources->n_of, 2);
	ck_assert_str_eq(form.sources->of[0]->name, "A.java");
	expect(form.sources->of[0]->text, "class A {}\r\n\r\n");
	ck_assert_ptr_null(form.sources->of[1]->name);
	expect(form.sources->of[1]->text, "class B {}");
	ck_assert_uint_eq(form.args->n_of, 2);
	expect(form.args->of[0], "one");
	expect(form.args->of[1], "");
	ck_assert_uint_eq(form.input.len, 5);
	ck_assert_mem_eq(form.input.data, "a\0--B", 5);
}
END_TEST

static const struct {
	const char *disposition; /* behind the name of the part */
	const char *name;
} names[] = {
	{"filename=A.java; filename*=utf-8''A.java", "A.java"}, /* as .NET sends it */
	{"filename=\"=?utf-8?B?w4Q=?=\"; filename*=utf-8''%C3%84", "\xc3\x84"},
	{"filename*=UTF-8'de'%c3%a4%20b; filename=\"?\"", "\xc3\xa4 b"},
	{"filename=\"p/q/A.java\"", "p/q/A.java"},
	{"filename*=UTF-8''p%2FA.java", "p/A.java"},
	{"filename=\"p/..A\"", "p/..A"},
};

START_TEST(reads_names_and_paths)
{
	Store__Request form;
	char text[512];

	for (size_t i = 0; i < JSL_COUNT(names); i++) {
		int len =
			snprintf(text, sizeof(text),
				 FILE_PART("\"q/A.java\"") PART("source; %s") "x\r\n" END,
				 names[i].disposition);
		const char *refusal = read_form(&form, TYPE, text, (size_t)len);

		ck_assert_msg(refusal == NULL, "%s: %s", names[i].disposition, refusal);
		ck_assert_str_eq(form.sources->of[0]->name, "q/A.java");
		ck_assert_str_eq(form.sources->of[1]->name, names[i].name);
	}
}
END_TEST

static const struct {
	const char *type;
	const char *refusal; /* NULL: accepted */
} types[] = {
	{"multipart/form-data; boundary=B", NULL},
	{"MULTIPART/Form-Data;BOUNDARY=B", NULL},
	{"multipart/form-data ; charset=utf-8 ; boundary=\"B\"", NULL},
	{"multipart/form-data", "no boundary"},
	{"multipart/form-data;", "malformed"},
	{"multipart/form-data; boundary", "malformed"},
	{"multipart/form-data; boundary=", "malformed"},
	{"multipart/form-data; boundary=\"B", "malformed"},
	{"multipart/form-data; boundary=B c", "malformed"},
	{"multipart/form-data; boundary=\"\"", "1 to 70"},
	{"multipart/form-data; boundary=\"B \"", "1 to 70"},
	{"multipart/form-data; boundary=B!", "1 to 70"},
	{"multipart/form-data; boundary="
	 "01234567890123456789012345678901234567890123456789012345678901234567890",
	 "1 to 70"},
	{"multipart/form-data; boundary=B; boundary=B", "several boundaries"},
	{"multipart/form-datas; boundary=B", "must be multipart/form-data"},
	{"multipart/mixed; boundary=B", "must be multipart/form-data"},
};

START_TEST(has_exactly_one_boundary)
{
	static const char body[] = PART("source") "x\r\n" END;
	Store__Request form;

	for (size_t i = 0; i < JSL_COUNT(types); i++) {
		const char *refusal =
			read_form(&form, types[i].type, body, sizeof(body) - 1);

		if (types[i].refusal == NULL)
			ck_assert_msg(refusal == NULL, "%s: %s", types[i].type, refusal);
		else
			ck_assert_msg(refusal != NULL &&
					      strstr(refusal, types[i].refusal) != NULL,
				      "%s: %s", types[i].type,
				      refusal != NULL ? refusal : "taken");
	}
}
END_TEST

static const struct {
	const char *body;
	const char *refusal;
} bodies[] = {
	{"", "does not begin"},
	{"x", "does not begin"},
	{"\r\n" PART("source") "x\r\n" END, "does not begin"},
	{"--C\r\n", "does not begin"},
	{END, "no part source"},
	{PART("arg") "x\r\n" END, "no part source"},
	{"--B", "ends before"},
	{"--B\r", "ends before"},
	{"--B-", "ends before"},
	{"--B\r\n", "ends before"},
	{"--B\r\n" DISPOSITION "source", "ends before"},
	{PART("source"), "ends before"},
	{PART("source") "x\r\n", "ends before"},
	{PART("source") "x\n--B--\r\n", "ends before"},
	{PART("source") "x\r\n--B", "ends before"},
	{PART("source") "--B--\r\n", "ends before"},
	{PART("source") "x\r\n--B --\r\n", "follows a boundary"},
	{PART("source") "x\r\n--Bx\r\n" END, "follows a boundary"},
	{PART("source") "x\r\n--B\n" END, "follows a boundary"},
	{PART("source") "x\r\n" END "x", "follows the last boundary"},
	{PART("source") "x\r\n--B-- \r\n", "follows the last boundary"},
	{PART("source") "x\r\n--B--\n", "follows the last boundary"},
	{"--B\r\n\r\nx\r\n" END, "no Content-Disposition"},
	{"--B\r\nContent-Type: text/plain\r\n\r\nx\r\n" END, "no Content-Disposition"},
	{PART("source\r\n x=y") "x\r\n" END, "header of a part is malformed"},
	{"--B\r\nfoo\r\n\r\nx\r\n" END, "header of a part is malformed"},
	{"--B\r\nfoo : x\r\n\r\nx\r\n" END, "header of a part is malformed"},
	{"--B\r\nX: a\nb\r\n\r\nx\r\n" END, "header of a part is malformed"},
	{"--B\r\n" DISPOSITION "source\r\n" END, "header of a part is malformed"},
	{PART("source\r\n" DISPOSITION "arg") "x\r\n" END,
	 "several Content-Dispositions"},
	{PART("source\r\nContent-Transfer-Encoding: base64") "x\r\n" END,
	 "Content-Transfer-Encoding"},
	{"--B\r\nContent-Disposition: attachment; name=source\r\n\r\nx\r\n" END,
	 "no form-data"},
	{"--B\r\nContent-Disposition: form-data\r\n\r\nx\r\n" END, "no name"},
	{PART("source; name=arg") "x\r\n" END, "several names"},
	{FILE_PART("A.java; filename=B.java") END, "several names"},
	{FILE_PART("A.java; filename*=UTF-8''B; filename*=UTF-8''B") END,
	 "several names"},
	{EXTENDED("A.java") END, "filename* is no"},
	{EXTENDED("ISO-8859-1''A.java") END, "filename* is no"},
	{EXTENDED("UTF-8'A.java") END, "filename* is no"},
	{EXTENDED("UTF-8''%4") END, "filename* is no"},
	{EXTENDED("UTF-8''%4x") END, "filename* is no"},
	{EXTENDED("UTF-8''%") END, "filename* is no"},
	{EXTENDED("UTF-8''") END, "filename is"},
	{EXTENDED("UTF-8''%FF") END, "filename is"},
	{EXTENDED("UTF-8''A%00") END, "filename is"},
	{EXTENDED("UTF-8''A%0a") END, "filename is"},
	{EXTENDED("UTF-8''..%2fA") END, "filename is"},
	{EXTENDED("UTF-8''%5cA") END, "filename is"},
	{FILE_PART("A.java") EXTENDED("UTF-8''%41.java") END, "same filename"},
	{PART("\"source") "x\r\n" END, "Disposition is malformed"},
	{PART("\"sour\\ce\"") "x\r\n" END, "Disposition is malformed"},
	{PART("source, x") "x\r\n" END, "Disposition is malformed"},
	{PART("file") "x\r\n" END, "source, stdin or arg"},
	{PART("Source") "x\r\n" END, "source, stdin or arg"},
	{PART("\"\"") "x\r\n" END, "source, stdin or arg"},
	{FILE_PART("A") PART("stdin") "x\r\n" PART("stdin") "\r\n" END,
	 "several parts stdin"},
	{FILE_PART("\"\"") END, "filename is"},
	{FILE_PART("\".\"") END, "filename is"},
	{FILE_PART("..") END, "filename is"},
	{FILE_PART("\"../A.java\"") END, "filename is"},
	{FILE_PART("\"p/../A.java\"") END, "filename is"},
	{FILE_PART("\"p/./A.java\"") END, "filename is"},
	{FILE_PART("\"p//A.java\"") END, "filename is"},
	{FILE_PART("\"p/\"") END, "filename is"},
	{FILE_PART("\"p/A.java\"") FILE_PART("\"p/A.java\"") END, "same filename"},
	{FILE_PART("\"/A.java\"") END, "filename is"},
	{FILE_PART("\"A\xff.java\"") END, "filename is"},
	{FILE_PART("\"p\\A.java\"") END, "Disposition is malformed"},
	{FILE_PART("\"A\x7f.java\"") END, "Disposition is malformed"},
	{FILE_PART("A.java") FILE_PART("\"A.java\"") END, "same filename"},
};

START_TEST(refuses_ambiguous_forms)
{
	Store__Request form;

	for (size_t i = 0; i < JSL_COUNT(bodies); i++) {
		const char *refusal =
			read_form(&form, TYPE, bodies[i].body, strlen(bodies[i].body));

		ck_assert_msg(
			refusal != NULL && strstr(refusal, bodies[i].refusal) != NULL,
			"%s\n%s", bodies[i].body, refusal != NULL ? refusal : "taken");
	}
}
END_TEST

/* Only the line end after the last boundary may be missing. */
START_TEST(refuses_a_truncated_form)
{
	static const char body[] =
		FILE_PART("A.java") PART("stdin") "in\r\n" PART("arg") "x\r\n" END;
	Store__Request form;
	size_t len = sizeof(body) - 1;

	ck_assert_ptr_null(read_form(&form, TYPE, body, len));
	ck_assert_ptr_null(read_form(&form, TYPE, body, len - 2));
	for (size_t n = 0; n < len; n++)
		ck_assert_msg(n == len - 2 || read_form(&form, TYPE, body, n) != NULL,
			      "%zu bytes", n);
}
END_TEST

/* Read a form with @n parts called @name. */
static const char *read_many(Store__Request *form, const char *name, unsigned int n)
{
	static char text[1 << 16];
	size_t len = (size_t)snprintf(text, sizeof(text), FILE_PART("First.java"));

	for (unsigned int i = 0; i < n; i++)
		len += (size_t)snprintf(text + len, sizeof(text) - len,
					PART("%s; filename=F%u") "\r\n", name, i);
	len += (size_t)snprintf(text + len, sizeof(text) - len, END);
	ck_assert_uint_lt(len, sizeof(text));
	return read_form(form, TYPE, text, len);
}

START_TEST(parts_are_bounded)
{
	Store__Request form;
	const char *refusal;

	ck_assert_ptr_null(read_many(&form, "source", JSL_SPEC_FILES_MAX - 1));
	ck_assert_uint_eq(form.sources->n_of, JSL_SPEC_FILES_MAX);
	refusal = read_many(&form, "source", JSL_SPEC_FILES_MAX);
	ck_assert_ptr_nonnull(strstr(refusal, "more than 64 parts source"));
	ck_assert_ptr_null(read_many(&form, "arg", JSL_SPEC_ARGS_MAX));
	ck_assert_uint_eq(form.args->n_of, JSL_SPEC_ARGS_MAX);
	refusal = read_many(&form, "arg", JSL_SPEC_ARGS_MAX + 1);
	ck_assert_ptr_nonnull(strstr(refusal, "more than 256 parts arg"));
}
END_TEST

START_TEST(heads_and_names_are_bounded)
{
	static char text[3 * JSL_MULTIPART_HEAD_MAX];
	static const int lengths[] = {JSL_FIELDS_PATH_MAX, JSL_FIELDS_PATH_MAX + 1,
				      JSL_MULTIPART_HEAD_MAX};
	static const char *const refusals[] = {NULL, "filename is", "too long"};
	Store__Request form;

	for (size_t i = 0; i < 3; i++) {
		int len = snprintf(text, sizeof(text),
				   PART("source; filename=%0*d") "x\r\n" END, lengths[i],
				   0);
		const char *refusal = read_form(&form, TYPE, text, (size_t)len);

		if (refusals[i] == NULL)
			ck_assert_msg(refusal == NULL, "%s", refusal);
		else
			ck_assert_msg(refusal != NULL &&
					      strstr(refusal, refusals[i]) != NULL,
				      "%s", refusal != NULL ? refusal : "taken");
	}
}
END_TEST

SUITE_MAIN("form", takes_each_part_as_it_is, reads_names_and_paths,
	   has_exactly_one_boundary, refuses_ambiguous_forms, refuses_a_truncated_form,
	   parts_are_bounded, heads_and_names_are_bounded)
