/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The name and the settings of a handler's function, from the frame that starts it. */
public final class Deployment {
	/* enum jsl_event */
	public static final int EVENT_JSON = 0;
	public static final int EVENT_HTTP_1_0 = 1;
	public static final int EVENT_HTTP_2_0 = 2;
	/** The gateway shows the same region and account to AWS's clients. */
	public static final String REGION = "us-east-1";
	public static final String ACCOUNT = "000000000000";

	public int event = EVENT_JSON;
	public String name = "function"; /* a job may run a handler that is not stored */
	public String version = "$LATEST";
	public int memoryMb;
	public int wallMs; /* of each call */
	public int concurrency = 1;
	public long scheduledMs; /* since 1970; 0 unless a schedule created this job */
	public int startMs; /* the startup timeout; 0 for a job */
	public long startByNs; /* the System.nanoTime() at which the startup timeout expires */
	public String probeTarget; /* null: a server is ready when its port is open */
	public boolean isCandidate; /* the start tests a new deployment */
	public boolean settles; /* without a health path, a server's start must end first (V4) */
	public boolean isPortless; /* a background service that takes no calls (W29) */
	public String command; /* its class, or "" for the usual one; null: it is no command (W30) */
	public int healthPort; /* 0: the server's port */
	public boolean hasRemoteClients; /* false: a server sees every call as local */

	/** Take a field of the frame RUN or START. */
	public void field(int tag, byte[] value) {
		switch (tag) {
		case Frame.EVENT:
			event = Frame.u32(value);
			break;
		case Frame.FUNCTION_NAME:
			name = new String(value, StandardCharsets.UTF_8);
			break;
		case Frame.FUNCTION_VERSION:
			version = new String(value, StandardCharsets.UTF_8);
			break;
		case Frame.MEMORY_MB:
			memoryMb = Frame.u32(value);
			break;
		case Frame.WALL_MS:
			wallMs = Frame.u32(value);
			break;
		case Frame.CONCURRENCY:
			concurrency = Frame.u32(value);
			break;
		case Frame.SCHEDULED_MS:
			scheduledMs = ByteBuffer.wrap(value).getLong();
			break;
		case Frame.START_MS:
			startMs = Frame.u32(value);
			startByNs = System.nanoTime() + startMs * 1_000_000L;
			break;
		case Frame.PROBE_TARGET:
			probeTarget = new String(value, StandardCharsets.UTF_8);
			break;
		case Frame.CANDIDATE:
			isCandidate = true;
			break;
		case Frame.SETTLES:
			settles = true;
			break;
		case Frame.PORTLESS:
			isPortless = true;
			break;
		case Frame.COMMAND:
			command = new String(value, StandardCharsets.UTF_8);
			break;
		case Frame.HEALTH_PORT:
			healthPort = Frame.u32(value);
			break;
		case Frame.REMOTE_CLIENTS:
			hasRemoteClients = true;
			break;
		default:
			break;
		}
	}
}
