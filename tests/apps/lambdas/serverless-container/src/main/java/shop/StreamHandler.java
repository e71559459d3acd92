// SPDX-License-Identifier: BSD-2-Clause
package shop;

import com.amazonaws.serverless.exceptions.ContainerInitializationException;
import com.amazonaws.serverless.proxy.internal.LambdaContainerHandler;
import com.amazonaws.serverless.proxy.spring.SpringBootLambdaContainerHandler;
import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestStreamHandler;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

public class StreamHandler implements RequestStreamHandler {
	private final SpringBootLambdaContainerHandler<?, ?> container;

	public StreamHandler() throws ContainerInitializationException {
		// The default of 20 seconds is too short for a busy test machine.
		LambdaContainerHandler.getContainerConfig().setInitializationTimeout(120_000);
		container = SpringBootLambdaContainerHandler.getAwsProxyHandler(Shop.class);
	}

	@Override
	public void handleRequest(InputStream in, OutputStream out, Context context)
			throws IOException {
		container.proxyStream(in, out, context);
	}
}
