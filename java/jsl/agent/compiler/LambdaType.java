/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.compiler;

import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;

/**
 * In a compiler: a class file of Lambda's runtime. It comes from the agent's jar, whose other
 * classes a source must not see.
 */
final class LambdaType extends SimpleJavaFileObject {
	static final String PACKAGE = "com.amazonaws.services.lambda.runtime";
	private static final String[] NAMES = {"Client", "ClientContext", "CognitoIdentity", "Context",
		"CustomPojoSerializer", "LambdaLogger", "LambdaRuntime", "LambdaRuntimeInternal",
		"RequestHandler", "RequestStreamHandler", "logging.LogFormat", "logging.LogLevel",
		"serialization.PojoSerializer", "serialization.events.LambdaEventSerializers",
		"serialization.events.serializers.S3EventSerializer"};

	final String binaryName;

	private LambdaType(String binaryName) {
		super(URI.create("agent:/" + binaryName.replace('.', '/') + ".class"), Kind.CLASS);
		this.binaryName = binaryName;
	}

	static List<JavaFileObject> allIn(String packageName) {
		List<JavaFileObject> all = new ArrayList<>();

		for (String name : NAMES) {
			String binaryName = PACKAGE + "." + name;

			if (binaryName.substring(0, binaryName.lastIndexOf('.')).equals(packageName))
				all.add(new LambdaType(binaryName));
		}
		return all;
	}

	@Override
	public InputStream openInputStream() {
		return LambdaType.class.getResourceAsStream(uri.getPath());
	}
}
