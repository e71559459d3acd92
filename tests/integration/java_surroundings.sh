#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-runner
# Programs that look at their surroundings, beside `javac -d ../classes` and
# `java -cp ../classes:.:JAR`, with each JDK of this machine. A program prints the same with jsl, or
# it prints something else and has a row in doc/reference/java-runtime.md.
. "$(dirname "$0")/cluster.sh"

manual=$(realpath "$(dirname "$0")/../../doc/reference/java-runtime.md")
jar=$dir/lib.jar
declare -A homes=()
for javac in "$(command -v javac)" /usr/lib/jvm/*/bin/javac; do
	[ -x "$javac" ] || continue
	home=$(realpath "$(dirname "$(realpath "$javac")")/..")
	feature=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$home/release")
	[ "${feature:-0}" -lt 17 ] || homes[$feature]=$home
done
[ ${#homes[@]} -gt 0 ] || skip "there is no JDK 17 or later"

# The jar has a service, a resource, a manifest and an annotation with its processor.
make_jar() {
	mkdir -p "$dir"/lib/{lib/tool,META-INF/services}
	cd "$dir/lib"
	echo 'package lib; public class Greeter implements Runnable {
		public void run() { System.out.println("service of the jar"); }
		public static Object make(String name) throws Exception {
			return Class.forName(name).getConstructor().newInstance(); } }' >lib/Greeter.java
	echo 'package lib; public @interface Make { }' >lib/Make.java
	echo 'package lib.tool; import java.util.*; import javax.annotation.processing.*;
		import javax.lang.model.element.*;
		@SupportedAnnotationTypes("lib.Make") public class Maker extends AbstractProcessor {
		public boolean process(Set<? extends TypeElement> found, RoundEnvironment round) {
			if (found.isEmpty()) return false;
			try (var out = processingEnv.getFiler().createSourceFile("Made").openWriter()) {
				out.write("class Made { }");
			} catch (java.io.IOException e) { throw new Error(e); }
			return true; } }' >lib/tool/Maker.java
	javac --release 17 lib/*.java lib/tool/*.java
	# javac would compile a source in the jar again if it looked newer than its class.
	rm lib/*.java lib/tool/*.java
	echo lib.Greeter >META-INF/services/java.lang.Runnable
	echo lib.tool.Maker >META-INF/services/javax.annotation.processing.Processor
	echo 'of the jar' >both.txt
	echo 'Implementation-Version: 4.2' >../manifest
	jar --create --file "$jar" --manifest ../manifest .
	chmod a+rx "$dir"
}

make_files() {
	mkdir -p "$dir"/program/{data,META-INF/services}
	cd "$dir/program"
	echo 'of the job' >both.txt
	printf 'apple\npear\n' >data/words.txt
	echo "A\$Inner" >META-INF/services/java.lang.Runnable
	echo 'colour=colour' >Texts.properties
	echo 'colour=color' >Texts_en_US.properties
}

make_jar
make_files
jdks=
for feature in "${!homes[@]}"; do
	jdks+=" jdk v$feature { home = \"${homes[$feature]}\" }"
done
cluster_init 1 "runner { slots = 1 classpath = {\"$jar\"} $jdks }"
peer_start 1
gateway_start
wait_for "readiness" is_ready

# The body of main() comes from standard input.
write_program() {
	cat >"$dir/A.java" <<-END
		import java.io.*; import java.lang.invoke.*; import java.lang.management.*;
		import java.lang.reflect.*; import java.net.*; import java.nio.file.*;
		import java.text.*; import java.time.*; import java.time.format.*; import java.util.*;
		import java.util.concurrent.*; import java.util.stream.*; import javax.tools.*;
		public class A {
			public static class Inner implements Runnable, Serializable {
				public void run() { p("service of the job"); }
				public static void main(String[] args) { p("child"); }
			}
			static void p(Object... all) { System.out.println(Arrays.deepToString(all)); }
			static String text(URL url) throws IOException {
				return new String(url.openStream().readAllBytes());
			}
			static final ClassLoader LOADER = A.class.getClassLoader();
			public static void main(String[] args) throws Throwable { $(cat) }
		}
	END
}

# run_both FEATURE: writes the outputs to want and got. The locale of java is that of a desktop in
# the United States, which this machine need not have.
run_both() {
	local home=${homes[$1]} processors=()
	[ "$1" -lt 21 ] || processors=(-proc:full)
	rm -rf "$dir/classes" "$dir/copy"
	cp -r "$dir/program" "$dir/copy"
	cd "$dir/copy"
	"$home/bin/javac" -J-XX:TieredStopAtLevel=1 "${processors[@]}" -d ../classes -cp "$jar" \
		../A.java 2>../want.err || fail "$(cat ../want.err)"
	env -i LC_ALL=C.UTF-8 TZ=UTC "$home/bin/java" -Duser.language=en -Duser.country=US \
		${assertions:+-ea} -cp "../classes:.:$jar" A one 'and two' \
		</dev/null >../want 2>../want.err || fail "$(cat ../A.java ../want.err)"
	cd "$dir/program"
	"$JSL_BIN/jsl-client" -g "$url" --jdk "v$1" run ${assertions:+--assertions} \
		--file both.txt --file data --file META-INF --file Texts.properties \
		--file Texts_en_US.properties ../A.java -- one 'and two' \
		</dev/null >../got 2>../got.err || true
	cd "$dir"
}

n_alike=0
n_different=0
alike() {
	write_program
	for feature in "${!homes[@]}"; do
		run_both "$feature"
		[ -s want ] || fail "$1 prints nothing"
		cmp -s want got || fail "$1 with Java $feature: $(diff want got; cat got.err)"
	done
	n_alike=$((n_alike + 1))
}

# differs ROW TEXT: the first column of the table has ROW, and jsl prints TEXT on either stream.
differs() {
	write_program
	grep -q "^| $1 |" "$manual" || fail "doc/reference/java-runtime.md has no row '$1'"
	for feature in "${!homes[@]}"; do
		run_both "$feature"
		! cmp -s want got || fail "$1 is no difference with Java $feature: $(cat got)"
		grep -qF -- "$2" got got.err || fail "$1 with Java $feature: $(cat got got.err)"
	done
	n_different=$((n_different + 1))
}

# ---- services ----
alike 'random generators' <<<'p(java.util.random.RandomGenerator.getDefault().getClass(),
	java.util.random.RandomGeneratorFactory.all().map(f -> f.name()).sorted().toList());'
alike 'services of the job and the jar' <<<'ServiceLoader.load(Runnable.class).forEach(Runnable::run);'
alike 'tools' <<<'p(ServiceLoader.load(java.util.spi.ToolProvider.class).stream()
	.map(t -> t.get().name()).sorted().toList());'
alike 'file systems' <<<'try (var zip = FileSystems.newFileSystem(Path.of("a.zip"), Map.of("create", "true"))) {
	p(Files.writeString(zip.getPath("x"), "x"),
	Files.exists(Path.of(URI.create("jrt:/java.base/java/lang/Object.class")))); }'
alike 'security providers' <<<'p(Stream.of(java.security.Security.getProviders()).map(x -> x.getName())
	.toList(), javax.crypto.Cipher.getInstance("AES/GCM/NoPadding").getProvider().getName());'
alike 'character sets' <<<'p(java.nio.charset.Charset.defaultCharset(),
	java.nio.charset.Charset.availableCharsets().size(), "\u00e4\u20ac");'
alike 'XML, logging and SQL' <<<'p(javax.xml.parsers.DocumentBuilderFactory.newInstance().getClass(),
	System.getLogger("a").getClass(), java.sql.DriverManager.drivers().count());'

# ---- the compiler ----
alike 'compiler' <<<'Files.writeString(Path.of("B.java"),
	"public class B extends A.Inner { lib.Greeter g; }");
	p(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "B.java"));
	((Runnable)Class.forName("B").getConstructor().newInstance()).run();'
alike 'JShell' <<<'try (var shell = jdk.jshell.JShell.builder().executionEngine("local").build()) {
	p(shell.eval("6 * 7").get(0).value()); }'

# ---- resources ----
alike 'files as resources' <<<'p(text(A.class.getResource("/data/words.txt")),
	text(ClassLoader.getSystemResource("data/words.txt")), A.class.getResource("none"));'
alike 'the order of resources' <<<'for (URL url : Collections.list(LOADER.getResources("both.txt")))
	p(url.getProtocol(), text(url));'
alike 'a resource as a path' <<<'p(Files.isSameFile(Path.of(LOADER.getResource("data").toURI()),
	Path.of("data")));'
alike 'a new file as a resource' <<<'Files.writeString(Path.of("new"), "new"); p(text(LOADER.getResource("new")));'
alike 'bundles' <<<'p(ResourceBundle.getBundle("Texts").getString("colour"));'
alike 'its own class file' <<<'URL url = A.class.getResource("A.class");
	p(url.getProtocol(), new DataInputStream(url.openStream()).readInt());'
alike 'manifests' <<<'p(Collections.list(LOADER.getResources("META-INF/MANIFEST.MF")).size());'
alike 'the working directory' <<<'p(new TreeSet<>(List.of(new File(".").list())));'

# ---- class loaders and the class path ----
alike 'loaders' <<<'for (ClassLoader l = LOADER; l != null; l = l.getParent()) p(l.getName(), l.getClass());
	p(LOADER == ClassLoader.getSystemClassLoader(), LOADER == lib.Greeter.class.getClassLoader());'
alike 'context loaders' <<<'Callable<Object> own = () -> Thread.currentThread().getContextClassLoader() == LOADER;
	p(own.call(), new ForkJoinPool(2).submit(own).get());'
alike 'a jar finds the program' <<<'((Runnable)lib.Greeter.make(Inner.class.getName())).run();'
alike 'a loader of its own' <<<'URL own = A.class.getProtectionDomain().getCodeSource().getLocation();
	Class<?> again = new URLClassLoader(new URL[] {own}, null).loadClass("A");
	p(again, again == A.class);'
alike 'scanning the class path' <<<'for (String entry : System.getProperty("java.class.path").split(":"))
	try (var all = Files.walk(Path.of(entry))) {
		p(all.filter(Files::isRegularFile).map(f -> "" + f.getFileName()).sorted().toList()); }'
alike 'scanning the loader' <<<'for (URL root : Collections.list(LOADER.getResources("")))
	p(new TreeSet<>(List.of(new File(root.toURI()).list())));'
alike 'code sources' <<<'for (Class<?> c : List.of(A.class, lib.Greeter.class)) {
	File f = new File(c.getProtectionDomain().getCodeSource().getLocation().toURI());
	p(f.getName(), f.isDirectory()); }'
alike 'a second JVM' <<<'p(new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-Xmx32m",
	"-XX:+UseSerialGC", "-XX:-UsePerfData", "-cp", System.getProperty("java.class.path"),
	Inner.class.getName()).inheritIO().start().waitFor());'
alike 'messages that name the loader' <<<'try { p((String)(Object)new Inner()); }
	catch (ClassCastException e) { p(e.getMessage()); }'

# ---- modules, packages and reflection ----
alike 'modules' <<<'p(A.class.getModule().isNamed(), A.class.getModule() == LOADER.getUnnamedModule());
	p(ModuleLayer.boot().modules().stream().map(Module::getName).sorted().toList());'
alike 'encapsulation' <<<'p(String.class.getDeclaredField("value").trySetAccessible(),
	Object.class.getModule().isExported("jdk.internal.misc", A.class.getModule()));'
alike 'packages' <<<'p(A.class.getPackage(), lib.Greeter.class.getPackage().getImplementationVersion());'
alike 'serialization and proxies' <<<'var bytes = new ByteArrayOutputStream();
	new ObjectOutputStream(bytes).writeObject(new Inner());
	((Runnable)new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())).readObject()).run();
	p(java.lang.reflect.Proxy.newProxyInstance(LOADER, new Class<?>[] {Runnable.class},
		(o, m, a) -> m.getName()));'
alike 'the stack' <<<'p(new Throwable().getStackTrace(), StackWalker.getInstance().walk(s -> s.count()),
	MethodHandles.lookup());'

# ---- properties, locale and assertions ----
alike 'properties' <<<'for (String name : List.of("sun.java.command", "file.encoding", "native.encoding",
	"sun.jnu.encoding", "java.system.class.loader", "java.io.tmpdir", "java.version", "jdk.module.path"))
	p(name, System.getProperty(name));
	p(new TreeSet<>(System.getProperties().stringPropertyNames()));'
alike 'locale' <<<'p(Locale.getDefault(), NumberFormat.getCurrencyInstance().format(19.5),
	String.format("%,.2f", 1234.5), Currency.getInstance(Locale.getDefault()),
	Calendar.getInstance().getFirstDayOfWeek(), NumberFormat.getInstance(Locale.GERMANY).format(1234.5),
	LocalDate.of(2020, 3, 4).format(DateTimeFormatter.ofLocalizedDate(FormatStyle.SHORT)));'
asserts='try { assert false : "checked"; p("unchecked"); } catch (AssertionError e) { p(e); }
	p(lib.Greeter.class.desiredAssertionStatus(), String.class.desiredAssertionStatus());'
alike 'no assertions' <<<"$asserts"
assertions=yes alike 'assertions' <<<"$asserts"

# ---- differences ----
differs 'annotation processors' 'lib.jar generates no code for @lib.Make' <<<'
	p(LOADER.getResource("Made.class") != null); } @lib.Make void other() {'
differs 'file locks' 'Denied system call: fcntl' <<<'
	p(new RandomAccessFile("lock", "rw").getChannel().lock().isValid());'
differs 'watching files' 'Denied system call: inotify' <<<'
	p(FileSystems.getDefault().newWatchService() != null);'
differs 'network' 'Denied system call: socket' <<<'
	p(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()).isBound());'
differs 'other programs' 'Cannot run program' <<<'
	p(new ProcessBuilder("/bin/true").start().waitFor());'
differs 'class files' '[false]' <<<'
	p(new File(A.class.getResource("A.class").toURI()).canWrite());'
differs 'user and environment' '[?, /tmp]' <<<'
	p(System.getProperty("user.name"), System.getProperty("user.home"));'
differs 'the agent' '[true]' <<<'
	p(LOADER.getResource("jsl/agent/Main.class") != null);'
differs 'threads' ', true]' <<<'
	p(Thread.currentThread().getClass(), Thread.getAllStackTraces().keySet().stream()
	.anyMatch(t -> t.getName().equals("jsl")));'
differs 'JVM options' '-Xmx' <<<'
	p(ManagementFactory.getRuntimeMXBean().getInputArguments());'
differs 'compiler options' '[false]' <<<'
	p(text(A.class.getResource("A.class")).contains("makeConcat" + args[0]
	.substring(3) + "WithConstants"));'
assertions=yes differs 'assertions' '[false]' <<<'
	URL own = A.class.getProtectionDomain().getCodeSource().getLocation();
	p(new URLClassLoader(new URL[] {own}, null).loadClass("A").desiredAssertionStatus());'

echo "java_surroundings: with Java ${!homes[*]}, $n_alike programs print the same and" \
	"$n_different differ, in $SECONDS s"
