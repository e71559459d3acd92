/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime.events;

/** A stand-in for a part of AWS's class. */
public class S3EventNotification {
	public static class S3ObjectEntity {
		private final String key;
		private final Long size;
		private final String eTag;

		public S3ObjectEntity(String key, Integer size, String eTag, String version, String order) {
			throw new UnsupportedOperationException();
		}

		public S3ObjectEntity(String key, Long size, String eTag, String version, String order) {
			this.key = key;
			this.size = size;
			this.eTag = eTag;
		}

		public String getKey() { return key; }
		public Integer getSize() { return size.intValue(); }
		public Long getSizeAsLong() { return size; }
		public String geteTag() { return eTag; }
	}
}
