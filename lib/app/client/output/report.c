/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The file of --junit-xml; see report.h. A CI system must never read an earlier report as
 * the present one. So the file reports an error from the start of the command until the
 * job has ended.
 */

#include "config.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/output/junit_xml.h"
#include "app/client/output/report.h"

static bool is_regular(FILE *file)
{
	struct stat st;

	return fstat(fileno(file), &st) == 0 && S_ISREG(st.st_mode);
}

static void write_error(FILE *file, const char *message)
{
	json_auto_t *job = json_pack("{s:s,s:o}", "status", "no_result", "message",
				     json_string_nocheck(message));

	client_junit_xml(file, job);
}

int client_report_open(struct client_report *report, const struct client_line *line)
{
	const char *path = client_string(line->options, "junit-xml", "");

	if (client_command_is(line, "submit") && client_option(line, "follow") == NULL)
		return client_usage("--junit-xml needs the end of the job: add -f");
	/* The option takes the next word, which is a source if its own was forgotten. */
	if (client_has_suffix(path, ".java") || client_has_suffix(path, ".jar") ||
	    client_has_suffix(path, ".zip") || path[0] == '-') {
		client_complain("--junit-xml '%s': name a file for the report, such as "
				"report.xml",
				path);
		return CLIENT_EXIT_USAGE;
	}
	*report = (struct client_report){.path = path,
					 .file = client_file_create(path, "we")};
	if (report->file != NULL && is_regular(report->file))
		write_error(report->file, "jsl-client was stopped before the job ended");
	if (report->file != NULL && fflush(report->file) == 0)
		return 0;
	client_complain("--junit-xml '%s': %s", path, jsl_strerror(-errno));
	if (report->file != NULL)
		(void)fclose(report->file);
	return CLIENT_EXIT_USAGE;
}

void client_report_take(struct client_report *report, const json_t *job)
{
	if (report == NULL)
		return;
	json_decref(report->job);
	report->job = json_deep_copy(job);
}

int client_report_close(struct client_report *report, int code)
{
	FILE *file = report->file;
	int err = 0, closed;

	if (is_regular(file) &&
	    (ftruncate(fileno(file), 0) != 0 || fseek(file, 0, SEEK_SET) != 0))
		err = -errno;
	else if (report->job != NULL)
		client_junit_xml(file, report->job);
	else
		write_error(file, client_last_complaint());
	json_decref(report->job);
	closed = client_file_close(file);
	if (err == 0 && closed == 0)
		return code;
	client_complain("%s: %s", report->path, jsl_strerror(err != 0 ? err : closed));
	return CLIENT_EXIT_CLUSTER;
}
