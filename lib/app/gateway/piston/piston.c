/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The routes of Piston (github.com/engineer-man/piston), for programs that were written
 * for that service.
 */

#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/cluster/worker_jdks.h"
#include "app/gateway/jobs/request_limits.h"
#include "app/gateway/jobs/run.h"
#include "app/gateway/piston/body.h"
#include "app/gateway/piston/piston.h"
#include "app/gateway/piston/render.h"
#include "app/gateway/piston/semver.h"
#include "app/gateway/render/json.h"

static void refuse(struct jsl_http_req *req, int status, const char *detail)
{
	char body[JSL_HTTP_DETAIL_MAX + 16];

	snprintf(body, sizeof(body), "{\"message\":\"%s\"}\n", detail);
	jsl_http_reply(req, status, JSL_HTTP_JSON, body, strlen(body));
}

static void send_error(struct jsl_exchange *x, int status, const char *code,
		       const char *detail)
{
	(void)code;
	jsl_exchange_respond(x, status,
			     json_pack("{s:o}", "message", jsl_json_text(detail)));
}

const struct jsl_dialect jsl_dialect_piston = {
	.send_error = send_error,
	.refuse = refuse,
	.optional_slash = true,
	.optional_bearer = true,
};

static const struct jsl_run_kind execution = {.name = "piston",
					      .render = jsl_render_piston};

/* The newest JDK in @range, or the number of JDKs. */
static size_t newest_in(const json_t *jdks, const char *range)
{
	size_t best = json_array_size(jdks);
	uint64_t best_rank = 0;

	for (size_t i = 0; i < json_array_size(jdks); i++) {
		const char *version = jsl_worker_jdks_field(jdks, i, "version");

		if (jsl_semver_rank(version) > best_rank &&
		    jsl_semver_satisfies(version, range)) {
			best = i;
			best_rank = jsl_semver_rank(version);
		}
	}
	return best;
}

/*
 * Many clients name the version of Piston's own Java, or any version. They get the
 * default JDK, unless another one has the first number of that version.
 */
static size_t choose_jdk(const json_t *jdks, const char *range)
{
	size_t n = json_array_size(jdks),
	       i = jsl_worker_jdks_find(jdks, "version", range);
	char feature[24];

	if (range[strspn(range, "xX*. ")] == '\0')
		return 0;
	snprintf(feature, sizeof(feature), "%llu", strtoull(range, NULL, 10));
	if (i == n)
		i = newest_in(jdks, range);
	if (i == n)
		i = newest_in(jdks, feature);
	return i < n ? i : 0;
}

void jsl_api_runtimes(struct jsl_exchange *x, struct jsl_reader *r)
{
	json_auto_t *jdks = jsl_worker_jdks_list(&x->gateway->cluster);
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
	jsl_exchange_respond(x, 200, array);
}

void jsl_api_execute(struct jsl_exchange *x, struct jsl_reader *r)
{
	json_auto_t *jdks = jsl_worker_jdks_list(&x->gateway->cluster);
	Store__Request request = STORE__REQUEST__INIT;
	const char *version, *jdk;
	struct jsl_bytes body;

	if (!jsl_exchange_text(x, r, &body) ||
	    !jsl_piston_body_read(r, body, &request, &version) ||
	    !jsl_request_limits_check(x, r, &request))
		return;
	jdk = jsl_worker_jdks_field(jdks, choose_jdk(jdks, version), "name");
	if (jdk[0] != '\0')
		request.jdk = (char *)jdk;
	jsl_run(x, r, &execution, &request, jdk);
}
