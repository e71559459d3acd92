// SPDX-License-Identifier: BSD-2-Clause
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.concurrent.Semaphore;

/** The handler of calls.py. The query has its orders, and the answer shows the request. */
public class Probe implements HttpHandler {
    private final Semaphore gate = new Semaphore(0);

    @Override
    public void handle(HttpExchange x) throws IOException {
        StringBuilder text = new StringBuilder(x.getRequestMethod() + " " + x.getRequestURI() + "\n");
        x.getRequestHeaders().forEach((name, values) -> values.forEach(
            value -> text.append(name.toLowerCase() + ": " + value + "\n")));
        text.append("\n" + new String(x.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        String query = x.getRequestURI().getRawQuery();
        int status = 200;
        for (String order : query != null ? query.split("&") : new String[0]) {
            String[] words = (order + "=").split("=", -1);
            String value = URLDecoder.decode(words[1], StandardCharsets.UTF_8);
            switch (words[0]) {
            case "status": status = Integer.parseInt(value); break;
            case "print": System.out.println(value); break;
            case "throw": throw new IllegalStateException(value);
            case "wait": gate.acquireUninterruptibly(); break;
            case "release": gate.release(Integer.parseInt(value)); break;
            case "waiting": text.replace(0, text.length(), "" + gate.getQueueLength()); break;
            case "size": text.replace(0, text.length(), "x".repeat(Integer.parseInt(value))); break;
            case "set":
                // The list takes a line break, which Headers.add() would refuse.
                String[] header = value.split(": ", 2);
                x.getResponseHeaders().computeIfAbsent(header[0], name -> new ArrayList<>());
                x.getResponseHeaders().get(header[0]).add(header[1]);
                break;
            default: break;
            }
        }
        boolean empty = status < 200 || status == 204 || status == 304
            || x.getRequestMethod().equals("HEAD");
        byte[] body = text.toString().getBytes(StandardCharsets.UTF_8);
        x.sendResponseHeaders(status, empty ? -1 : body.length);
        if (!empty) {
            x.getResponseBody().write(body);
        }
        x.close();
    }
}
