/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import jsl.agent.compiler.Compiler;
import jsl.agent.compiler.WarmUp;
import jsl.agent.error.Outcome;
import jsl.agent.error.Refusal;
import jsl.agent.error.Traces;
import jsl.agent.files.JobFiles;
import jsl.agent.function.HandlerRehearsal;
import jsl.agent.function.LambdaRehearsal;
import jsl.agent.inspect.ClassList;
import jsl.agent.program.MainMethods;

/**
 * The agent: the runner's part in a JVM. It reads requests from standard input and
 * answers on file descriptor 3. Java cannot open a descriptor by its number, so the agent
 * opens this pipe again through /proc. Standard output and error belong to the submitted
 * program.
 *
 * The arguments are a mode and its options. With "preview" behind "compile", programs can use
 * the preview features of this Java. A JVM for them has --enable-preview and "run preview".
 * With "junit", the class path has JUnit. With "lists", the JVM lists the classes that it loads.
 */
public final class Main {
	private Main() {
	}

	public static void main(String[] args) throws Throwable {
		String mode = args.length > 0 ? args[0] : "";
		boolean preview = Arrays.asList(args).contains("preview");
		boolean junit = Arrays.asList(args).contains("junit");
		InputStream in = new FileInputStream(FileDescriptor.in);

		if (Arrays.asList(args).contains("lists"))
			ClassList.open();
		if (mode.equals("run"))
			Runner.serve(in, report(), preview, junit);
		else if (mode.equals("compile"))
			new Compiler(in, report(), preview).serve(WarmUp.SMALL);
		else if (mode.equals("archive"))
			Archiver.serve(args[1], junit, report());
		else if (mode.equals("rehearse"))
			rehearse(args[1], junit, in);
		else
			System.exit(2);
	}

	private static OutputStream report() throws IOException {
		return new FileOutputStream("/proc/self/fd/3", true);
	}

	/** Load the classes that an archive should have. The input ends without a job. */
	private static void rehearse(String mode, boolean junit, InputStream in) throws Throwable {
		OutputStream out = OutputStream.nullOutputStream();

		if (mode.equals("compile")) {
			new Compiler(in, out, false).serve(WarmUp.SOURCE);
			return;
		}
		Runner.serve(in, out, false, junit);
		/* No rehearsal uses these. Without them in the archive, each JVM would open the jar. */
		for (Class<?> type : new Class<?>[] {JobFiles.class, JobFiles.Stored.class,
				MainMethods.class, Outcome.class, Refusal.class})
			Class.forName(type.getName());
		Traces.advice(new Throwable());
		HandlerRehearsal.loadRemainingClasses();
		LambdaRehearsal.run();
		UsualClasses.load();
		/* The loader needs one more class to read from a directory. */
		ClassLoader.getSystemResource("");
	}
}
