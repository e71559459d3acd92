/* SPDX-License-Identifier: BSD-2-Clause */

/** The serializer interface of AWS Lambda's API. */
package com.amazonaws.services.lambda.runtime.serialization;
