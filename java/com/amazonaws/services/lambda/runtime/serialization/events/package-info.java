/* SPDX-License-Identifier: BSD-2-Clause */

/** The factory for event serializers in AWS Lambda's API, implemented with jsl.agent.json. */
package com.amazonaws.services.lambda.runtime.serialization.events;
