/* SPDX-License-Identifier: BSD-2-Clause */
/* Specs and results as payloads. */

#include <errno.h>
#include <string.h>

#include <jsl/err.h>
#include <jsl/job.h>

#include "spec/run_numbers.h"
#include "job.pb-c.h"
#include "wire/wire_int.h"
#include "../lib/suite.h"
#include "wire_same.h"
#include "wire_samples.h"

static void same_bytes(struct jsl_bytes a, struct jsl_bytes b)
{
	ck_assert_uint_eq(a.len, b.len);
	if (a.len > 0)
		ck_assert_mem_eq(a.data, b.data, a.len);
}

static const char text[] = "public class A { /* \0 and \xff */ }";

/* A random part of the text, possibly empty. */
static struct jsl_bytes any_part(struct jsl_rng *rng)
{
	size_t at = jsl_rng_below(rng, sizeof(text));

	return (struct jsl_bytes){text + at, jsl_rng_below(rng, sizeof(text) - at)};
}

static void same_limits(const struct jsl_limits *a, const struct jsl_limits *b)
{
	SAME(a, b, compile_wall_ms);
	SAME(a, b, compile_memory_mb);
	SAME(a, b, wall_ms);
	SAME(a, b, cpu_ms);
	SAME(a, b, memory_mb);
	SAME(a, b, output_kb);
	SAME(a, b, processes);
	SAME(a, b, disk_mb);
	SAME(a, b, inodes);
}

static void spec_round_trip(uint64_t seed)
{
	struct jsl_bytes sources[JSL_SPEC_FILES_MAX], args[JSL_SPEC_ARGS_MAX];
	struct jsl_spec in = {.sources = sources, .args = args}, *out;
	struct jsl_blob *payload;
	struct jsl_rng rng;

	jsl_rng_init(&rng, seed);
	in.n_sources = 1 + jsl_rng_below(&rng, JSL_SPEC_FILES_MAX);
	in.n_args = jsl_rng_below(&rng, JSL_SPEC_ARGS_MAX + 1);
	for (size_t i = 0; i < in.n_sources; i++)
		sources[i] = any_part(&rng);
	for (size_t i = 0; i < in.n_args; i++)
		args[i] = any_part(&rng);
	in.input = any_part(&rng);
	in.jdk = any_bool(&rng) ? "21" : NULL;
	in.stack_mb = any_bool(&rng) ? 64 : 0;
	in.cut_error_output = any_bool(&rng);
	for (size_t i = 0; i < sizeof(in.limits) / sizeof(uint32_t); i++)
		((uint32_t *)&in.limits)[i] = (uint32_t)any_u64(&rng);
	ck_assert_int_eq(jsl_spec_encode(&payload, &in), 0);
	ck_assert_int_eq(
		jsl_spec_decode(&out, jsl_blob_data(payload), jsl_blob_len(payload)), 0);
	jsl_blob_unref(payload); /* the decoded spec has its own copy */
	ck_assert_uint_eq(out->n_sources, in.n_sources);
	ck_assert_uint_eq(out->n_args, in.n_args);
	for (size_t i = 0; i < in.n_sources; i++)
		same_bytes(in.sources[i], out->sources[i]);
	for (size_t i = 0; i < in.n_args; i++)
		same_bytes(in.args[i], out->args[i]);
	same_bytes(in.input, out->input);
	same_limits(&in.limits, &out->limits);
	ck_assert_str_eq(out->jdk, in.jdk != NULL ? in.jdk : "");
	ck_assert_uint_eq(out->stack_mb, in.stack_mb);
	SAME(out, &in, cut_error_output);
	jsl_spec_free(out);
}

START_TEST(spec_comes_out_as_it_went_in)
{
	for (uint64_t seed = 0; seed < 300; seed++)
		spec_round_trip(seed);
	jsl_spec_free(NULL);
}
END_TEST

START_TEST(spec_of_megabytes_comes_out_as_it_went_in)
{
	struct jsl_blob *big = jsl_blob_new(NULL, 8 << 20), *payload;
	struct jsl_bytes source = {jsl_blob_data(big), jsl_blob_len(big)};
	struct jsl_spec in = {.sources = &source, .n_sources = 1}, *out;

	memset(jsl_blob_fill(big), 'x', source.len);
	ck_assert_int_eq(jsl_spec_encode(&payload, &in), 0);
	ck_assert_int_eq(
		jsl_spec_decode(&out, jsl_blob_data(payload), jsl_blob_len(payload)), 0);
	same_bytes(out->sources[0], source);
	jsl_spec_free(out);
	jsl_blob_unref(payload);
	jsl_blob_unref(big);
}
END_TEST

static const struct jsl_bytes letter = {"S", 1};
static const struct jsl_file files[JSL_SPEC_FILES_MAX + 1] = {{"f", {"\0", 1}}};

static void expect_bytes(struct jsl_spec spec, const char *bytes, size_t len)
{
	struct jsl_blob *payload;
	struct jsl_spec *out;

	spec.sources = &letter;
	spec.n_sources = 1;
	ck_assert_int_eq(jsl_spec_encode(&payload, &spec), 0);
	same_bytes((struct jsl_bytes){jsl_blob_data(payload), jsl_blob_len(payload)},
		   (struct jsl_bytes){bytes, len});
	jsl_blob_unref(payload);
	ck_assert_int_eq(jsl_spec_decode(&out, bytes, len), 0);
	same_bytes(out->sources[0], letter);
	ck_assert_str_eq(out->main, spec.main != NULL ? spec.main : "");
	SAME(out, &spec, compile_only);
	SAME(out, &spec, assertions);
	ck_assert_str_eq(out->handler, spec.handler != NULL ? spec.handler : "");
	SAME(out, &spec, find_handler);
	SAME(out, &spec, try_start);
	SAME(out, &spec, n_files);
	for (size_t i = 0; i < spec.n_files; i++) {
		ck_assert_str_eq(out->files[i].name, spec.files[i].name);
		same_bytes(out->files[i].data, spec.files[i].data);
	}
	jsl_spec_free(out);
}

/* Older workers refuse a spec without field 1, which begins with 0x0a. */
START_TEST(older_workers_cannot_ignore_main_files_or_compile_only)
{
	struct jsl_spec *out;

	expect_bytes((struct jsl_spec){.main = ""}, "\x0a\1S\x22\0", 5);
	expect_bytes((struct jsl_spec){.main = "M"}, "\x22\0\x3a\1S\x42\1M", 8);
	expect_bytes((struct jsl_spec){.compile_only = 1}, "\x22\0\x3a\1S\x50\1", 7);
	expect_bytes((struct jsl_spec){.files = files, .n_files = 1},
		     "\x22\0\x3a\1S\x4a\6\x0a\1f\x12\1\0", 13);
	ck_assert_int_eq(jsl_spec_decode(&out, "\x0a\1S\x3a\1S", 6), JSL_E_MALFORMED);
}
END_TEST

/* A worker of 0.2 knows sources only in the fields 1 and 7. */
START_TEST(older_workers_cannot_ignore_assertions)
{
	struct jsl_spec *out;

	expect_bytes((struct jsl_spec){.assertions = 1}, "\x22\0\x5a\1S\x60\1", 7);
	expect_bytes((struct jsl_spec){.main = "M", .assertions = 1},
		     "\x22\0\x42\1M\x5a\1S\x60\1", 10);
	ck_assert_int_eq(jsl_spec_decode(&out, "\x3a\1S\x5a\1S", 6), JSL_E_MALFORMED);
}
END_TEST

START_TEST(w10_older_workers_cannot_ignore_handlers)
{
	expect_bytes((struct jsl_spec){.handler = "H"}, "\x22\0\x5a\1S\x72\1H", 8);
	expect_bytes((struct jsl_spec){.find_handler = 1}, "\x22\0\x5a\1S\x78\1", 7);
	expect_bytes((struct jsl_spec){.try_start = 1}, "\x22\0\x5a\1S\x80\1\1", 8);
}
END_TEST

static void same_stored(const struct jsl_stored_file *a, const struct jsl_stored_file *b)
{
	ck_assert_str_eq(a->name, b->name != NULL ? b->name : "");
	ck_assert_mem_eq(a->sha256, b->sha256, sizeof(a->sha256));
	SAME(a, b, size);
}

static struct jsl_spec *through_the_wire(const struct jsl_spec *in, uint8_t *ret_first)
{
	struct jsl_blob *payload;
	struct jsl_spec *out;

	ck_assert_int_eq(jsl_spec_encode(&payload, in), 0);
	ck_assert_int_eq(
		jsl_spec_decode(&out, jsl_blob_data(payload), jsl_blob_len(payload)), 0);
	*ret_first = *(const uint8_t *)jsl_blob_data(payload);
	jsl_blob_unref(payload);
	return out;
}

static const struct jsl_stored_file stored[JSL_SPEC_FILES_MAX + 1] = {
	{"a", {1}, 1}, {NULL, {[31] = 2}, UINT64_MAX}, {"c/d", {3}, 0}};

START_TEST(stored_files_come_out_as_they_went_in)
{
	const struct jsl_spec in = {.archive = &stored[1],
				    .jars = stored,
				    .n_jars = JSL_SPEC_FILES_MAX,
				    .stored_files = stored + 1,
				    .n_stored_files = JSL_SPEC_FILES_MAX,
				    .input_file = &stored[0],
				    .expected_file = &stored[2],
				    .compare = JSL_COMPARE_WORDS,
				    .tolerance = 0.5,
				    .event = JSL_EVENT_HTTP_2_0,
				    .function_name = "f",
				    .function_version = 7};
	uint8_t first;
	struct jsl_spec *out = through_the_wire(&in, &first);

	same_stored(out->archive, in.archive);
	SAME(out, &in, n_jars);
	SAME(out, &in, n_stored_files);
	for (size_t i = 0; i < JSL_SPEC_FILES_MAX; i++) {
		same_stored(&out->jars[i], &in.jars[i]);
		same_stored(&out->stored_files[i], &in.stored_files[i]);
	}
	same_stored(out->input_file, in.input_file);
	same_stored(out->expected_file, in.expected_file);
	SAME(out, &in, compare);
	ck_assert(out->tolerance == in.tolerance);
	SAME(out, &in, event);
	ck_assert_str_eq(out->function_name, "f");
	SAME(out, &in, function_version);
	jsl_spec_free(out);
}
END_TEST

/* Adds the lists of applications. A class path needs an archive instead of sources. */
static void check_full_spec(struct jsl_spec in)
{
	struct jsl_spec_service services[JSL_SPEC_SERVICES_MAX];
	const char *texts[JSL_SPEC_CLASS_PATH_MAX];
	uint8_t first;

	for (size_t i = 0; i < JSL_SPEC_CLASS_PATH_MAX; i++)
		texts[i] = "a";
	jsl_spec_free(through_the_wire(&in, &first));
	for (size_t i = 0; i < JSL_SPEC_SERVICES_MAX; i++)
		services[i] = (struct jsl_spec_service){"a:1", letter};
	in.services = services;
	in.n_services = JSL_SPEC_SERVICES_MAX;
	jsl_spec_free(through_the_wire(&in, &first));
	in.application = 1;
	in.jvm_options = texts;
	in.n_jvm_options = JSL_SPEC_JVM_OPTIONS_MAX;
	jsl_spec_free(through_the_wire(&in, &first));
	in.n_sources = in.n_support = 0;
	in.archive = stored;
	in.class_path = texts;
	in.n_class_path = JSL_SPEC_CLASS_PATH_MAX;
	jsl_spec_free(through_the_wire(&in, &first));
}

/* Short items need the most memory for their bytes. */
START_TEST(spec_with_all_lists_full_is_decoded)
{
	struct jsl_stored_file named[JSL_SPEC_FILES_MAX];
	struct jsl_bytes letters[JSL_SPEC_ARGS_MAX];
	struct jsl_file texts[JSL_SPEC_FILES_MAX];
	struct jsl_variable env[JSL_SPEC_VARIABLES_MAX];
	const char *network[JSL_SPEC_DESTINATIONS_MAX];
	const struct jsl_spec in = {.sources = letters,
				    .n_sources = JSL_SPEC_FILES_MAX,
				    .args = letters,
				    .n_args = JSL_SPEC_ARGS_MAX,
				    .files = texts,
				    .n_files = JSL_SPEC_FILES_MAX,
				    .jars = named,
				    .n_jars = JSL_SPEC_FILES_MAX,
				    .stored_files = named,
				    .n_stored_files = JSL_SPEC_FILES_MAX,
				    .input_file = named,
				    .expected_file = named,
				    .env = env,
				    .n_env = JSL_SPEC_VARIABLES_MAX,
				    .network = network,
				    .n_network = JSL_SPEC_DESTINATIONS_MAX,
				    .support = letters,
				    .n_support = JSL_SPEC_FILES_MAX,
				    .checker = letters,
				    .n_checker = JSL_SPEC_FILES_MAX,
				    .collect = network,
				    .n_collect = JSL_SPEC_COLLECT_MAX};

	for (size_t i = 0; i < JSL_SPEC_ARGS_MAX; i++) {
		letters[i] = letter;
		named[i % JSL_SPEC_FILES_MAX] = stored[0];
		texts[i % JSL_SPEC_FILES_MAX] = (struct jsl_file){"a", letter};
		env[i % JSL_SPEC_VARIABLES_MAX] = (struct jsl_variable){"A", "b"};
		network[i % JSL_SPEC_DESTINATIONS_MAX] = "a:1";
	}
	check_full_spec(in);
}
END_TEST

static const struct jsl_variable variables[JSL_SPEC_VARIABLES_MAX + 1] = {{"A", "b"},
									  {"C", NULL}};
static const char *const destinations[JSL_SPEC_DESTINATIONS_MAX + 1] = {"a:1", "b:2"};

START_TEST(variables_and_sockets_come_out_as_they_went_in)
{
	struct jsl_spec in = {.archive = stored,
			      .env = variables,
			      .n_env = 2,
			      .network = destinations,
			      .n_network = 2,
			      .loopback = 1,
			      .server = 1};
	uint8_t first;
	struct jsl_spec *out = through_the_wire(&in, &first);
	struct jsl_blob *payload;

	ck_assert(out->n_env == 2 && out->n_network == 2 && out->loopback && out->server);
	ck_assert_str_eq(out->env[0].name, "A");
	ck_assert_str_eq(out->env[0].value, "b");
	ck_assert_str_eq(out->env[1].value, "");
	ck_assert_str_eq(out->network[1], "b:2");
	jsl_spec_free(out);
	in.n_env = JSL_SPEC_VARIABLES_MAX + 1;
	ck_assert_int_eq(jsl_spec_encode(&payload, &in), JSL_E_LIMIT);
	in.n_env = 0;
	in.n_network = JSL_SPEC_DESTINATIONS_MAX + 1;
	ck_assert_int_eq(jsl_spec_encode(&payload, &in), JSL_E_LIMIT);
}
END_TEST

START_TEST(services_come_out_as_they_went_in)
{
	struct jsl_spec_service service = {"stock.test:80", {"a\0b", 3}};
	const struct jsl_spec in = {
		.archive = stored, .services = &service, .n_services = 1};
	uint8_t first;
	struct jsl_spec *out = through_the_wire(&in, &first);
	struct jsl_blob *payload;

	ck_assert(out->n_services == 1 && out->services[0].ticket.len == 3);
	ck_assert_str_eq(out->services[0].destination, service.destination);
	ck_assert_mem_eq(out->services[0].ticket.data, service.ticket.data, 3);
	jsl_spec_free(out);
	service.ticket.len = JSL_SPEC_TICKET_MAX + 1;
	ck_assert_int_eq(jsl_spec_encode(&payload, &in), JSL_E_LIMIT);
}
END_TEST

START_TEST(fields_for_grading_come_out_as_they_went_in)
{
	const struct jsl_bytes texts[] = {{"driver", 6}, {"tests", 5}, {"checker", 7}};
	struct jsl_spec in = {.sources = &letter,
			      .n_sources = 1,
			      .ignore_case = 1,
			      .support = texts,
			      .n_support = 2,
			      .junit = 1,
			      .checker = texts + 2,
			      .n_checker = 1,
			      .expected = {"42", 2},
			      .collect = destinations,
			      .n_collect = 2,
			      .collect_owner = 9,
			      .owner = 7,
			      .share = 3};
	uint8_t first;
	struct jsl_spec *out = through_the_wire(&in, &first);
	struct jsl_blob *payload;

	ck_assert(out->ignore_case && out->junit);
	ck_assert(out->n_support == 2 && out->n_checker == 1 && out->n_collect == 2);
	ck_assert(out->support[1].len == 5 && out->checker[0].len == 7 &&
		  out->expected.len == 2);
	ck_assert_mem_eq(out->support[1].data, "tests", 5);
	ck_assert_mem_eq(out->checker[0].data, "checker", 7);
	ck_assert_mem_eq(out->expected.data, "42", 2);
	ck_assert_str_eq(out->collect[1], "b:2");
	ck_assert_uint_eq(out->collect_owner, 9);
	ck_assert(out->owner == 7 && out->share == 3);
	jsl_spec_free(out);
	in.expected_file = stored;
	ck_assert_int_eq(jsl_spec_encode(&payload, &in), -EINVAL);
	in.n_collect = JSL_SPEC_COLLECT_MAX + 1;
	ck_assert_int_eq(jsl_spec_encode(&payload, &in), JSL_E_LIMIT);
}
END_TEST

START_TEST(fields_of_applications_come_out_as_they_went_in)
{
	struct jsl_spec in = {.archive = stored,
			      .application = 1,
			      .jvm_options = destinations,
			      .n_jvm_options = 2,
			      .native = 1,
			      .port = 9000,
			      .main_jar = "run.jar",
			      .class_path = destinations,
			      .n_class_path = 1,
			      .archive_mb = 500,
			      .concurrency = 7,
			      .scheduled_ms = 60000};
	uint8_t first;
	struct jsl_spec *out = through_the_wire(&in, &first);
	struct jsl_blob *payload;

	ck_assert(out->archive != NULL && out->application && out->native);
	ck_assert(out->n_jvm_options == 2 && out->n_class_path == 1);
	ck_assert_str_eq(out->jvm_options[1], "b:2");
	ck_assert_str_eq(out->class_path[0], "a:1");
	ck_assert_str_eq(out->main_jar, "run.jar");
	ck_assert(out->port == 9000 && out->archive_mb == 500);
	ck_assert(out->concurrency == 7 && out->scheduled_ms == 60000);
	jsl_spec_free(out);
	in.application = 0;
	ck_assert_int_eq(jsl_spec_encode(&payload, &in), -EINVAL);
	in.n_jvm_options = JSL_SPEC_JVM_OPTIONS_MAX + 1;
	ck_assert_int_eq(jsl_spec_encode(&payload, &in), JSL_E_LIMIT);
}
END_TEST

static bool shows_code_to_0_3(struct jsl_spec spec)
{
	struct jsl_blob *payload;
	Jsl__Pb__Spec *pb;
	bool shows;

	spec.application = 1;
	ck_assert_int_eq(jsl_spec_encode(&payload, &spec), 0);
	pb = jsl__pb__spec__unpack(NULL, jsl_blob_len(payload), jsl_blob_data(payload));
	shows = pb->archive != NULL ||
		pb->n_sources + pb->n_guarded_sources + pb->n_guarded_sources_0_3 > 0;
	jsl__pb__spec__free_unpacked(pb, NULL);
	jsl_blob_unref(payload);
	return shows;
}

START_TEST(older_workers_cannot_ignore_the_settings_of_applications)
{
	const struct jsl_spec specs[] = {
		{.sources = &letter, .n_sources = 1, .native = 1},
		{.archive = stored, .jvm_options = destinations, .n_jvm_options = 1},
		{.archive = stored, .port = 1},
		{.archive = stored, .main_jar = "run.jar"},
		{.archive = stored, .class_path = destinations, .n_class_path = 1},
		{.archive = stored, .archive_mb = 1},
	};

	for (size_t i = 0; i < sizeof(specs) / sizeof(specs[0]); i++)
		ck_assert(!shows_code_to_0_3(specs[i]));
	ck_assert(shows_code_to_0_3((struct jsl_spec){.archive = stored}));
}
END_TEST

START_TEST(older_workers_cannot_run_the_hidden_tests_of_a_try)
{
	struct jsl_spec in = {.sources = &letter, .n_sources = 1, .junit = 1};

	ck_assert(shows_code_to_0_3(in));
	in.only_samples = 1;
	ck_assert(!shows_code_to_0_3(in));
}
END_TEST

START_TEST(older_workers_may_ignore_only_the_default_probe)
{
	struct jsl_spec in = {.archive = stored, .server = 1, .http_probe = 1};
	struct jsl_spec *out;
	uint8_t first;

	ck_assert(shows_code_to_0_3(in));
	ck_assert(!shows_code_to_0_3(
		(struct jsl_spec){.archive = stored, .shutdown_ms = 1}));
	in.health_path = "/health?deep";
	ck_assert(!shows_code_to_0_3(in));
	in.shutdown_ms = JSL_SPEC_SHUTDOWN_MS_MAX;
	out = through_the_wire(&in, &first);
	ck_assert(out->http_probe && out->shutdown_ms == in.shutdown_ms);
	ck_assert_str_eq(out->health_path, in.health_path);
	jsl_spec_free(out);
}
END_TEST

START_TEST(workers_of_0_4_cannot_ignore_the_health_port)
{
	enum { ARCHIVE_0_4 = 50 }; /* of Spec */
	struct jsl_spec in = {.archive = stored, .server = 1, .health_port = 9000}, *out;
	struct jsl_blob *payload;
	uint8_t first;

	ck_assert_int_eq(jsl_spec_encode(&payload, &in), -EINVAL);
	in.health_path = "/health";
	ck_assert(!shows_code_to_0_3(in));
	ck_assert_int_eq(jsl_spec_encode(&payload, &in), 0);
	ck_assert_uint_eq(jsl_wire__count(jsl_blob_data(payload), jsl_blob_len(payload),
					  ARCHIVE_0_4),
			  0);
	jsl_blob_unref(payload);
	out = through_the_wire(&in, &first);
	ck_assert(out->health_port == in.health_port && out->archive != NULL);
	jsl_spec_free(out);
}
END_TEST

START_TEST(workers_of_0_5_may_ignore_only_no_class_archive)
{
	enum { ARCHIVE_0_6 = 72 }; /* of Spec */
	struct jsl_spec in = {.archive = stored, .application = 1, .no_class_archive = 1};
	struct jsl_spec *out;
	struct jsl_blob *payload;
	uint8_t first;

	ck_assert(shows_code_to_0_3(in));
	in.extract = 1;
	ck_assert(!shows_code_to_0_3(in));
	ck_assert_int_eq(jsl_spec_encode(&payload, &in), 0);
	ck_assert_uint_eq(jsl_wire__count(jsl_blob_data(payload), jsl_blob_len(payload),
					  ARCHIVE_0_6),
			  1);
	jsl_blob_unref(payload);
	out = through_the_wire(&in, &first);
	ck_assert(out->extract && out->no_class_archive && out->archive != NULL);
	jsl_spec_free(out);
}
END_TEST

START_TEST(extract_excludes_the_directory_layout)
{
	struct jsl_spec in = {.archive = stored, .application = 1, .extract = 1};
	struct jsl_blob *payload;

	in.main_jar = "run.jar";
	ck_assert_int_eq(jsl_spec_encode(&payload, &in), -EINVAL);
}
END_TEST

START_TEST(a_health_path_must_fit_into_a_request_line)
{
	char too_long[JSL_SPEC_HEALTH_PATH_MAX + 2] = "";
	const char *const paths[] = {"health", "/a b", "/a\r\nB:c", "/\xc3\xa4",
				     too_long};
	struct jsl_spec in = {.archive = stored, .health_path = "/"};
	struct jsl_blob *payload;

	ck_assert_int_eq(jsl_spec_encode(&payload, &in), -EINVAL);
	in.server = 1;
	memset(too_long, '/', sizeof(too_long) - 1);
	for (size_t i = 0; i < JSL_COUNT(paths); i++) {
		in.health_path = paths[i];
		ck_assert_int_eq(jsl_spec_encode(&payload, &in), -EINVAL);
	}
}
END_TEST

START_TEST(older_workers_cannot_ignore_newer_fields)
{
	struct jsl_spec specs[] = {{.jars = stored, .n_jars = 1},
				   {.stored_files = stored, .n_stored_files = 1},
				   {.input_file = stored},
				   {.expected_file = stored},
				   {.env = variables, .n_env = 1},
				   {.network = destinations, .n_network = 1},
				   {.loopback = 1},
				   {.server = 1},
				   {.support = &letter, .n_support = 1},
				   {.junit = 1},
				   {.checker = &letter, .n_checker = 1},
				   {.collect = destinations, .n_collect = 1}};

	for (size_t i = 0; i < sizeof(specs) / sizeof(specs[0]); i++) {
		uint8_t first;

		specs[i].sources = &letter;
		specs[i].n_sources = 1;
		jsl_spec_free(through_the_wire(&specs[i], &first));
		ck_assert_uint_ne(first, 0x0a);
	}
}
END_TEST

START_TEST(refuses_wrong_stored_files)
{
	struct jsl_spec spec = {.archive = stored, .sources = &letter, .n_sources = 1},
			*out;
	struct jsl_blob *payload;

	ck_assert_int_eq(jsl_spec_encode(&payload, &spec), -EINVAL);
	spec = (struct jsl_spec){.archive = stored, .event = JSL_EVENT_HTTP_2_0 + 1};
	ck_assert_int_eq(jsl_spec_encode(&payload, &spec), -EINVAL);
	spec = (struct jsl_spec){
		.archive = stored, .jars = stored, .n_jars = JSL_SPEC_FILES_MAX + 1};
	ck_assert_int_eq(jsl_spec_encode(&payload, &spec), JSL_E_LIMIT);
	/* an archive whose hash has one byte */
	ck_assert_int_eq(jsl_spec_decode(&out, "\x8a\1\3\x12\1x", 6), JSL_E_MALFORMED);
}
END_TEST

START_TEST(files_of_a_spec_are_limited)
{
	struct jsl_spec spec = {.sources = &letter, .n_sources = 1, .files = files}, *out;
	char bytes[3 + 2 * (JSL_SPEC_FILES_MAX + 1)] = "\x3a\1S";
	struct jsl_blob *payload;

	spec.n_files = JSL_SPEC_FILES_MAX + 1;
	ck_assert_int_eq(jsl_spec_encode(&payload, &spec), JSL_E_LIMIT);
	for (size_t i = 3; i < sizeof(bytes); i += 2)
		bytes[i] = 0x4a;
	ck_assert_int_eq(jsl_spec_decode(&out, bytes, sizeof(bytes)), JSL_E_LIMIT);
	ck_assert_int_eq(jsl_spec_decode(&out, bytes, sizeof(bytes) - 2), 0);
	jsl_spec_free(out);
}
END_TEST

START_TEST(spec_limits_hold_when_encoding)
{
	static struct jsl_bytes many[JSL_SPEC_ARGS_MAX + 1];
	struct jsl_blob *big = jsl_blob_new(NULL, JSL_SPEC_BYTES_MAX), *payload = NULL;
	struct jsl_spec spec = {.sources = many};

	ck_assert_int_eq(jsl_spec_encode(&payload, &spec), JSL_E_LIMIT);
	spec.n_sources = JSL_SPEC_FILES_MAX + 1;
	ck_assert_int_eq(jsl_spec_encode(&payload, &spec), JSL_E_LIMIT);
	spec.n_sources = 1;
	spec.args = many;
	spec.n_args = JSL_SPEC_ARGS_MAX + 1;
	ck_assert_int_eq(jsl_spec_encode(&payload, &spec), JSL_E_LIMIT);
	spec.n_args = 0;
	spec.input = (struct jsl_bytes){jsl_blob_data(big), jsl_blob_len(big)};
	ck_assert_int_eq(jsl_spec_encode(&payload, &spec), JSL_E_LIMIT);
	ck_assert_ptr_null(payload);
	jsl_blob_unref(big);
}
END_TEST

START_TEST(spec_limits_hold_when_decoding)
{
	enum { SWARM = 1 << 20 };
	static uint8_t data[SWARM]; /* 0x0a 0x00: an empty source in two bytes */
	struct jsl_spec *out = NULL;

	for (size_t i = 0; i < sizeof(data); i += 2)
		data[i] = 0x0a;
	ck_assert_int_eq(jsl_spec_decode(&out, data, 0), JSL_E_MALFORMED);
	ck_assert_int_eq(jsl_spec_decode(&out, data, 2 * JSL_SPEC_FILES_MAX + 2),
			 JSL_E_LIMIT);
	ck_assert_int_eq(jsl_spec_decode(&out, data, SWARM), JSL_E_LIMIT);
	ck_assert_int_eq(jsl_spec_decode(&out, data, JSL_SPEC_BYTES_MAX + 1),
			 JSL_E_LIMIT);
	ck_assert_int_eq(jsl_spec_decode(&out, data, 3), JSL_E_MALFORMED);
	ck_assert_ptr_null(out);
	ck_assert_int_eq(jsl_spec_decode(&out, data, 2 * JSL_SPEC_FILES_MAX), 0);
	ck_assert_uint_eq(out->n_sources, JSL_SPEC_FILES_MAX);
	jsl_spec_free(out);
}
END_TEST

static const struct jsl_diagnostic diags[] = {
	{.line = 3,
	 .column = 7,
	 .warning = true,
	 .file = "string:///A.java",
	 .message = "unchecked"},
	{.file = "string:///pkg/B.java", .message = "expected ';'\n  int x\n       ^"},
};
static const char *const layers[] = {"bwrap", "seccomp", "cgroup"};
static const char *const calls[] = {"socket"};
static const uint32_t turns[JSL_RESULT_TURNS_MAX + 1] = {0, 7, UINT32_MAX};
static const struct jsl_difference difference = {
	.actual = {.line = 3, .column = 1, .ended = true},
	.expected = {.line = 2, .column = UINT64_MAX, .text = {"a\0b", 3}},
};
static const struct jsl_test suite_tests[] = {
	{"A.adds", "a.A", "expected: <1>", 12345, JSL_TEST_FAILED, true},
	{"", "", "", 0, JSL_TEST_NOT_RUN, false},
};

static void any_grade(struct jsl_rng *rng, struct jsl_result *r)
{
	r->verdict = jsl_rng_below(rng, JSL_VERDICT_REJECTED + 1);
	r->compared = any_bool(rng);
	r->wrong_line = any_u64(rng);
	r->difference = any_bool(rng) ? &difference : NULL;
	r->tests = suite_tests;
	r->n_tests = jsl_rng_below(rng, 3);
	r->tests_found = any_u64(rng);
	r->tests_passed = any_u64(rng);
	r->assertion_failed = any_bool(rng);
}

static struct jsl_result any_result(struct jsl_rng *rng)
{
	struct jsl_result r = {
		.status = 1 + jsl_rng_below(rng, JSL_STATUS_CHECKER_ERROR),
		.entry = jsl_rng_below(rng, JSL_ENTRY_RUN_VOID + 1),
		.message = any_bool(rng) ? "Uncaught exception" : "",
		.detail = any_bool(rng) ? "java.lang.Error\n\tat A.main" : NULL,
		.has_returned = any_bool(rng),
		.returned = any_part(rng),
		.output = any_part(rng),
		.error_output = any_part(rng),
		.truncated = any_bool(rng),
		.exit_code = (int32_t)jsl_rng_below(rng, 300) - 1,
		.signal = (int32_t)jsl_rng_below(rng, 64),
		.compile_us = any_u64(rng),
		.diagnostics = diags,
		.n_diagnostics = jsl_rng_below(rng, 3),
		.isolation = layers,
		.n_isolation = jsl_rng_below(rng, 4),
		.denied = calls,
		.n_denied = jsl_rng_below(rng, 2),
		.turns = turns,
		.n_turns = jsl_rng_below(rng, 4),
		.run_threw = any_bool(rng),
		.thread_exception = any_bool(rng) ? "Exception in thread" : NULL,
		.handler = any_bool(rng) ? "a.Hello" : "",
		.http_status = jsl_rng_below(rng, 600),
	};

#define SET(member, ...) r.member = any_u64(rng);
	JSL_RUN_NUMBERS(SET)
#undef SET
	any_grade(rng, &r);
	return r;
}

static void same_diagnostic(const struct jsl_diagnostic *a,
			    const struct jsl_diagnostic *b)
{
	SAME(a, b, line);
	SAME(a, b, column);
	SAME(a, b, warning);
	ck_assert_str_eq(a->file, b->file);
	ck_assert_str_eq(a->message, b->message);
}

static void same_difference(const struct jsl_difference *a,
			    const struct jsl_difference *b)
{
	ck_assert((a == NULL) == (b == NULL));
	for (int i = 0; a != NULL && i < 2; i++) {
		const struct jsl_excerpt *x = i == 0 ? &a->actual : &a->expected;
		const struct jsl_excerpt *y = i == 0 ? &b->actual : &b->expected;

		SAME(x, y, line);
		SAME(x, y, column);
		SAME(x, y, ended);
		same_bytes(x->text, y->text);
	}
}

static void same_tests(const struct jsl_result *a, const struct jsl_result *b)
{
	SAME(a, b, tests_found);
	SAME(a, b, tests_passed);
	SAME(a, b, assertion_failed);
	SAME(a, b, n_tests);
	for (size_t i = 0; i < a->n_tests; i++) {
		ck_assert_str_eq(a->tests[i].name, b->tests[i].name);
		ck_assert_str_eq(a->tests[i].class_name, b->tests[i].class_name);
		ck_assert_str_eq(a->tests[i].message, b->tests[i].message);
		SAME(a, b, tests[i].run_us);
		SAME(a, b, tests[i].outcome);
		SAME(a, b, tests[i].sample);
	}
}

static void same_result(const struct jsl_result *a, const struct jsl_result *b)
{
	SAME(a, b, status);
	SAME(a, b, entry);
	ck_assert_str_eq(a->message, b->message);
	ck_assert_str_eq(a->detail != NULL ? a->detail : "", b->detail);
	SAME(a, b, has_returned);
	same_bytes(a->returned, b->returned);
	same_bytes(a->output, b->output);
	same_bytes(a->error_output, b->error_output);
	SAME(a, b, truncated);
	ck_assert_int_eq(a->exit_code, b->exit_code);
	ck_assert_int_eq(a->signal, b->signal);
	SAME(a, b, compile_us);
#define COMPARE(member, ...) SAME(a, b, member);
	JSL_RUN_NUMBERS(COMPARE)
#undef COMPARE
	SAME(a, b, n_diagnostics);
	for (size_t i = 0; i < a->n_diagnostics; i++)
		same_diagnostic(&a->diagnostics[i], &b->diagnostics[i]);
	SAME(a, b, n_isolation);
	for (size_t i = 0; i < a->n_isolation; i++)
		ck_assert_str_eq(a->isolation[i], b->isolation[i]);
	SAME(a, b, n_denied);
	for (size_t i = 0; i < a->n_denied; i++)
		ck_assert_str_eq(a->denied[i], b->denied[i]);
	same_bytes((struct jsl_bytes){a->turns, a->n_turns * sizeof(*a->turns)},
		   (struct jsl_bytes){b->turns, b->n_turns * sizeof(*b->turns)});
	SAME(a, b, run_threw);
	ck_assert_str_eq(a->thread_exception != NULL ? a->thread_exception : "",
			 b->thread_exception);
	ck_assert_str_eq(a->handler != NULL ? a->handler : "", b->handler);
	SAME(a, b, http_status);
	SAME(a, b, verdict);
	SAME(a, b, compared);
	SAME(a, b, wrong_line);
	same_tests(a, b);
}

START_TEST(result_comes_out_as_it_went_in)
{
	struct jsl_blob *payload;
	struct jsl_result *out;
	struct jsl_rng rng;

	jsl_rng_init(&rng, 1);
	for (int i = 0; i < 1000; i++) {
		struct jsl_result in = any_result(&rng);

		ck_assert_int_eq(jsl_result_encode(&payload, &in), 0);
		ck_assert_int_eq(jsl_result_decode(&out, jsl_blob_data(payload),
						   jsl_blob_len(payload)),
				 0);
		jsl_blob_unref(payload);
		same_result(&in, out);
		same_difference(in.difference, out->difference);
		jsl_result_free(out);
	}
	jsl_result_free(NULL);
}
END_TEST

START_TEST(largest_result_within_its_limits_is_decoded)
{
	static struct jsl_diagnostic many[JSL_RESULT_DIAGS_MAX];
	const char *names[JSL_RESULT_NAMES_MAX];
	struct jsl_result in = {
		.status = JSL_STATUS_OK, .message = "", .diagnostics = many};
	struct jsl_result *out;
	struct jsl_blob *payload;

	for (size_t i = 0; i < JSL_RESULT_DIAGS_MAX; i++)
		many[i] = (struct jsl_diagnostic){9, 9, true, "f", "m"};
	for (size_t i = 0; i < JSL_RESULT_NAMES_MAX; i++)
		names[i] = "n";
	in.n_diagnostics = JSL_RESULT_DIAGS_MAX;
	in.isolation = in.denied = names;
	in.n_isolation = in.n_denied = JSL_RESULT_NAMES_MAX;
	in.turns = turns;
	in.n_turns = JSL_RESULT_TURNS_MAX;
	ck_assert_int_eq(jsl_result_encode(&payload, &in), 0);
	ck_assert_int_eq(
		jsl_result_decode(&out, jsl_blob_data(payload), jsl_blob_len(payload)),
		0);
	same_result(&in, out);
	jsl_result_free(out);
	jsl_blob_unref(payload);
	in.n_denied++;
	ck_assert_int_eq(jsl_result_encode(&payload, &in), JSL_E_LIMIT);
	in.n_denied--;
	in.n_turns++;
	ck_assert_int_eq(jsl_result_encode(&payload, &in), JSL_E_LIMIT);
	in.n_turns--;
	in.n_diagnostics++;
	ck_assert_int_eq(jsl_result_encode(&payload, &in), JSL_E_LIMIT);
}
END_TEST

START_TEST(result_with_the_most_tests_is_decoded)
{
	static struct jsl_test many[JSL_RESULT_TESTS_MAX + 1];
	struct jsl_result in = {.status = JSL_STATUS_OK, .message = "", .tests = many};
	struct jsl_result *out;
	struct jsl_blob *payload;

	for (; in.n_tests < JSL_RESULT_TESTS_MAX; in.n_tests++)
		many[in.n_tests] =
			(struct jsl_test){"n", "c", "m", 1, JSL_TEST_THREW, true};
	ck_assert_int_eq(jsl_result_encode(&payload, &in), 0);
	ck_assert_int_eq(
		jsl_result_decode(&out, jsl_blob_data(payload), jsl_blob_len(payload)),
		0);
	same_result(&in, out);
	jsl_result_free(out);
	jsl_blob_unref(payload);
	in.n_tests++;
	ck_assert_int_eq(jsl_result_encode(&payload, &in), JSL_E_LIMIT);
}
END_TEST

START_TEST(result_that_is_none_is_refused)
{
	static const uint8_t status[] = {0x08, 99};
	static const uint8_t entry[] = {0x08, 1, 0x10, 9};
	static const uint8_t torn[] = {0x08, 1, 0x1a, 5, 'a'};
	uint8_t names[2 + 3 * (JSL_RESULT_NAMES_MAX + 1)] = {0x08, 1};
	struct jsl_result *out = NULL;

	for (size_t i = 2; i < sizeof(names); i += 3)
		memcpy(names + i, "\x92\x01\x00", 3);
	ck_assert_int_eq(jsl_result_decode(&out, status, sizeof(status)),
			 JSL_E_MALFORMED);
	ck_assert_int_eq(jsl_result_decode(&out, entry, sizeof(entry)), JSL_E_MALFORMED);
	ck_assert_int_eq(jsl_result_decode(&out, torn, sizeof(torn)), JSL_E_MALFORMED);
	ck_assert_int_eq(jsl_result_decode(&out, NULL, 0), JSL_E_MALFORMED);
	ck_assert_int_eq(jsl_result_decode(&out, names, sizeof(names)), JSL_E_LIMIT);
	ck_assert_int_eq(jsl_result_decode(&out, names, JSL_RESULT_BYTES_MAX + 1),
			 JSL_E_LIMIT);
	ck_assert_ptr_null(out);
}
END_TEST

START_TEST(truncated_anywhere_does_no_harm)
{
	struct jsl_blob *payload;
	struct jsl_result in, *out;
	struct jsl_rng rng;

	jsl_rng_init(&rng, 3);
	in = any_result(&rng);
	in.n_diagnostics = 2;
	ck_assert_int_eq(jsl_result_encode(&payload, &in), 0);
	for (size_t n = 0; n < jsl_blob_len(payload); n++)
		if (jsl_result_decode(&out, jsl_blob_data(payload), n) == 0)
			jsl_result_free(out);
	jsl_blob_unref(payload);
}
END_TEST

START_TEST(outputs_come_out_as_they_went_in)
{
	const struct jsl_output_file written[JSL_SPEC_COLLECT_MAX + 1] = {
		{"kept", {1, [31] = 2}, 5, NULL},
		{"empty", {0}, 0, ""},
		{"lost", {3}, 6, "why"}};
	struct jsl_result in = {.status = JSL_STATUS_OK,
				.outputs = written,
				.n_outputs = 3},
			  *out;
	struct jsl_blob *payload;

	ck_assert_int_eq(jsl_result_encode(&payload, &in), 0);
	ck_assert_int_eq(
		jsl_result_decode(&out, jsl_blob_data(payload), jsl_blob_len(payload)),
		0);
	ck_assert(out->n_outputs == 3 && out->outputs[0].size == 5 &&
		  out->outputs[2].size == 6);
	ck_assert_mem_eq(out->outputs[0].sha256, written[0].sha256, JSL_SHA256_LEN);
	ck_assert_str_eq(out->outputs[1].name, "empty");
	ck_assert_str_eq(out->outputs[2].error, "why");
	ck_assert_uint_eq(out->outputs[2].sha256[0], 0);
	jsl_result_free(out);
	jsl_blob_unref(payload);
	in.n_outputs = JSL_SPEC_COLLECT_MAX + 1;
	ck_assert_int_eq(jsl_result_encode(&payload, &in), JSL_E_LIMIT);
}
END_TEST

START_TEST(every_status_has_its_name)
{
	ck_assert_str_eq(jsl_status_str(JSL_STATUS_OK), "ok");
	ck_assert_str_eq(jsl_status_str(JSL_STATUS_COMPILE_ERROR), "compile_error");
	ck_assert_str_eq(jsl_status_str(JSL_STATUS_QUARANTINED), "quarantined");
	for (enum jsl_status s = JSL_STATUS_OK; s < JSL_STATUS_INTERNAL; s++)
		ck_assert_str_ne(jsl_status_str(s), "internal");
	ck_assert_str_eq(jsl_status_str(JSL_STATUS_NO_SANDBOX), "internal");
	ck_assert_str_eq(jsl_status_str(0), "internal");
	ck_assert_str_eq(jsl_status_str(1000), "internal");
}
END_TEST

START_TEST(limits_are_found_by_name)
{
	struct jsl_limits l;

	ck_assert_ptr_eq(jsl_limits_field(&l, "compile_wall_ms"), &l.compile_wall_ms);
	ck_assert_ptr_eq(jsl_limits_field(&l, "wall_ms"), &l.wall_ms);
	ck_assert_ptr_eq(jsl_limits_field(&l, "inodes"), &l.inodes);
	ck_assert_ptr_null(jsl_limits_field(&l, "wall"));
	ck_assert_ptr_null(jsl_limits_field(&l, ""));
}
END_TEST

SUITE_MAIN("wire job", spec_comes_out_as_it_went_in,
	   spec_of_megabytes_comes_out_as_it_went_in, spec_limits_hold_when_encoding,
	   older_workers_cannot_ignore_main_files_or_compile_only,
	   older_workers_cannot_ignore_assertions,
	   w10_older_workers_cannot_ignore_handlers,
	   stored_files_come_out_as_they_went_in, spec_with_all_lists_full_is_decoded,
	   variables_and_sockets_come_out_as_they_went_in,
	   services_come_out_as_they_went_in, fields_for_grading_come_out_as_they_went_in,
	   fields_of_applications_come_out_as_they_went_in,
	   older_workers_cannot_ignore_the_settings_of_applications,
	   older_workers_cannot_run_the_hidden_tests_of_a_try,
	   older_workers_may_ignore_only_the_default_probe,
	   workers_of_0_4_cannot_ignore_the_health_port,
	   workers_of_0_5_may_ignore_only_no_class_archive,
	   extract_excludes_the_directory_layout,
	   a_health_path_must_fit_into_a_request_line,
	   older_workers_cannot_ignore_newer_fields, refuses_wrong_stored_files,
	   files_of_a_spec_are_limited, spec_limits_hold_when_decoding,
	   result_comes_out_as_it_went_in, largest_result_within_its_limits_is_decoded,
	   result_with_the_most_tests_is_decoded, result_that_is_none_is_refused,
	   truncated_anywhere_does_no_harm, every_status_has_its_name,
	   outputs_come_out_as_they_went_in, limits_are_found_by_name)
