/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * The API that AWS Lambda provides to handlers. This package and its subpackages are part of the
 * agent's jar, so their names and signatures must match those of AWS's libraries. A type is visible
 * to users' sources only if jsl.agent.compiler.LambdaType lists it.
 */
package com.amazonaws.services.lambda.runtime;
