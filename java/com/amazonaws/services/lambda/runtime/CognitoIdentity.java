/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime;

/** A caller that Amazon Cognito knows. jsl has no such callers. */
public interface CognitoIdentity {
	String getIdentityId();

	String getIdentityPoolId();
}
