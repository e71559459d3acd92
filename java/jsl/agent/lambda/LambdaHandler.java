/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.lambda;

import com.amazonaws.services.lambda.runtime.LambdaRuntimeInternal;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import jsl.agent.call.Call;
import jsl.agent.call.Failure;
import jsl.agent.call.Handler;
import jsl.agent.handler.NoHandler;
import jsl.agent.http.Answer;
import jsl.agent.http.StreamedBody;
import jsl.agent.json.Buffer;
import jsl.agent.json.JsonWriter;
import jsl.agent.protocol.Deployment;
import jsl.agent.protocol.Frame;

/**
 * The adapter for a handler of AWS Lambda. Its payload is the body of the call, an HTTP event
 * that describes the call, or a scheduled event. The call ends when the method returns, so
 * its result is always buffered.
 */
public final class LambdaHandler implements Handler {
	private static final int OK = 200;
	private static final byte[] JSON_HEADERS =
		"Content-Type\0application/json\0".getBytes(StandardCharsets.ISO_8859_1);

	private final LambdaMethod method;
	private final Object target; /* null for a static method */
	private final LambdaVariables variables;
	private final LambdaMapping mapping; /* null if the method needs none */
	private final int event;
	private final boolean logsJson = LambdaLog.wantsJson();

	public LambdaHandler(LambdaMethod method, Object target, LambdaVariables variables)
			throws NoHandler {
		this.method = method;
		this.target = target;
		this.variables = variables;
		mapping = method.input == null && method.output == null ? null
			: new LambdaMapping(ClassLoader.getSystemClassLoader());
		event = HttpEvent.formatFor(method.input == null ? null : method.input.raw,
			variables.deployment.event);
	}

	@Override
	public void serve(Call call) throws Throwable {
		boolean isHttp = event != Deployment.EVENT_JSON && !call.isInvoke();

		call.forbidStreamedResponse();
		if (call.upload != null && !isHttp && method.has(LambdaMethod.INPUT))
			serve(call, false, new StreamedBody(call.upload));
		else if (call.upload == null || Payload.collect(call))
			serve(call, isHttp, null);
	}

	/** @param stream replaces the payload; may be null */
	private void serve(Call call, boolean isHttp, InputStream stream) throws Throwable {
		LambdaContext context = new LambdaContext(call, variables);
		Buffer result = new Buffer(call.host.bodyMax());

		if (logsJson)
			LambdaLog.setContext(context);
		try {
			invoke(isHttp ? new HttpEvent(call, context).toJson(event) : payloadOf(call), stream,
				context, result);
		} catch (Exception e) {
			if (!result.hasOverflowed())
				throw e;
		} finally {
			if (logsJson)
				LambdaLog.setContext(null); /* it would keep the request's body in memory */
		}
		call.host.settleOutput();
		if (result.hasOverflowed())
			call.fail(new Failure(Frame.RUN_TOO_LONG, Answer.bodyTooLong(call.host.bodyMax())));
		else if (!isHttp || !HttpResult.answer(call, result, event))
			call.answer(OK, JSON_HEADERS, result.bytes(), result.length());
	}

	/**
	 * A scheduled job without input gets a scheduled event. If the parameter cannot hold that
	 * event, as a map of strings cannot, the handler runs with the empty input instead of failing.
	 */
	private byte[] payloadOf(Call call) {
		byte[] scheduled;

		if (variables.deployment.scheduledMs == 0 || call.body.length > 0)
			return call.body;
		scheduled = ScheduledEvent.toJson(variables.deployment);
		return method.input == null || mapping.canRead(scheduled, method.input) ? scheduled
			: call.body;
	}

	private void invoke(byte[] payload, InputStream stream, LambdaContext context, Buffer result)
			throws Throwable {
		Object[] arguments = new Object[method.shape.length()];
		Object returned;

		if (LambdaRuntimeInternal.getUseLog4jAppender())
			Log4j.begin(context.getAwsRequestId());
		for (int i = 0; i < arguments.length; i++)
			arguments[i] = argument(method.shape.charAt(i), payload, stream, context, result);
		try {
			returned = method.method.invoke(target, arguments);
		} catch (InvocationTargetException e) {
			throw e.getCause();
		}
		if (method.output != null)
			mapping.write(result, returned, method.output);
		else if (!method.has(LambdaMethod.OUTPUT))
			new JsonWriter(result).value(null);
	}

	private Object argument(char letter, byte[] payload, InputStream stream, LambdaContext context,
			Buffer result) {
		switch (letter) {
		case LambdaMethod.VALUE:
			return method.input.raw == Void.class ? null : mapping.read(payload, method.input);
		case LambdaMethod.INPUT:
			return stream != null ? stream : new ByteArrayInputStream(payload);
		case LambdaMethod.OUTPUT:
			return result;
		default:
			return context;
		}
	}
}
