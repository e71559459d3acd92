/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin.maven;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import jsl.plugin.Commands;
import jsl.plugin.Failure;
import jsl.plugin.Output;
import jsl.plugin.Project;
import jsl.plugin.Target;
import jsl.plugin.Target.Setting;
import org.apache.maven.execution.MavenSession;
import org.apache.maven.plugin.AbstractMojo;
import org.apache.maven.plugin.MojoExecution;
import org.apache.maven.plugin.MojoFailureException;
import org.apache.maven.project.MavenProject;
import org.apache.maven.settings.Server;
import org.apache.maven.settings.crypto.DefaultSettingsDecryptionRequest;
import org.apache.maven.settings.crypto.SettingsDecrypter;
import org.apache.maven.settings.crypto.SettingsDecryptionResult;
import org.codehaus.plexus.util.xml.Xpp3Dom;

/**
 * Finds the gateway and the projects for a goal. The URL and the credential are not parameters,
 * because Maven prints parameters with -X, and because a pom.xml should not choose the gateway.
 */
abstract class Goal extends AbstractMojo {
	private static final String DEFAULT_SERVER = "jsl";

	/* Maven sets these fields. */
	String name;
	private String server;
	private MavenSession session;
	private MojoExecution execution;
	private SettingsDecrypter decrypter;

	abstract void run(Commands commands) throws Failure;

	@Override
	public void execute() throws MojoFailureException {
		try {
			run(new Commands(target(), new Output(getLog()::info, getLog()::warn)));
		} catch (Failure e) {
			throw new MojoFailureException(Output.visible(e.getMessage()));
		}
	}

	/** On the command line, a goal runs once for all modules, after all of them have been built. */
	List<Path> projects() throws Failure {
		List<MavenProject> modules = execution.getSource() == MojoExecution.Source.CLI
			? session.getProjects() : List.of(session.getCurrentProject());
		List<Path> found = modules.stream().map(MavenProject::getBasedir)
			.filter(directory -> new File(directory, Project.FILE).exists()).map(File::toPath)
			.collect(Collectors.toList());

		if (found.size() > 1 && name != null)
			throw new Failure("several modules have a " + Project.FILE + ", so -Djsl.name needs " +
				"-pl MODULE");
		/* The commands explain that the file is missing. */
		return found.isEmpty() ? List.of(session.getCurrentProject().getBasedir().toPath()) : found;
	}

	/** A server that the user has chosen comes before the environment. */
	private Target target() throws Failure {
		String id = server != null ? server : DEFAULT_SERVER;
		String place = " of the server " + id + " in Maven's settings.xml";
		Server saved = decrypt(session.getSettings().getServer(id), place);
		Setting gateway = new Setting(configured(saved, "gateway"), "<gateway>" + place);
		Setting password = new Setting(saved.getPassword(), "<password>" + place);
		Setting cacert = new Setting(configured(saved, "cacert"), "<cacert>" + place);
		Setting url = Setting.ofEnvironment("JSL_GATEWAY");
		Setting token = Setting.ofEnvironment("JSL_TOKEN");

		if (server != null)
			return new Target(gateway,
				password.isSet() || !token.isSet() ? password : token, cacert);
		if (!url.isSet() && !gateway.isSet())
			return new Target(new Setting(null, "JSL_GATEWAY, or " + gateway.place + ","),
				token, cacert);
		/* The saved credential never goes to another gateway. */
		if (url.isSet() && !url.isSameUrl(gateway))
			return new Target(url, token,
				gateway.isSet() ? new Setting(null, cacert.place) : cacert);
		return new Target(gateway, token.isSet() ? token : password, cacert);
	}

	private Server decrypt(Server saved, String place) throws Failure {
		SettingsDecryptionResult result;

		if (saved == null)
			return new Server();
		result = decrypter.decrypt(new DefaultSettingsDecryptionRequest(saved));
		if (result.getProblems().stream().anyMatch(problem -> problem.getException() != null))
			throw new Failure("cannot decrypt the <password>" + place +
				"; check settings-security.xml");
		return result.getServer();
	}

	private static String configured(Server saved, String element) {
		Xpp3Dom configuration = (Xpp3Dom)saved.getConfiguration();
		Xpp3Dom child = configuration == null ? null : configuration.getChild(element);

		return child == null ? null : child.getValue();
	}
}
