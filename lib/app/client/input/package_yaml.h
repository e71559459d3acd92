/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INPUT_PACKAGE_YAML_H
#define JSL_CLIENT_INPUT_PACKAGE_YAML_H

/*
 * jsl applies no settings from the YAML files of a problem package. Each setting gets a
 * warning unless it is known to be harmless, which also covers future package formats.
 */

/** Warn about the settings in the file @path. */
void client_package_check_yaml(const char *path);

#endif
