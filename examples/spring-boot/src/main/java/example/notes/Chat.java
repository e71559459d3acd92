// SPDX-License-Identifier: BSD-2-Clause
package example.notes;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.socket.CloseStatus;
import org.springframework.web.socket.TextMessage;
import org.springframework.web.socket.WebSocketSession;
import org.springframework.web.socket.config.annotation.EnableWebSocket;
import org.springframework.web.socket.config.annotation.WebSocketConfigurer;
import org.springframework.web.socket.config.annotation.WebSocketHandlerRegistry;
import org.springframework.web.socket.handler.ConcurrentWebSocketSessionDecorator;
import org.springframework.web.socket.handler.SessionLimitExceededException;
import org.springframework.web.socket.handler.TextWebSocketHandler;

/** Sends each WebSocket message to all users who are connected to this instance. */
@Configuration
@EnableWebSocket
class Chat extends TextWebSocketHandler implements WebSocketConfigurer {
	private static final int SEND_TIMEOUT_MS = 5000;
	private static final int BACKLOG_BYTES = 64 * 1024;

	private final Map<String, WebSocketSession> members = new ConcurrentHashMap<>();

	@Override
	public void registerWebSocketHandlers(WebSocketHandlerRegistry registry) {
		registry.addHandler(this, "/chat");
	}

	@Override
	public void afterConnectionEstablished(WebSocketSession session) {
		members.put(session.getId(),
				new ConcurrentWebSocketSessionDecorator(session, SEND_TIMEOUT_MS, BACKLOG_BYTES));
	}

	@Override
	public void afterConnectionClosed(WebSocketSession session, CloseStatus status) {
		members.remove(session.getId());
	}

	@Override
	protected void handleTextMessage(WebSocketSession sender, TextMessage message)
			throws IOException {
		var line = new TextMessage(sender.getPrincipal().getName() + ": " + message.getPayload());
		for (WebSocketSession member : members.values()) {
			try {
				member.sendMessage(line);
			} catch (IOException | IllegalStateException | SessionLimitExceededException e) {
				member.close(CloseStatus.SESSION_NOT_RELIABLE);
			}
		}
	}
}
