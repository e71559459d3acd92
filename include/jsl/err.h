/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_ERR_H
#define JSL_ERR_H

/**
 * @file
 * Error codes and their texts. Functions of this library return 0 for success and a
 * negative number for an error: -errno, or a value of enum jsl_err. A positive number is
 * an outcome that the function documents and that its caller must handle.
 */

#include <jsl/api.h>

#ifdef __cplusplus
extern "C" {
#endif

/** Errors that errno has no value for. jsl_strerror() has a text for each. */
enum jsl_err {
	JSL_E_MALFORMED = -1000, /**< Received bytes cannot be decoded. */
	JSL_E_VERSION = -1001,	 /**< This node does not know the protocol version. */
	JSL_E_CLUSTER = -1002,	 /**< The record or the sender is of another cluster. */
	JSL_E_CONFIG = -1003,	 /**< Voter lists differ, or options contradict. */
	JSL_E_LIMIT = -1004,	 /**< A documented limit would be exceeded. */
	JSL_E_BUSY = -1005,	 /**< Another process runs with this id. */
	JSL_E_SANDBOX = -1006,	 /**< An isolation layer cannot be set up. */
	JSL_E_NO_JDK = -1007,	 /**< There is no usable JDK. */
	JSL_E_CORRUPT = -1008,	 /**< A stored record fails its checksum. */
	JSL_E_CLEAR =
		-1009, /**< The message is not encrypted, but this node has a secret. */
	JSL_E_SEALED =
		-1010, /**< The message is encrypted, but this node has no secret. */
	JSL_E_SECRET = -1011,	/**< The message is encrypted with an unknown secret. */
	JSL_E_FORGED = -1012,	/**< The message fails authentication. */
	JSL_E_REPLAYED = -1013, /**< The message was received before. */
	JSL_E_STALE = -1014, /**< The sender has restarted since it sent the message. */
	/** The message is for another node, or for this node before its restart. */
	JSL_E_UNBOUND = -1015,
	/**
	 * The program sets an option or field that the library does not have, because the
	 * program was compiled with the headers of a newer version.
	 */
	JSL_E_HEADERS = -1016,
	/** The node's files belong to another history than the cluster, or were replaced.
	 */
	JSL_E_HISTORY = -1017,
	/** A write may have been applied, may be applied later, or never. */
	JSL_E_UNKNOWN = -1020,
	JSL_E_TOO_OLD = -1021 /**< A voter runs a version that lacks this function. */
};

/**
 * Returns the text of an error. Any thread may call this.
 *
 * @param err a negative number: a value of enum jsl_err, or -errno
 * @return one line in English without a final dot, "unknown error" for other numbers;
 * borrowed, valid until the program ends
 */
JSL_API const char *jsl_strerror(int err);

#ifdef __cplusplus
}
#endif

#endif
