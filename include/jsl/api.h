/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_API_H
#define JSL_API_H

/**
 * @file
 * The version of the library, and the definitions that all other headers share.
 */

#include <stddef.h>
#include <stdint.h>

/** Marks the functions that libjsl exports. */
#define JSL_API __attribute__((visibility("default")))

#define JSL_VERSION_MAJOR 0 /**< First number of the headers' version. */
#define JSL_VERSION_MINOR 3 /**< Second number of the headers' version. */
#define JSL_VERSION_PATCH 0 /**< Third number of the headers' version. */
/** The headers' version as one number: 2010 is 0.2.10. */
#define JSL_VERSION \
	(JSL_VERSION_MAJOR * 1000000 + JSL_VERSION_MINOR * 1000 + JSL_VERSION_PATCH)

#ifdef __cplusplus
extern "C" {
#endif

/**
 * Returns the version of the library that the program runs with. It may differ from
 * JSL_VERSION, the version of the headers that the program was compiled with. Any thread
 * may call this.
 *
 * @return text like "0.2.0"; borrowed, valid until the program ends
 */
JSL_API const char *jsl_version(void);

#ifdef __cplusplus
}
#endif

#endif
