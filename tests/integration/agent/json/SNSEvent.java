/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime.events;

/** A stand-in for a part of AWS's class. */
public class SNSEvent {
	public java.util.List<SNSRecord> records;

	public static class SNSRecord {
		public SNS sns;
	}

	public static class SNS {
		public String message;
	}
}
