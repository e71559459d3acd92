/* SPDX-License-Identifier: BSD-2-Clause */
/* The name and the first handler of a new function; see starter.h. */

#include "config.h"

#include <ctype.h>

#include "app/client/base/print.h"
#include "app/client/init/source.h"
#include "app/client/init/starter.h"
#include "base/cleanup.h"

#define LABEL_MAX 63 /* bytes in one part of a host name */

/* These class names are invalid, or would hide a class that most handlers use. */
#define UNUSABLE_CLASSES                                                              \
	"[0-9]* Http[EH]* StandardCharsets *Exception Override Object String System " \
	"Math Thread"

char *client_starter_name(const char *text)
{
	char name[LABEL_MAX];
	int len = 0;

	for (const unsigned char *at = (const void *)text; *at != '\0' && len < LABEL_MAX;
	     at++) {
		if (isascii(*at) && isalnum(*at))
			name[len++] = (char)tolower(*at);
		else if (len > 0 && name[len - 1] != '-')
			name[len++] = '-';
	}
	if (len == 0)
		return client_format("app");
	return client_format("%.*s", name[len - 1] == '-' ? len - 1 : len, name);
}

char *client_starter_class(const char *name)
{
	jsl_autofree char *class = client_format("%s", name);
	char *to = class;
	bool starts_word = true;

	for (const unsigned char *at = (const void *)name; *at != '\0'; at++) {
		if (isalnum(*at))
			*to++ = (char)(starts_word ? toupper(*at) : *at);
		starts_word = !isalnum(*at);
	}
	*to = '\0';
	return client_format("%s%s", client_matches(class, UNUSABLE_CLASSES) ? "App" : "",
			     class);
}

char *client_starter_source(const char *name)
{
	jsl_autofree char *class = client_starter_class(name);

	/* clang-format off */
	return client_format(
		"import com.sun.net.httpserver.HttpExchange;\n"
		"import com.sun.net.httpserver.HttpHandler;\n"
		"import java.io.IOException;\n"
		"import java.nio.charset.StandardCharsets;\n"
		"\n"
		"public class %s implements HttpHandler {\n"
		"    @Override\n"
		"    public void handle(HttpExchange exchange) throws IOException {\n"
		"        byte[] body = \"Hello from %s!\\n\".getBytes(StandardCharsets.UTF_8);\n"
		"        exchange.getResponseHeaders().set(\"Content-Type\", \"text/plain; charset=utf-8\");\n"
		"        exchange.sendResponseHeaders(200, body.length);\n"
		"        try (var out = exchange.getResponseBody()) {\n"
		"            out.write(body);\n"
		"        }\n"
		"    }\n"
		"}\n", class, name);
	/* clang-format on */
}
