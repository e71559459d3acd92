/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime.events;

/** A stand-in for a part of AWS's class. */
public class ScheduledEvent {
	public String detailType;
	public org.joda.time.DateTime time;
}
