// SPDX-License-Identifier: BSD-2-Clause
package app;

import io.modelcontextprotocol.server.McpServer;
import io.modelcontextprotocol.server.McpSyncServerExchange;
import io.modelcontextprotocol.server.transport.HttpServletStreamableServerTransportProvider;
import io.modelcontextprotocol.spec.McpSchema.CallToolRequest;
import io.modelcontextprotocol.spec.McpSchema.CallToolResult;
import io.modelcontextprotocol.spec.McpSchema.ProgressNotification;
import io.modelcontextprotocol.spec.McpSchema.ServerCapabilities;
import io.modelcontextprotocol.spec.McpSchema.Tool;
import java.util.Map;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.startup.Tomcat;

/** An MCP server on the official Java SDK, with its Streamable HTTP transport in Tomcat. */
public class Main {
	public static void main(String[] args) throws LifecycleException {
		var transport = HttpServletStreamableServerTransportProvider.builder().build();
		var server = McpServer.sync(transport).serverInfo("example", "1.0")
				.capabilities(ServerCapabilities.builder().tools(true).build())
				.toolCall(tool("first_root"), Main::firstRoot)
				.toolCall(tool("notify"), (exchange, request) -> {
					transport.notifyClients("notifications/tools/list_changed", null).block();
					return text("sent");
				}).build();
		Runtime.getRuntime().addShutdownHook(new Thread(server::close));

		var tomcat = new Tomcat();
		var context = tomcat.addContext("", null);
		Tomcat.addServlet(context, "mcp", transport).setAsyncSupported(true);
		context.addServletMappingDecoded("/mcp", "mcp");
		tomcat.getConnector();
		tomcat.start();
		tomcat.getServer().await();
	}

	/** Asks the client in the middle of a response, so a buffering proxy would block it. */
	private static CallToolResult firstRoot(McpSyncServerExchange exchange, CallToolRequest call) {
		exchange.progressNotification(
				new ProgressNotification(call.progressToken(), 1, 2.0, "asking"));
		return text(exchange.listRoots().roots().get(0).uri());
	}

	private static Tool tool(String name) {
		return Tool.builder().name(name).inputSchema(Map.of("type", "object")).build();
	}

	private static CallToolResult text(String text) {
		return CallToolResult.builder().addTextContent(text).build();
	}
}
