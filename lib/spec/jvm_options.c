/* SPDX-License-Identifier: BSD-2-Clause */
/* The allowlist for JVM options; see jvm_options.h. */

#include <fnmatch.h>
#include <string.h>

#include "base/utf8.h"
#include "base/util.h"
#include "spec/jvm_options.h"

#define AGENT "-javaagent:"

#define HEAP	   "set the size of the heap with --memory-mb"
#define MEMORY	   "this memory grows with the heap, so use --memory-mb"
#define CLASS_PATH "set the class path with --class-path, --main-jar or --jar"
#define SEPARATE   "give each option with its own --jvm-option"
#define JOINED                                         \
	"join the option and its value with =, as in " \
	"--add-opens=java.base/java.lang=ALL-UNNAMED"

/* All patterns are for fnmatch(). These come first. */
static const struct {
	const char *pattern, *reason;
} refused[] = {
	{"@*", "argument files are not read, so give each option with --jvm-option"},
	{"-Xm[xsn]*", HEAP},
	{"-XX:*HeapSize=*", HEAP},
	{"-XX:*RAM*", HEAP},
	{"-XX:MaxMetaspaceSize=*", MEMORY},
	{"-XX:MaxDirectMemorySize=*", MEMORY},
	{"-cp", CLASS_PATH},
	{"-classpath", CLASS_PATH},
	{"--class-path*", CLASS_PATH},
	{"-jar", CLASS_PATH},
	{"-Djava.class.path", CLASS_PATH},
	{"-Djava.class.path=*", CLASS_PATH},
	{"-Djsl.*", "the properties jsl.* are reserved, so choose another name"},
	{"--add-opens", JOINED},
	{"--add-exports", JOINED},
	{"--add-modules", JOINED},
	{"--enable-native-access", JOINED},
	{"--enable-final-field-mutation", JOINED},
	{"--[aei]* [!-]*", JOINED},
	{"-[!Dj]* *", SEPARATE},
	{"* -[DX]*", SEPARATE},
};

static const char *const collectors[] = {
	"-XX:+UseSerialGC",
	"-XX:+UseParallelGC",
	"-XX:+UseG1GC",
	"-XX:+UseShenandoahGC",
	NULL,
};

static const char *const allowed[] = {
	"-D[!=]*",
	"--add-opens=?*",
	"--add-exports=?*",
	"--add-modules=?*",
	"--enable-preview",
	"--enable-native-access=?*",
	"--illegal-native-access=?*",
	"--enable-final-field-mutation=?*",
	"--illegal-final-field-mutation=?*",
	"--sun-misc-unsafe-memory-access=?*",
	"-[ed]a",
	"-[ed]a:?*",
	"-enableassertions",
	"-enableassertions:?*",
	"-server",
	"-Xss[1-9]*",
	/* the collector */
	"-XX:MaxGCPauseMillis=[0-9]*",
	"-XX:GCTimeRatio=[0-9]*",
	"-XX:NewRatio=[0-9]*",
	"-XX:MinHeapFreeRatio=[0-9]*",
	"-XX:MaxHeapFreeRatio=[0-9]*",
	"-XX:[+-]UseStringDeduplication",
	"-XX:[+-]UseCompactObjectHeaders",
	"-XX:[+-]DisableExplicitGC",
	"-XX:[+-]ExplicitGCInvokesConcurrent",
	"-XX:[+-]ExitOnOutOfMemoryError",
	/* the JIT compiler */
	"-XX:[+-]TieredCompilation",
	"-XX:TieredStopAtLevel=[0-4]",
	"-XX:[+-]OmitStackTraceInFastThrow",
	NULL,
};

static bool matches_any(const char *const *patterns, const char *option)
{
	for (; *patterns != NULL; patterns++)
		if (fnmatch(*patterns, option, 0) == 0)
			return true;
	return false;
}

static bool is_printable(const char *text)
{
	for (const unsigned char *c = (const unsigned char *)text; *c != '\0'; c++)
		if (*c < 0x20 || *c == 0x7f)
			return false;
	return jsl_utf8_is_valid((struct jsl_bytes){text, strlen(text)});
}

/* True if no part of the @len bytes of @path is empty, "." or "..". */
static bool stays_inside(const char *path, size_t len)
{
	for (size_t at = 0; at <= len;) {
		size_t part = strcspn(path + at, "/=");

		if (part <= 2 && strspn(path + at, ".") == part)
			return false;
		at += part + 1;
	}
	return true;
}

const char *jsl_jvm_option_refusal(const char *option)
{
	size_t len = 0;
	const char *agent = jsl_jvm_option_agent(option, &len);

	if (strlen(option) > JSL_JVM_OPTION_MAX || !is_printable(option))
		return "an option has at most 1024 bytes of printable UTF-8";
	for (size_t i = 0; i < JSL_COUNT(refused); i++)
		if (fnmatch(refused[i].pattern, option, 0) == 0)
			return refused[i].reason;
	if (agent != NULL && !stays_inside(agent, len))
		return "name a file of the function, as in --file agent.jar "
		       "--jvm-option -javaagent:agent.jar";
	if (agent != NULL || matches_any(allowed, option) ||
	    matches_any(collectors, option))
		return NULL;
	return "--jvm-option accepts -D, --add-opens, --add-exports, --add-modules, "
	       "--enable-preview, --enable-native-access, -ea, -Xss, -javaagent, the "
	       "collectors Serial, Parallel, G1 and Shenandoah, and tiering";
}

bool jsl_jvm_option_is_collector(const char *option)
{
	return matches_any(collectors, option);
}

const char *jsl_jvm_option_agent(const char *option, size_t *ret_len)
{
	if (strncmp(option, AGENT, strlen(AGENT)) != 0)
		return NULL;
	*ret_len = strcspn(option + strlen(AGENT), "=");
	return option + strlen(AGENT);
}
