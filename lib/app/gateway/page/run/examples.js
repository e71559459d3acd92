// SPDX-License-Identifier: BSD-2-Clause
// The programs that the Run view offers for a start.

const SUM = `import java.util.Scanner;

/** Adds up the numbers that it reads. */
public class Main {
    public static void main(String[] args) {
        Scanner in = new Scanner(System.in);
        long sum = 0;

        while (in.hasNextLong()) {
            sum += in.nextLong();
            System.out.println("Sum: " + sum);
        }
    }
}
`;

const HANDLER = `import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;

/** Run sends this class an HTTP request, and Deploy gives it a URL. */
public class Hello implements HttpHandler {
    private int calls;

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        calls++;
        System.out.println("Call to " + exchange.getRequestURI());

        byte[] body = ("Hello! This is call " + calls + ".\\n").getBytes();
        exchange.getResponseHeaders().set("Content-Type", "text/plain");
        exchange.sendResponseHeaders(200, body.length);
        try (var out = exchange.getResponseBody()) {
            out.write(body);
        }
    }
}
`;

const LEAP_YEAR = `import java.util.Scanner;

/** One test fails. Can you mend the rule? */
public class LeapYear {
    public static void main(String[] args) {
        int year = new Scanner(System.in).nextInt();
        boolean leap = year % 4 == 0;

        System.out.println(year + " has " + (leap ? 366 : 365) + " days");
    }
}
`;

const PRICE = `public record Price(long cents) {
    public Price discounted(int percent) {
        return new Price(Math.round(cents * (100 - percent) / 100.0));
    }
}
`;

const PRICE_TEST = `import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class PriceTest {
    @Test
    void takesTheDiscountOff() {
        assertEquals(new Price(900), new Price(1000).discounted(10));
    }

    @Test
    void roundsToTheNearestCent() {
        assertEquals(new Price(67), new Price(99).discounted(32));
    }
}
`;

const EMPTY = `import java.util.*;

public class Main {
    public static void main(String[] args) {
        Scanner in = new Scanner(System.in);

    }
}
`;

const year = (number, days) => ({ stdin: `${number}`, expected: `${number} has ${days} days` });

export const FIRST_PROGRAM = { source: SUM, stdin: "12 30 27" };
export const EMPTY_PROGRAM = { source: EMPTY };

export const EXAMPLES = [
	{ title: "Sum", about: "A program that reads its input", request: FIRST_PROGRAM },
	{ title: "Web service", about: "A handler for HTTP requests", request: { source: HANDLER } },
	{
		title: "Leap years",
		about: "A program with tests, and a bug to find",
		request: { source: LEAP_YEAR, cases: [year(2023, 365), year(2024, 366), year(1900, 365)] },
	},
	{
		title: "JUnit",
		about: "A class and its tests, in two files",
		request: { sources: [{ text: PRICE }, { text: PRICE_TEST }] },
	},
	{ title: "Empty", about: "A main method to fill in", request: EMPTY_PROGRAM },
];
