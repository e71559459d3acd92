/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Writes the output and the events of instances to the log of their function. The output
 * of a function never reaches the log of the peer.
 */

#include <stdio.h>
#include <string.h>

#include "app/peer/host/host_int.h"
#include "base/clock.h"

static void log_line(const struct host_instance *i, Functions__Stream stream,
		     const char *request_id, struct jsl_bytes text)
{
	struct jsl_record_line line = {.time_us = jsl_wall_us(),
				       .version = i->version->settings.version,
				       .instance = i->id,
				       .stream = stream,
				       .request_id = request_id,
				       .text = text};

	jsl_record_log(i->host->records, i->version->record, &line);
}

void host__log_event(const struct host_instance *i, Functions__Stream stream,
		     const char *request_id, const char *prefix, const char *message,
		     const char *detail)
{
	char text[JSL_RECORDS_TEXT_MAX];
	size_t len;

	snprintf(text, sizeof(text), "%s%s\n%s", prefix, message != NULL ? message : "",
		 detail != NULL ? detail : "");
	for (len = strlen(text); len > 0 && text[len - 1] == '\n';)
		len--;
	log_line(i, stream, request_id, (struct jsl_bytes){text, len});
}

void host__log_failure(const struct host_instance *i, const char *request_id,
		       const struct jsl_call_result *result)
{
	host__log_event(i, FUNCTIONS__STREAM__FAILED, request_id, "", result->message,
			result->detail);
}

void host__log_output(void *instance, enum jsl_instance_stream stream,
		      const char *request_id, struct jsl_bytes line)
{
	log_line(instance,
		 stream == JSL_INSTANCE_STDOUT ? FUNCTIONS__STREAM__STDOUT
					       : FUNCTIONS__STREAM__STDERR,
		 request_id, line);
}
