/* SPDX-License-Identifier: BSD-2-Clause */

/** The log levels and log formats of AWS Lambda's API. */
package com.amazonaws.services.lambda.runtime.logging;
