/* SPDX-License-Identifier: BSD-2-Clause */

/** The serializer for S3 events in AWS Lambda's API, implemented with jsl.agent.json. */
package com.amazonaws.services.lambda.runtime.serialization.events.serializers;
