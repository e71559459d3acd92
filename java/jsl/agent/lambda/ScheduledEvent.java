/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import jsl.agent.json.Buffer;
import jsl.agent.json.JsonWriter;
import jsl.agent.protocol.Deployment;

/**
 * The event that a schedule rule of EventBridge sends. It depends only on the function's name and
 * the scheduled time, so every attempt of a job gets the same event.
 */
final class ScheduledEvent {
	private ScheduledEvent() {
	}

	static byte[] toJson(Deployment deployment) {
		String rule = "arn:aws:events:" + Deployment.REGION + ":" + Deployment.ACCOUNT + ":rule/" +
			deployment.name;
		String time = Instant.ofEpochMilli(deployment.scheduledMs).toString();
		UUID id = UUID.nameUUIDFromBytes((rule + time).getBytes(StandardCharsets.UTF_8));
		Buffer text = new Buffer(Buffer.ANY_LENGTH);
		JsonWriter out = new JsonWriter(text);

		out.begin('{');
		out.member("version", "0").member("id", id.toString());
		out.member("detail-type", "Scheduled Event").member("source", "aws.events");
		out.member("account", Deployment.ACCOUNT).member("time", time);
		out.member("region", Deployment.REGION).member("resources", List.of(rule));
		out.member("detail", Map.of());
		out.end('}');
		return text.toArray();
	}
}
