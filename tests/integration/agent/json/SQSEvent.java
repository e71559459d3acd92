/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime.events;

/** A stand-in for a part of AWS's class. */
public class SQSEvent {
	public java.util.List<SQSMessage> records;

	public static class SQSMessage {
		public String body;
		public String eventSourceArn;
	}
}
