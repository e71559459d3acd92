/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The routes of Piston (github.com/engineer-man/piston), for programs that were written
 * for that service.
 */

#include "config.h"

#include <stdlib.h>

#include "app/gateway/parse/piston_body.h"
#include "app/gateway/render/json.h"
#include "app/gateway/render/render.h"
#include "app/gateway/run.h"
#include "app/gateway/worker_jdks.h"

static const struct jsl_run_kind execution = {.name = "piston",
					      .render = jsl_render_piston};

/* The JDK with that version, or else with its first number, or else the default. */
static size_t choose_jdk(const json_t *jdks, const char *version)
{
	size_t exact = jsl_worker_jdks_find(jdks, "version", version);
	unsigned long feature = strtoul(version, NULL, 10);

	if (exact < json_array_size(jdks))
		return exact;
	for (size_t i = 0; i < json_array_size(jdks); i++)
		if (strtoul(jsl_worker_jdks_field(jdks, i, "version"), NULL, 10) ==
		    feature)
			return i;
	return 0;
}

void jsl_api_runtimes(struct jsl_exchange *x, struct jsl_reader *r)
{
	json_auto_t *jdks = jsl_gateway__jdks(x->gateway);
	json_t *array;

	if (json_array_size(jdks) == 0) {
		jsl_reader_refuse(r, 503, "there is no worker yet");
		return;
	}
	array = json_array();
	for (size_t i = 0; i < json_array_size(jdks); i++) {
		const char *version = jsl_worker_jdks_field(jdks, i, "version");

		if (jsl_worker_jdks_find(jdks, "version", version) == i)
			jsl_json_append(&array,
					json_pack("{s:s,s:s,s:[]}", "language", "java",
						  "version", version, "aliases"));
	}
	jsl_exchange_answer(x, 200, array);
}

void jsl_api_execute(struct jsl_exchange *x, struct jsl_reader *r)
{
	json_auto_t *jdks = jsl_gateway__jdks(x->gateway);
	Store__Request request = STORE__REQUEST__INIT;
	const char *version, *jdk;
	struct jsl_bytes body;

	if (!jsl_exchange_text(x, r, &body) ||
	    !jsl_piston_body_read(r, body, &request, &version) ||
	    !jsl_exchange_bound_limits(x, r, &request.limits))
		return;
	jdk = jsl_worker_jdks_field(jdks, choose_jdk(jdks, version), "name");
	if (jdk[0] != '\0')
		request.jdk = (char *)jdk;
	jsl_run(x, r, &execution, &request, jdk);
}
