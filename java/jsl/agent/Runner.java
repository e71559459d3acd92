/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.invoke.MethodHandles;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import jsl.agent.error.Outcome;
import jsl.agent.error.Refusal;
import jsl.agent.error.Traces;
import jsl.agent.files.Archive;
import jsl.agent.files.JobFiles;
import jsl.agent.files.NestedClassPath;
import jsl.agent.files.Unpacker;
import jsl.agent.files.VolumeClassPath;
import jsl.agent.function.ArchiveSearch;
import jsl.agent.function.HandlerClass;
import jsl.agent.function.HandlerJob;
import jsl.agent.function.HandlerRehearsal;
import jsl.agent.function.Instance;
import jsl.agent.handler.NoHandler;
import jsl.agent.junit.TestRehearsal;
import jsl.agent.junit.TestRun;
import jsl.agent.jvm.ClassPath;
import jsl.agent.jvm.Environment;
import jsl.agent.jvm.Threads;
import jsl.agent.program.Entry;
import jsl.agent.program.Hidden;
import jsl.agent.program.Launch;
import jsl.agent.program.MainMethods;
import jsl.agent.program.ProgramGroup;
import jsl.agent.protocol.Deployment;
import jsl.agent.protocol.Frame;
import jsl.agent.protocol.Types;
import jsl.agent.server.PortWatch;
import jsl.agent.server.Server;

/**
 * Runs one program, handler, server or suite; then this JVM ends. Its classes are on the class path
 * when the job comes. The program can do what it likes to the JVM: exit code, signals, times and
 * output are measured outside, so it changes only its own result. This class has no lambda,
 * because the first one costs a tenth of a JVM's start.
 */
final class Runner implements Frame.Visitor, Launch.Watcher, Thread.UncaughtExceptionHandler {
	/** The first Java that starts the main methods of MainMethods. */
	private static final int RELAXED_FEATURE = 25;
	/** The first Java that does so with its preview features. */
	private static final int PREVIEW_FEATURE = 21;
	private static final int THREAD_NAME_MAX = 100; /* characters */

	private final OutputStream out;
	private final boolean relaxed;
	private ClassLoader loader = ClassLoader.getSystemClassLoader();
	private final Types types = new Types();
	private final List<String> args = new ArrayList<>();
	private final List<String> agents = new ArrayList<>();
	private final Map<String, String> variables = new HashMap<>();
	private final List<byte[]> files = new ArrayList<>();
	private final List<JobFiles.Stored> stored = new ArrayList<>();
	private String volume; /* below the working directory; null: none is there */
	private String absentVolume; /* of a command that is only checked, or null */
	private final Archive archive = new Archive();
	private final Deployment deployment = new Deployment();
	private String mainClass; /* null: look for one */
	private String handler; /* null: a program */
	private Integer port; /* that a server should get; null: it is no server */
	private boolean triesStart;
	private boolean runsTests;
	private boolean onlySamples;
	private boolean onlyChecks; /* an archive, a checker or a command; nothing is started */
	private boolean findsHandler;
	private byte[] classList; /* for an archiver */
	private byte[] headers = new byte[0];
	private int returnMax;
	private boolean isMain; /* the program has a main() */

	private Runner(OutputStream out, boolean preview) {
		this.out = out;
		relaxed = Runtime.version().feature() >= (preview ? PREVIEW_FEATURE : RELAXED_FEATURE);
	}

	/** @param junit this JVM waits for a job with tests */
	static void serve(InputStream in, OutputStream out, boolean preview, boolean junit)
			throws Throwable {
		Runner runner = new Runner(out, preview);
		int type;

		ClassPath.hideAgent();
		preload();
		Hidden.prepare();
		ready(out);
		while ((type = Frame.read(in, runner)) == Frame.REHEARSE) {
			if (junit)
				TestRehearsal.run();
			else
				rehearse();
			ready(out);
		}
		if (type == Frame.UNPACK)
			runner.end(Unpacker.run(runner.archive, runner.stored));
		if (type == Frame.ARCHIVE)
			runner.end(ApplicationArchiver.run(runner.classList, out));
		if (type != Frame.RUN && type != Frame.START)
			return;
		Thread.currentThread().setName("jsl");
		Threads.countFromHere();
		if (!runner.variables.isEmpty())
			Environment.add(runner.variables);
		runner.archive.enter();
		if (!runner.onlyChecks || runner.deployment.command != null)
			runner.writeFiles(in);
		if (runner.deployment.command != null)
			runner.beginCommand();
		if (!runner.onlyChecks)
			runner.startAgents();
		if (runner.archive.task != null)
			runner.admit();
		runner.start(type == Frame.START, in);
	}

	/** The files are those of the handler or server, but from here on this is a program. */
	private void beginCommand() throws Throwable {
		handler = null;
		mainClass = deployment.command.isEmpty() ? null : deployment.command;
		if (mainClass != null && archive.task != null) {
			loader = NestedClassPath.loaderFor(mainClass, archive, loader);
			Thread.currentThread().setContextClassLoader(loader);
		}
		if (absentVolume != null && VolumeClassPath.reaches(absentVolume))
			end(new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_RETURNED));
		if (onlyChecks)
			return;
		if (port != null) {
			Server.setVariables(port, deployment);
			new PortWatch(port, out).start();
		}
		new Frame(Frame.STARTED).send(out);
	}

	private void start(boolean isInstance, InputStream in) throws Throwable {
		if (deployment.command != null)
			run();
		else if (port != null)
			runServer(isInstance ? new Instance(in, out, deployment.concurrency) : job(in));
		else if (isInstance)
			new Instance(in, out, deployment.concurrency).serve(handler, deployment);
		else if (handler != null)
			job(in).run(handler, deployment);
		else if (runsTests)
			runTests();
		else
			run();
	}

	private HandlerJob job(InputStream in) {
		return new HandlerJob(out, returnMax, headers, triesStart ? null : in);
	}

	private static void ready(OutputStream out) throws IOException {
		new Frame(Frame.READY).put(Frame.NAME, System.getProperty("java.version")).send(out);
	}

	/**
	 * Load the classes that most jobs need, while no job waits. The class is defined from its
	 * bytes, as that of a program is: one from the archive would bring its lambdas along.
	 */
	private static void rehearse() throws IOException, IllegalAccessException {
		Runner runner = new Runner(OutputStream.nullOutputStream(), false);

		try (InputStream in = Runner.class.getResourceAsStream("Rehearsal.class")) {
			runner.launch(Entry.main(MethodHandles.lookup().defineClass(in.readAllBytes())),
				runner);
		}
		try {
			HandlerRehearsal.run();
		} catch (NoClassDefFoundError e) {
			/* a JDK without the module jdk.httpserver still runs programs */
		}
	}

	/**
	 * Loading this library tries to open sockets. Do it before the job, so that the
	 * denied call does not count as the program's.
	 */
	private static void preload() {
		try {
			Class.forName("sun.nio.ch.IOUtil");
		} catch (ClassNotFoundException | LinkageError e) {
			/* another JDK: the call will be listed, nothing more */
		}
	}

	@Override
	public void field(int tag, byte[] value) {
		switch (tag) {
		case Frame.TYPE:
			types.add(value);
			break;
		case Frame.ARG:
			args.add(new String(value, StandardCharsets.UTF_8));
			break;
		case Frame.VARIABLE:
			String[] parts = new String(value, StandardCharsets.UTF_8).split("=", 2);

			variables.put(parts[0], parts[1]);
			break;
		case Frame.MAIN:
			mainClass = new String(value, StandardCharsets.UTF_8);
			break;
		case Frame.ASSERTIONS:
			loader.setDefaultAssertionStatus(true);
			break;
		case Frame.FILE:
			files.add(value);
			break;
		case Frame.RETURN_MAX:
			returnMax = Frame.u32(value);
			break;
		case Frame.HANDLER:
			handler = new String(value, StandardCharsets.UTF_8);
			break;
		case Frame.PORT:
			port = Frame.u32(value);
			break;
		case Frame.TRY_START:
			triesStart = deployment.isCandidate = true;
			break;
		case Frame.JUNIT:
			runsTests = true;
			onlySamples = value.length > 0;
			break;
		case Frame.HEADERS:
			headers = value;
			break;
		default:
			fieldOfFiles(tag, value);
			archive.field(tag, value);
			deployment.field(tag, value);
			break;
		}
	}

	private void fieldOfFiles(int tag, byte[] value) {
		if (tag == Frame.STORED_NAME) {
			stored.add(new JobFiles.Stored(value));
		} else if (tag == Frame.STORED_PATH) {
			stored.get(stored.size() - 1).path =
				new File(new String(value, StandardCharsets.UTF_8));
		} else if (tag == Frame.VOLUME) {
			volume = new String(value, StandardCharsets.UTF_8);
		} else if (tag == Frame.ABSENT_VOLUME) {
			absentVolume = new String(value, StandardCharsets.UTF_8);
		} else if (tag == Frame.PART) {
			classList = value;
		} else if (tag == Frame.JAVA_AGENT) {
			agents.add(new String(value, StandardCharsets.UTF_8));
		} else if (tag == Frame.CHECK) {
			onlyChecks = true;
			findsHandler = value[0] != 0;
		}
	}

	private Class<?> load(String name) throws ClassNotFoundException {
		return Class.forName(name, false, loader);
	}

	private void writeFiles(InputStream in) throws IOException {
		Frame failure = files.isEmpty() ? null
			: JobFiles.write(files, in, archive.isDirectory, volume);

		if (failure == null && !stored.isEmpty())
			failure = JobFiles.link(stored, volume);
		if (failure == null && handler != null && archive.task != null && !archive.isDirectory &&
				(files.size() + stored.size() > 0 || volume != null))
			failure = JobFiles.linkPacked(archive.task, volume);
		if (failure != null)
			end(failure);
	}

	private void startAgents() throws IOException {
		try {
			for (String agent : agents)
				JavaAgents.start(agent, archive);
		} catch (Refusal e) {
			end(e.frame());
		} catch (Throwable e) {
			end(new Frame(Frame.ENDED).put(Frame.OUTCOME, Outcome.of(e))
				.put(Frame.MESSAGE, Traces.headline(e)).put(Frame.TEXT, Traces.text(e)));
		}
	}

	/** No compiler has seen an archive. So check what is to start, before any of it runs. */
	private void admit() throws IOException {
		try {
			if (findsHandler && handler == null && mainClass == null && archive.mainClass.isEmpty())
				handler = ArchiveSearch.find(archive);
			if (handler != null)
				handler = HandlerClass.check(handler);
			else
				admitProgram();
		} catch (Refusal e) {
			end(e.frame());
		} catch (NoHandler e) {
			end(new Refusal(e.getMessage()).frame());
		} catch (ClassNotFoundException | LinkageError | RuntimeException e) {
			end(archive.unloadable(handler != null ? handler : mainClass, e).frame());
		}
		if (onlyChecks)
			end(new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_RETURNED)
				.put(Frame.HANDLER, handler != null ? handler : ""));
	}

	private void admitProgram() throws ClassNotFoundException, IOException, Refusal {
		List<Class<?>> loaded = new ArrayList<>();
		ReflectiveOperationException why;

		mainClass = archive.mainClass(mainClass);
		if (!onlyChecks)
			archive.startAgent(mainClass);
		if (find(loaded) != null)
			return;
		if (loaded.isEmpty())
			throw archive.missing(mainClass);
		why = MainMethods.nearMiss(loaded.get(0), relaxed);
		throw new Refusal("The class " + Refusal.quote(mainClass) + " cannot be started: " +
			(why != null ? why : Entry.whyNot(loaded.get(0))).getMessage());
	}

	/** True if the sources or the jars have this class. The JDK and the agent do not count. */
	private boolean has(String name) {
		if (name.startsWith("jsl.agent."))
			return types.all().contains(name);
		try {
			return load(name).getClassLoader() == loader;
		} catch (ClassNotFoundException e) {
			return false;
		}
	}

	private void run() throws Throwable {
		List<Class<?>> loaded = new ArrayList<>();
		Entry entry;

		try {
			entry = find(loaded);
		} catch (Throwable e) {
			report(Frame.ENTERED, Frame.ENTRY, Entry.NONE);
			failed(e);
			return;
		}
		if (entry == null) {
			report(Frame.ENTERED, Frame.ENTRY, Entry.NONE);
			refuse(loaded);
		} else if (onlyChecks) {
			end(new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_RETURNED));
		} else if (entry.kind == Entry.MAIN) {
			isMain = true;
			runMain(entry);
		} else {
			runRun(entry);
		}
	}

	/** As with run(), an exit is a failure, and the job ends even if other threads still run. */
	private void runTests() throws IOException {
		TestRun tests = new TestRun(
			new ProgramGroup(Thread.currentThread().getThreadGroup().getParent(), this), out, types,
			args, onlySamples);

		loader.setDefaultAssertionStatus(true);
		report(Frame.ENTERED, Frame.ENTRY, Entry.RUN_VOID);
		tests.start();
		Launch.await(tests);
		if (tests.thrown() instanceof Refusal)
			end(((Refusal)tests.thrown()).frame());
		else if (tests.thrown() != null)
			failed(tests.thrown());
		else
			end(new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_RETURNED));
	}

	/** After main() returns, the JVM ends as that of any program. */
	private void runServer(Server.Host host) {
		try {
			Entry entry = find(new ArrayList<>());

			if (entry == null || entry.kind != Entry.MAIN)
				throw NoHandler.noMain(deployment.isPortless ? "background service" : "server",
					mainClass, MainMethods.USUAL);
			Server server = new Server(host, port, deployment);

			server.setVariables();
			launch(entry, server);
			server.mainReturned();
		} catch (Throwable e) {
			host.end(e);
		}
	}

	/**
	 * Find the entry point: in the main class, else in the support, else in the job's own
	 * sources. The types that were loaded on the way are in @loaded.
	 */
	private Entry find(List<Class<?>> loaded) throws ClassNotFoundException {
		Entry entry;

		if (mainClass != null)
			return has(mainClass) ? findAmong(List.of(mainClass), loaded) : null;
		entry = findAmong(types.support(), loaded);
		return entry != null ? entry : findAmong(types.own(), loaded);
	}

	/** A main() in any of these types comes before every run(). */
	private Entry findAmong(List<String> names, List<Class<?>> loaded)
			throws ClassNotFoundException {
		int first = loaded.size();
		Entry entry = null;

		for (int i = 0; entry == null && i < names.size(); i++) {
			loaded.add(load(names.get(i)));
			entry = unlessInherited(Entry.main(loaded.get(first + i)));
		}
		for (int i = first; relaxed && entry == null && i < loaded.size(); i++)
			entry = unlessInherited(Entry.relaxedMain(loaded.get(i)));
		for (int i = first; entry == null && i < loaded.size(); i++)
			entry = unlessInherited(Entry.run(loaded.get(i)));
		return entry;
	}

	/** The search takes no method for the support's that it only inherits from the job. */
	private Entry unlessInherited(Entry entry) {
		return entry != null && mainClass == null && types.isSupport(entry.type) &&
			types.isOwn(entry.method.getDeclaringClass()) ? null : entry;
	}

	/**
	 * There is no usable entry point. Explain why, for the best candidate: what looks like
	 * a main() comes first.
	 */
	private void refuse(List<Class<?>> candidates) throws IOException {
		if (mainClass != null && candidates.isEmpty()) {
			end(new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_NO_CLASS)
				.put(Frame.NAME, mainClass)
				.put(Frame.TEXT, "The sources declare " + String.join(", ", types.all()) + "\n"));
			return;
		}
		for (Class<?> type : candidates) {
			ReflectiveOperationException why = MainMethods.nearMiss(type, relaxed);

			if (why != null) {
				refuse(why);
				return;
			}
		}
		for (Class<?> type : candidates) {
			String bad = Entry.badReturnType(type);

			if (bad != null) {
				end(new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_BAD_TYPE)
					.put(Frame.NAME, bad));
				return;
			}
		}
		refuse(Entry.whyNot(candidates.get(0)));
	}

	private void refuse(ReflectiveOperationException why) throws IOException {
		end(new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_NO_ENTRY)
			.put(Frame.TEXT, Traces.text(why)));
	}

	private Launch launch(Entry entry, Launch.Watcher watcher) throws IOException {
		Launch launch = new Launch(watcher, entry, args.toArray(new String[0]));
		StringBuilder command = new StringBuilder(entry.type.getName());

		for (String arg : args)
			command.append(' ').append(arg);
		System.setProperty("sun.java.command", command.toString());
		watcher.entering(entry);
		launch.run();
		return launch;
	}

	/**
	 * After main() returns, the JVM ends as usual: when the last thread that is no
	 * daemon ends.
	 */
	private void runMain(Entry entry) throws Throwable {
		Launch launch = launch(entry, this);

		if (launch.thrown == null)
			return;
		Thread.currentThread().setUncaughtExceptionHandler(this);
		throw launch.thrown;
	}

	@Override
	public void entering(Entry entry) throws IOException {
		report(Frame.ENTERED, Frame.ENTRY, entry.kind);
	}

	@Override
	public void mainThrew(Throwable thrown) {
		try {
			new Frame(Frame.ENDED).put(Frame.OUTCOME, Outcome.of(thrown))
				.put(Frame.TEXT, Traces.advice(thrown)).send(out);
		} catch (IOException e) {
			/* the program has closed the pipe: its exit code tells enough */
		}
		try {
			Traces.trim(thrown);
		} catch (Throwable e) {
			/* its own methods failed: Java prints it as it is */
		}
	}

	/**
	 * Throw the exception of main() again, without printing it twice. The launcher
	 * then exits with code 1.
	 */
	@Override
	public void uncaughtException(Thread thread, Throwable again) {
	}

	@Override
	public void threadThrew(Thread thread, Throwable thrown) {
		try {
			new Frame(Frame.THREAD_THREW)
				.put(Frame.NAME, Traces.clip(thread.getName(), THREAD_NAME_MAX))
				.put(Frame.TEXT, Traces.headline(thrown)).send(out);
		} catch (IOException | VirtualMachineError e) {
			/* the pipe is closed or the heap is full: Java still prints the exception */
		}
	}

	@Override
	public void endForThreads(Throwable thrown) {
		try {
			end(new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_NO_THREADS)
				.put(Frame.TEXT, isMain ? "" : Traces.text(thrown)), 1);
		} catch (IOException e) {
			Runtime.getRuntime().halt(1);
		}
	}

	/** A job with run() ends when run() returns, even if other threads still run. */
	private void runRun(Entry entry) throws IOException {
		Launch launch = launch(entry, this);

		if (launch.thrown == null)
			returned(entry, launch.returned);
		else if (!launch.created || entry.kind == Entry.RUN_STRING ||
				Outcome.isLimit(launch.thrown))
			failed(launch.thrown);
		else
			printed(launch.thrown);
	}

	private void returned(Entry entry, Object value) throws IOException {
		Frame frame = new Frame(Frame.ENDED);

		if (entry.kind == Entry.RUN_STRING) {
			byte[] bytes = String.valueOf(value).getBytes(StandardCharsets.UTF_8);

			if (bytes.length > returnMax) {
				end(frame.put(Frame.OUTCOME, Frame.RUN_TOO_LONG));
				return;
			}
			frame.put(Frame.RETURNED, bytes);
		}
		end(frame.put(Frame.OUTCOME, Frame.RUN_RETURNED));
	}

	/**
	 * The exception of a void run() is printed to standard error. The caller of the runner
	 * decides whether it is a failure.
	 */
	private void printed(Throwable thrown) throws IOException {
		String trace = Traces.text(thrown);

		flush(System.err);
		new PrintStream(new FileOutputStream(FileDescriptor.err), true).print(trace);
		end(new Frame(Frame.ENDED).put(Frame.OUTCOME, Frame.RUN_RETURNED)
			.put(Frame.THREW, Outcome.of(thrown)).put(Frame.TEXT, trace));
	}

	private void failed(Throwable thrown) throws IOException {
		end(new Frame(Frame.ENDED).put(Frame.OUTCOME, Outcome.of(thrown))
			.put(Frame.TEXT, Traces.text(thrown)));
	}

	private void report(int type, int tag, int value) throws IOException {
		new Frame(type).put(tag, value).send(out);
	}

	private void end(Frame frame) throws IOException {
		end(frame, 0);
	}

	private void end(Frame frame, int code) throws IOException {
		flush(System.out);
		flush(System.err);
		frame.send(out);
		Runtime.getRuntime().halt(code);
	}

	/** Tests that capture the output often leave null in its place. */
	private static void flush(PrintStream stream) {
		if (stream != null)
			stream.flush();
	}
}
