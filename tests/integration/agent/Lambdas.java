/* SPDX-License-Identifier: BSD-2-Clause */
import com.amazonaws.services.lambda.runtime.*;
import com.amazonaws.services.lambda.runtime.logging.LogLevel;
import com.amazonaws.services.lambda.runtime.serialization.events.LambdaEventSerializers;
import com.amazonaws.services.lambda.runtime.serialization.events.serializers.S3EventSerializer;
import java.io.*;
import java.lang.reflect.Type;
import java.util.*;

/** The handlers of lambdas.py. The member "do" of a payload says what this one does. */
public class Lambdas implements RequestHandler<Map<String, Object>, Object> {
	static final String NAME_AT_START = System.getenv("AWS_LAMBDA_FUNCTION_NAME");
	int calls;

	@Override
	public Object handleRequest(Map<String, Object> in, Context context) {
		calls++;
		switch (String.valueOf(in.get("do"))) {
		case "context":
			return describe(context);
		case "tenant":
			return context.getTenantId();
		case "variables":
			return System.getenv();
		case "count":
			return calls;
		case "log":
			context.getLogger().log("one");
			LambdaRuntime.getLogger().log("two", LogLevel.fromString("warn"));
			context.getLogger().log("{}".getBytes(), LogLevel.INFO);
			System.out.print("unfinished");
			return null;
		case "log4j":
			LambdaRuntimeInternal.setUseLog4jAppender(true);
			return org.apache.logging.log4j.ThreadContext.VALUES;
		case "throw":
			throw new IllegalStateException("as asked");
		case "cycle":
			in.put("in", in);
			return in;
		case "large":
			return "x".repeat((Integer)in.get("length"));
		case "spring":
			return spring();
		default:
			return in;
		}
	}

	static List<Object> describe(Context c) {
		ClientContext client = c.getClientContext();
		int left = c.getRemainingTimeInMillis();

		return Arrays.asList(NAME_AT_START, c.getFunctionName(), c.getFunctionVersion(),
			c.getInvokedFunctionArn(), c.getLogGroupName(), c.getMemoryLimitInMB(),
			left > 0 && left <= 600_000, c.getIdentity(), c.getAwsRequestId(),
			client == null ? null : Arrays.asList(client.getClient().getAppTitle(),
				client.getCustom(), client.getEnvironment()));
	}

	/** Use the classes of the runtime as Spring's adapter does. */
	static String spring() {
		ByteArrayOutputStream out = new ByteArrayOutputStream();
		Point point = LambdaEventSerializers.serializerFor(Point.class, null)
			.fromJson(new ByteArrayInputStream("{\"x\":\"1\"}".getBytes()));

		new S3EventSerializer<>().withClassLoader(null).toJson(point, out);
		return out.toString();
	}

	static class Image {
		public int statusCode = 200;
		public String body = "R0lGODlh";

		public boolean isBase64Encoded() {
			return true;
		}
	}

	public static Image image() {
		return new Image();
	}

	public static Map<String, String> strings(Map<String, String> event) {
		return event;
	}

	static class Point {
		public int x;
	}

	abstract static class Framework<O, I> implements RequestHandler<List<I>, O> {
		@Override
		public O handleRequest(List<I> in, Context context) {
			return first(in.get(0));
		}

		abstract O first(I in);
	}

	static class Derived extends Framework<Integer, Point> {
		@Override
		Integer first(Point in) {
			return in.x + 1;
		}
	}

	static class Both implements RequestHandler<String, String>, RequestStreamHandler {
		@Override
		public String handleRequest(String in, Context context) {
			return "mapped";
		}

		@Override
		public void handleRequest(InputStream in, OutputStream out, Context context)
				throws IOException {
			in.transferTo(out);
		}
	}

	@SuppressWarnings("rawtypes")
	static class Raw implements RequestHandler {
		static {
			System.out.println("code of a refused class has run");
		}

		@Override
		public Object handleRequest(Object in, Context context) {
			return in;
		}

		public void swapped(Context context, String in) { }

		void hidden() { }
	}

	/** Each method prints what it gets. Its name is its shape, as in LambdaMethod.java. */
	interface Shapes {
		static String none() { return "none"; }
		static void T(int in) { System.out.print(in); }
		static String C(Context c) { return c.getFunctionName(); }
		static Void TC(long in, Context c) {
			System.out.print(in + c.getFunctionName());
			return null;
		}
		static long I(InputStream in) throws IOException { return in.transferTo(System.out); }
		static String O(OutputStream out) throws IOException { out.write('o'); return "a"; }
		static void IC(InputStream in, Context c) throws IOException { I(in); }
		static void OC(OutputStream out, Context c) throws IOException { O(out); }
		static void IO(InputStream in, OutputStream out) throws IOException { in.transferTo(out); }
		static void IOC(InputStream in, OutputStream out, Context c) { }

		static int best() { return 0; }
		static int best(int in) { return 1; }
		static int best(Context c) { return 2; }
		static int best(int in, Context c) { return 3; }
		static int best(int in, int more, Context c) { return 4; }
	}

	public static class Custom implements CustomPojoSerializer {
		@Override
		public <T> T fromJson(InputStream in, Type type) {
			return fromJson("", type);
		}

		@Override
		@SuppressWarnings("unchecked")
		public <T> T fromJson(String in, Type type) {
			return (T)Map.of("type", type.getTypeName());
		}

		@Override
		public <T> void toJson(T value, OutputStream out, Type type) {
			new PrintStream(out, true).print(value + " as " + type.getTypeName());
		}
	}

	/** Answers with the body of a PUT as its result, and otherwise with the event. */
	public static void http(InputStream in, OutputStream out) throws IOException {
		String event = new String(in.readAllBytes(), "UTF-8");
		Map<?, ?> members = LambdaEventSerializers.serializerFor(Map.class, null).fromJson(event);

		out.write((event.contains("\"PUT\"") ? (String)members.get("body") : event)
			.getBytes("UTF-8"));
	}

	static class APIGatewayProxyRequestEvent {
		public String httpMethod;
	}

	static class APIGatewayV2HTTPEvent {
		public String version;
	}

	static class Subclass extends APIGatewayV2HTTPEvent { }

	public static String first(APIGatewayProxyRequestEvent event) {
		return event.httpMethod;
	}

	public static String second(Subclass event) {
		return event.version;
	}
}
