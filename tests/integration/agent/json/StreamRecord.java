/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime.events;

/** A stand-in for a part of AWS's class. */
public class StreamRecord {
	public java.util.Date approximateCreationDateTime;
	public Long sizeBytes;
}
