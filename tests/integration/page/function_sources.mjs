// SPDX-License-Identifier: BSD-2-Clause
// The code that the tests of the Functions view deploy.
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** A handler whose path selects its answer. */
export const handler = word => `import com.sun.net.httpserver.*;
public class Shop implements HttpHandler {
    final java.util.concurrent.Semaphore release = new java.util.concurrent.Semaphore(0);
    public void handle(HttpExchange x) throws java.io.IOException {
        String path = x.getRequestURI().getPath(), input = new String(x.getRequestBody().readAllBytes());
        System.out.println(x.getRequestMethod() + " " + x.getRequestURI());
        if (path.equals("/throw")) throw new IllegalStateException("<b>sold out</b>");
        if (path.equals("/wait")) release.acquireUninterruptibly(); else release.release();
        if (path.equals("/noise")) for (int i = 0; i < 900; i++) System.err.println(input + i);
        byte[] body = (switch (path) {
            case "/html" -> "<img src=x><script>alert(1)</script>\\u001b[2J";
            case "/large" -> "\\u20ac".repeat(1_500_000);
            case "/binary" -> "PNG\\0\\1\\2";
            default -> String.join(" ", "${word}", x.getRequestMethod(), "" + x.getRequestURI(), input,
                x.getRequestHeaders().getFirst("X-Mood"), System.getenv("CITY"));
        }).getBytes("UTF-8");
        x.getResponseHeaders().set("Content-Type", "text/html");
        x.getResponseHeaders().set("Location", "/keys");
        x.sendResponseHeaders(path.matches("/[0-9]+") ? Integer.parseInt(path.substring(1)) : 200, 0);
        try (var out = x.getResponseBody()) { out.write(body); }
    }
}`;

export const SERVER = `public class Site { public static void main(String[] a) throws Exception {
    var address = new java.net.InetSocketAddress(Integer.parseInt(System.getenv("PORT")));
    var server = com.sun.net.httpserver.HttpServer.create(address, 0);
    server.createContext("/", x -> {
        System.out.println(x.getRequestMethod() + " " + x.getRequestURI().getPath());
        x.getResponseHeaders().set("Content-Type", "text/plain");
        x.sendResponseHeaders(202, 0);
        try (var out = x.getResponseBody()) { out.write("Welcome".getBytes()); }
    });
    server.start(); } }`;

/** A handler that holds 32 MB of its heap, and spends nearly all its time in grind(). */
export const MILL = `import com.sun.net.httpserver.*;
public class Mill implements HttpHandler {
    final byte[] grain = new byte[32 << 20];
    static long grind(long n) {
        for (long i = 0; i < 100_000_000; i++) n = n * 31 + (n >>> 7) + i;
        return n;
    }
    public void handle(HttpExchange x) throws java.io.IOException {
        byte[] body = Long.toString(grind(System.nanoTime())).getBytes();
        x.sendResponseHeaders(200, body.length);
        try (var out = x.getResponseBody()) { out.write(body); }
    }
}`;

/** Compiles the classes, and returns a function that packs some of them as a jar. */
export function build(sources) {
	const cwd = mkdtempSync(fileURLToPath(new URL("build-", import.meta.url)));
	for (const [name, text] of Object.entries(sources)) writeFileSync(`${cwd}/${name}.java`, text);
	writeFileSync(`${cwd}/ballast`, randomBytes(12 * 2 ** 20));
	execFileSync("javac", Object.keys(sources).map(name => `${name}.java`), { cwd });
	return (name, ...args) => {
		execFileSync("jar", ["--create", "--file", name, ...args], { cwd });
		return `${cwd}/${name}`;
	};
}
