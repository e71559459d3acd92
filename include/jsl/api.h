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
#define JSL_VERSION_MINOR 6 /**< Second number of the headers' version. */
#define JSL_VERSION_PATCH 0 /**< Third number of the headers' version. */
/** The headers' version as one number: 2010 is 0.2.10. */
#define JSL_VERSION \
	(JSL_VERSION_MAJOR * 1000000 + JSL_VERSION_MINOR * 1000 + JSL_VERSION_PATCH)

/** @cond */
/*
 * The initializer of a struct of options: its size, the fields that JSL_SET() names, and
 * zeros. C++ gets a lambda, because it warns about fields that an initializer omits.
 */
/* clang-format off */
#ifdef __cplusplus
#define JSL_SET(field, value) (void)(jsl_o.field = (value))
#define JSL_OPTS(type, ...) \
	([] { \
		struct type jsl_o = {}; \
		jsl_o.size = sizeof(jsl_o); \
		__VA_ARGS__; \
		return jsl_o; \
	}())
#else
#define JSL_SET(field, value) .field = (value)
#define JSL_OPTS(type, ...) {.size = sizeof(struct type), __VA_ARGS__}
#endif
/* clang-format on */
/** @endcond */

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
