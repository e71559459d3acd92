#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-runner
# Programs beside `java FILE`: jsl-client prints the same output and ends with the same exit code. It
# uses the newest JDK of this machine. A row names the first version of Java that runs its program.
. "$(dirname "$0")/cluster.sh"

version() { "$1/bin/java" -XshowSettings:properties -version 2>&1 |
	sed -n 's/^ *java\.specification\.version = //p'; }
newest=0
for javac in "$(command -v javac)" /usr/lib/jvm/*/bin/javac; do
	[ -x "$javac" ] || continue
	found=$(realpath "$(dirname "$(realpath "$javac")")/..")
	feature=$(version "$found")
	[ "${feature:-0}" -gt "$newest" ] || continue
	newest=$feature
	home=$found
done

cluster_init 1 "runner { slots = 1 jdk newest { home = \"$home\" } }"
peer_start 1
gateway_start
wait_for "readiness" is_ready
cd "$dir"

rows=0
# beside VERSION SOURCE [ARGS...]: runs the program with both, unless this Java is older.
beside() {
	local feature=$1 want=0 got=0
	printf '%s\n' "$2" >Program.java
	shift 2
	[ "$newest" -ge "$feature" ] || return 0
	rows=$((rows + 1))
	printf 'two\nlines\n' >in
	"$home/bin/java" -XX:TieredStopAtLevel=1 Program.java "$@" <in >want 2>want.err || want=$?
	"$JSL_BIN/jsl-client" -g "$url" --jdk newest run Program.java -- "$@" <in >got 2>got.err ||
		got=$?
	cmp -s want got || fail "$(cat Program.java): printed '$(cat got)', not '$(cat want)':
$(cat got.err)"
	same "exit code of $(cat Program.java) ($(cat want.err got.err))" "$want" "$got"
}
main='public static void main(String[] args) throws Exception'

# What a program sees of itself
beside 17 "class A { $main { System.out.print(args.length + args[0] + args[1]); } }" -x 'a b'
beside 17 "class A { $main { System.in.transferTo(System.out); System.exit(args.length); } }" 1 2 3
beside 17 "class A { $main { Thread t = Thread.currentThread(); System.out.println(t + \" \" +
	t.getId() + t.isDaemon() + t.getThreadGroup() + new Thread().getName()); } }"
# Java 17 runs a single file with another context class loader than a class of its class path.
beside 25 "class A { $main { new Thread(() -> System.out.println(Thread.currentThread()
	.getContextClassLoader() == A.class.getClassLoader())).start(); } }"
beside 17 "class A { static { System.out.println(\"first\"); } $main { System.out.println(\"then\"); } }"

# How a program ends
beside 17 "class A { $main { System.out.print(\"out\"); throw new Exception(); } }"
beside 17 "class A { static int x = 1 / 0; $main { System.out.print(\"never\"); } }"
beside 17 "class A { $main { Thread m = Thread.currentThread(); new Thread(() -> { try { m.join(); }
	catch (Exception e) { } System.out.print(m.isAlive() + \"after\"); }).start(); throw new Error(); } }"
beside 17 "class A { $main { Runtime.getRuntime().addShutdownHook(new Thread(() ->
	System.out.print(\"hook\"))); throw new Error(); } }"
beside 17 "class A { $main { new Thread(() -> { throw new Error(); }).start(); } }"
beside 17 "class A { $main { Thread.setDefaultUncaughtExceptionHandler((t, e) ->
	System.out.print(t.getName() + e.getMessage())); throw new Error(\"mine\"); } }"
beside 17 "class A { $main { Thread.currentThread().setUncaughtExceptionHandler((t, e) ->
	System.exit(5)); throw new Error(); } }"

# Entry points
beside 17 "class A { $main { new B().run(); } } class B { public void run() { System.out.print(1); } }"
beside 17 "interface A { static void main(String... args) { System.out.print(args.length); } }"
beside 17 "record A(int x) { $main { System.out.print(new A(3)); } }"
beside 25 "void main() { IO.println(\"a file without a class\"); }"
beside 25 "int n = 3; String text() { return \"n=\" + n; } record P(int x) { }
void main(String[] args) { IO.println(text() + new P(n) + args.length + List.of(1)); }" a
beside 25 "class A { int n = 4; void main() { System.out.print(n); } }"
beside 25 "class A { static void main() { System.out.print(\"static\"); } }"
beside 25 "class A { protected void main(String[] a) { System.out.print(a[0]); } void main() { } }" x
beside 25 "class A extends B { } class B { void main() { System.out.print(\"inherited\"); } }"
beside 25 "class A { A() { System.out.print(\"made \"); } void main() { throw new Error(); } }"
beside 25 "class A { A() { throw new Error(); } void main() { System.out.print(\"never\"); } }"
beside 25 "void main() { var t = Thread.ofVirtual().start(() -> IO.print(\"virtual\"));
	try { t.join(); } catch (InterruptedException e) { } System.exit(7); }"
echo "java_beside: $rows programs with Java $newest in $SECONDS s"
