/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.function;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.RequestStreamHandler;
import java.util.List;
import java.util.Map;
import jsl.agent.handler.HandlerKind;
import jsl.agent.jvm.Environment;
import jsl.agent.lambda.LambdaHandler;
import jsl.agent.lambda.LambdaMethod;
import jsl.agent.lambda.LambdaVariables;
import jsl.agent.protocol.Deployment;

/**
 * Serves one call as a handler for Lambda, so that the class archive gets what such handlers
 * load. Only the archiver runs it: a waiting JVM would pay for it before every program.
 */
public final class LambdaRehearsal
		implements RequestHandler<Map<String, Object>, LambdaRehearsal.Reply> {
	static final class Reply {
		public int statusCode = 200;
		public HandlerKind kind = HandlerKind.REQUESTS;
		public List<Class<?>> types = List.of(RequestStreamHandler.class);

		public String getBody() {
			return "body";
		}
	}

	private LambdaRehearsal() {
	}

	public static void run() throws Throwable {
		Deployment deployment = new Deployment();
		LambdaVariables variables = new LambdaVariables(deployment);

		deployment.event = Deployment.EVENT_HTTP_2_0;
		Environment.add(variables.all(""));
		HandlerRehearsal.serve(new LambdaHandler(LambdaMethod.ofRequests(LambdaRehearsal.class),
			new LambdaRehearsal(), variables));
	}

	@Override
	public Reply handleRequest(Map<String, Object> event, Context context) {
		context.getLogger().log("");
		return new Reply();
	}
}
