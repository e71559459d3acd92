/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads and checks the request of a job; see job_request.h. */

#include "config.h"

#include <strings.h>

#include "app/gateway/cluster/worker_jdks.h"
#include "app/gateway/files/attachments.h"
#include "app/gateway/jobs/job_request.h"
#include "app/gateway/jobs/request_limits.h"

static bool check_jdk(struct jsl_exchange *x, struct jsl_reader *r, const char *name)
{
	char text[JSL_WORKER_JDKS_TEXT_MAX];
	int status = name != NULL
			     ? jsl_worker_jdks_check(&x->gateway->cluster, name, text)
			     : 0;

	return status == 0 ||
	       jsl_reader_refuse(r, status, "%s%s", r->lenient ? "" : "jdk: ", text);
}

struct reading {
	struct jsl_reader *reader;
	Store__Request *request;
};

static void read_header(void *arg, const char *name, const char *value)
{
	struct reading *to = arg;

	if (strncasecmp(name, "JSL-", 4) == 0)
		jsl_reader_header(to->reader, jsl_fields_request, &to->request->base,
				  name, value);
}

bool jsl_job_request_read(struct jsl_exchange *x, struct jsl_reader *r,
			  Store__Request *request)
{
	struct reading to = {.reader = r, .request = request};
	struct jsl_bytes body;

	if (jsl_exchange_body(x, r, &body) &&
	    jsl_request_read(r, x->head.type, body, request))
		jsl_http_headers(x->req, read_header, &to);
	return r->status == 0 && jsl_request_limits_check(x, r, request) &&
	       check_jdk(x, r, request->jdk) && jsl_attachments_store(x, r);
}
