/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SPEC_SPEC_H
#define JSL_SPEC_SPEC_H

/* The checks of a spec that its encoding and the runner share. */

#include <errno.h>
#include <stdbool.h>

#include <jsl/err.h>
#include <jsl/job.h>

/* The most time that any worker gives a checker. The leader allows for it (Q13). */
#define JSL_SPEC__CHECKER_COMPILE_MS_MAX 60000
#define JSL_SPEC__CHECKER_RUN_MS_MAX	 300000

/* Without sources, support can only be parsed, and a checker only be compiled. */
static inline bool jsl_spec__has_code(const struct jsl_spec *spec)
{
	return spec->n_sources > 0 || spec->archive != NULL ||
	       ((spec->n_support > 0 || spec->n_checker > 0) && spec->compile_only != 0);
}

/* True if the archive is unpacked as it is, and becomes the working directory. */
static inline bool jsl_spec__is_directory(const struct jsl_spec *spec)
{
	return (spec->main_jar != NULL && spec->main_jar[0] != '\0') ||
	       spec->n_class_path > 0;
}

/* True if the spec has a field that the program profile cannot honour. */
static inline bool jsl_spec__needs_application(const struct jsl_spec *spec)
{
	return spec->n_jvm_options > 0 || spec->native != 0 || spec->port != 0 ||
	       jsl_spec__is_directory(spec) || spec->archive_mb != 0 ||
	       spec->extract != 0;
}

static inline bool jsl_spec__has_health_path(const struct jsl_spec *spec)
{
	return spec->health_path != NULL && spec->health_path[0] != '\0';
}

/* The path goes into a request line without any encoding. */
static inline bool jsl_spec__is_health_path(const char *path)
{
	size_t len = 0;

	while (path[len] > ' ' && path[len] <= '~')
		len++;
	return path[0] == '/' && path[len] == '\0' && len <= JSL_SPEC_HEALTH_PATH_MAX;
}

/* Returns 0, JSL_E_LIMIT or -EINVAL, as jsl_spec_encode() describes them. */
static inline int jsl_spec__check(const struct jsl_spec *spec)
{
	if (!jsl_spec__has_code(spec) || spec->n_sources > JSL_SPEC_FILES_MAX ||
	    spec->n_args > JSL_SPEC_ARGS_MAX || spec->n_files > JSL_SPEC_FILES_MAX ||
	    spec->n_jars > JSL_SPEC_FILES_MAX ||
	    spec->n_stored_files > JSL_SPEC_FILES_MAX ||
	    spec->n_env > JSL_SPEC_VARIABLES_MAX ||
	    spec->n_network > JSL_SPEC_DESTINATIONS_MAX ||
	    spec->n_services > JSL_SPEC_SERVICES_MAX ||
	    spec->n_support > JSL_SPEC_FILES_MAX ||
	    spec->n_checker > JSL_SPEC_FILES_MAX ||
	    spec->n_collect > JSL_SPEC_COLLECT_MAX ||
	    spec->n_jvm_options > JSL_SPEC_JVM_OPTIONS_MAX ||
	    spec->n_class_path > JSL_SPEC_CLASS_PATH_MAX)
		return JSL_E_LIMIT;
	for (size_t i = 0; i < spec->n_services; i++)
		if (spec->services[i].ticket.len > JSL_SPEC_TICKET_MAX)
			return JSL_E_LIMIT;
	if ((spec->n_sources + spec->n_support > 0 && spec->archive != NULL) ||
	    (spec->input.len > 0 && spec->input_file != NULL) ||
	    (spec->expected.len > 0 && spec->expected_file != NULL) ||
	    spec->compare > JSL_COMPARE_WORDS || spec->event > JSL_EVENT_HTTP_2_0)
		return -EINVAL;
	if ((jsl_spec__needs_application(spec) && spec->application == 0) ||
	    (jsl_spec__is_directory(spec) && spec->archive == NULL) ||
	    spec->port > UINT16_MAX || spec->shutdown_ms > JSL_SPEC_SHUTDOWN_MS_MAX)
		return -EINVAL;
	if (spec->extract != 0 && (spec->archive == NULL || jsl_spec__is_directory(spec)))
		return -EINVAL;
	if (jsl_spec__has_health_path(spec) &&
	    (spec->server == 0 || !jsl_spec__is_health_path(spec->health_path)))
		return -EINVAL;
	if (spec->health_port > UINT16_MAX ||
	    (spec->health_port != 0 && !jsl_spec__has_health_path(spec)))
		return -EINVAL;
	return 0;
}

#endif
