// SPDX-License-Identifier: BSD-2-Clause
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;

/** The handler of invoke.py. The body has its order; without one, the answer shows the request. */
public class Orders implements HttpHandler {
    private final Semaphore gate = new Semaphore(0);

    @Override
    public void handle(HttpExchange x) throws IOException {
        String body = new String(x.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String value = body.substring(body.indexOf(' ') + 1);
        StringBuilder text = new StringBuilder(x.getRequestMethod() + " " + x.getRequestURI() + "\n");
        x.getRequestHeaders().forEach(
            (name, values) -> text.append(name.toLowerCase() + ": " + values.get(0) + "\n"));
        text.append("\n" + body);
        int status = 200;
        switch (body.split(" ")[0]) {
        case "status": status = Integer.parseInt(value); break;
        case "print": System.out.println(value); break;
        case "throw": throw new IllegalStateException(value);
        case "exit": System.exit(3); break;
        case "wait": gate.acquireUninterruptibly(); break;
        case "release": gate.release(Integer.parseInt(value)); break;
        case "waiting": text.replace(0, text.length(), "" + gate.getQueueLength()); break;
        case "size": text.replace(0, text.length(), "x".repeat(Integer.parseInt(value))); break;
        default: break;
        }
        byte[] answer = text.toString().getBytes(StandardCharsets.UTF_8);
        x.sendResponseHeaders(status, answer.length);
        x.getResponseBody().write(answer);
        x.close();
    }
}
