/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_OUTPUT_JUNIT_XML_H
#define JSL_CLIENT_OUTPUT_JUNIT_XML_H

/* Writes a job in the format of JUnit's reports, which Jenkins and GitLab read. */

#include <jansson.h>
#include <stdio.h>

/** Write the ended @job to @file. The result is well-formed XML 1.0 for any @job. */
void client_junit_xml(FILE *file, const json_t *job);

#endif
