/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads a hostile case; see hostile_case.h.
 */

#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/client/attack/hostile_case.h"
#include "base/util.h"

/*
 * Calls the program of a case, and waits for its threads as java does. The output goes to
 * the log, and its beginning is the answer.
 */
static const char adapter[] =
	"import com.sun.net.httpserver.*;\n"
	"import java.io.*;\n"
	"import java.lang.reflect.*;\n"
	"public class AsHandler extends OutputStream implements HttpHandler {\n"
	"  final PrintStream log = System.out;\n"
	"  final ByteArrayOutputStream copy = new ByteArrayOutputStream();\n"
	"  public void write(int b) {\n"
	"    log.write(b);\n"
	"    if (copy.size() < 1000) copy.write(b);\n"
	"  }\n"
	"  public void handle(HttpExchange x) throws IOException {\n"
	"    System.setOut(new PrintStream(this));\n"
	"    var before = Thread.getAllStackTraces().keySet();\n"
	"    Object returned = this.<RuntimeException>start();\n"
	"    for (Thread t : Thread.getAllStackTraces().keySet())\n"
	"      while (t.isAlive() && !t.isDaemon() && !before.contains(t))\n"
	"        java.util.concurrent.locks.LockSupport.parkNanos(10_000_000);\n"
	"    x.sendResponseHeaders(200, 0);\n"
	"    copy.writeTo(x.getResponseBody());\n"
	"    if (returned != null)\n"
	"      x.getResponseBody().write(returned.toString().getBytes());\n"
	"    x.close();\n"
	"  }\n"
	"  @SuppressWarnings(\"unchecked\")\n"
	"  <E extends Throwable> Object start() throws E {\n"
	"    try {\n"
	"      boolean hasMain = AsHandler.class.getResource(\"Main.class\") != null;\n"
	"      Class<?> type = Class.forName(hasMain ? \"Main\" : \"A\");\n"
	"      for (Method m : type.getMethods())\n"
	"        if (m.getName().equals(\"main\"))\n"
	"          return m.invoke(null, (Object)new String[0]);\n"
	"      return "
	"type.getMethod(\"run\").invoke(type.getConstructor().newInstance());\n"
	"    } catch (ReflectiveOperationException e) {\n"
	"      throw (E)(e instanceof InvocationTargetException ? e.getCause() : e);\n"
	"    }\n"
	"  }\n"
	"}\n";

/* @word is NAME=NUMBER. */
static const char *set_limit(struct jsl_limits *l, char *word)
{
	uint32_t *limit = jsl_limits_field(l, strsep(&word, "="));

	if (limit == NULL || word == NULL)
		return "no such limit";
	*limit = (uint32_t)strtoul(word, NULL, 10);
	return NULL;
}

static const char *read_head_line(struct hostile_case *c, char *line)
{
	const struct {
		const char *key;
		char *value;
		size_t size;
	} keys[] = {
		{"// status: ", c->program.status, sizeof(c->program.status)},
		{"// message: ", c->program.message, sizeof(c->program.message)},
		{"// output: ", c->program.output, sizeof(c->program.output)},
		{"// handler status: ", c->handler.status, sizeof(c->handler.status)},
		{"// handler message: ", c->handler.message, sizeof(c->handler.message)},
		{"// handler output: ", c->handler.output, sizeof(c->handler.output)},
		{"// application status: ", c->application.status,
		 sizeof(c->application.status)},
	};
	static const char limits[] = "// limits: ", calls[] = "// handler calls: ";
	const char *wrong = NULL;
	char *save = NULL;

	line[strcspn(line, "\n")] = '\0';
	for (size_t i = 0; i < JSL_COUNT(keys); i++) {
		size_t len = strlen(keys[i].key);

		if (strncmp(line, keys[i].key, len) == 0)
			snprintf(keys[i].value, keys[i].size, "%s", line + len);
	}
	if (strncmp(line, calls, sizeof(calls) - 1) == 0)
		c->calls = jsl_max(strtoul(line + sizeof(calls) - 1, NULL, 10), 1ul);
	if (strncmp(line, limits, sizeof(limits) - 1) != 0)
		return NULL;
	for (char *word = strtok_r(line + sizeof(limits) - 1, " ", &save);
	     word != NULL && wrong == NULL; word = strtok_r(NULL, " ", &save))
		wrong = set_limit(&c->limits, word);
	return wrong;
}

/** Write @text (of @len) @times times. %d becomes the number of the repetition. */
static void repeat(FILE *out, const char *text, size_t len, unsigned long times)
{
	for (unsigned long n = 0; n < times; n++)
		for (size_t i = 0; i < len; i++)
			if (text[i] == '%' && i + 1 < len && text[i + 1] == 'd') {
				fprintf(out, "%lu", n);
				i++;
			} else {
				putc(text[i], out);
			}
}

static const char *expand(FILE *out, const char *text)
{
	const char *at, *end;

	while ((at = strstr(text, "@@")) != NULL) {
		char *rest;
		unsigned long n =
			strtoul(at + 2 + (at[2] == 'x'), &rest, at[2] == 'x' ? 16 : 10);

		fwrite(text, 1, (size_t)(at - text), out);
		end = strstr(rest, "@@");
		if (end == NULL)
			return "@@ without an end";
		if (at[2] == 'x')
			putc((int)n, out);
		else
			repeat(out, rest + 1, (size_t)(end - rest - 1), n);
		text = end + 2;
	}
	fputs(text, out);
	return NULL;
}

static const char *read_case(struct hostile_case *c, FILE *in)
{
	static char text[1 << 16];
	const char *wrong = NULL;
	FILE *out;
	size_t n;

	while (wrong == NULL && fgets(text, sizeof(text), in) != NULL && text[0] != '\n')
		wrong = read_head_line(c, text);
	if (c->handler.status[0] == '\0')
		c->handler = c->program;
	if (wrong == NULL && c->handler.status[0] == '\0')
		wrong = "no status";
	if (wrong != NULL)
		return wrong;
	if (ferror(in))
		return "cannot be read";
	n = feof(in) ? 0 : fread(text, 1, sizeof(text) - 1, in);
	text[n] = '\0';
	out = open_memstream(&c->source, &c->len);
	if (out == NULL)
		return "out of memory";
	wrong = expand(out, text);
	return fclose(out) != 0 ? "out of memory" : wrong;
}

const char *hostile_case_init(struct hostile_case *c, const char *path)
{
	const char *name = basename(path), *wrong;
	FILE *in = fopen(path, "re");

	memset(c, 0, sizeof(*c));
	c->calls = 1;
	snprintf(c->name, sizeof(c->name), "%.*s", (int)strcspn(name, "."), name);
	if (in == NULL)
		return "cannot be read";
	wrong = read_case(c, in);
	fclose(in);
	return wrong;
}

void hostile_case_deinit(struct hostile_case *c)
{
	free(c->source);
}

bool hostile_case_is_program(const struct hostile_case *c)
{
	return c->program.status[0] != '\0';
}

size_t hostile_case_as_handler(const struct hostile_case *c,
			       struct jsl_bytes ret_sources[2], const char **ret_class)
{
	bool is_program = hostile_case_is_program(c);

	ret_sources[0] = (struct jsl_bytes){c->source, c->len};
	ret_sources[1] = (struct jsl_bytes){adapter, sizeof(adapter) - 1};
	*ret_class = is_program ? "AsHandler" : "Main";
	return is_program ? 2 : 1;
}
