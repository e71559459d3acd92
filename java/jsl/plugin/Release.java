/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin;

import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Deploys a project, and prints the output of its start. */
final class Release {
	private static final int TIMEOUT_S = 3600; /* a volume is copied before the start */

	private final Gateway gateway;
	private final Project project;
	private final Output out;
	private final String name;
	private final String path;
	private final Set<String> printed = new HashSet<>();
	private String rolloutId = "";
	private String offset = "0";

	Release(Gateway gateway, Project project, Output out) {
		this.gateway = gateway;
		this.project = project;
		this.out = out;
		name = project.name();
		path = "/functions/" + Gateway.escape(name);
	}

	void run(boolean force) throws Failure, IOException, InterruptedException {
		Gateway.Response response;

		project.plan.list("messages").forEach(message -> out.warn(message.toString()));
		response = store(force, true);
		/* The cluster deletes a file that nothing has used for a while. */
		if (response.body.text("code").equals("no_file"))
			response = store(force, false);
		if (response.status / 100 != 2)
			throw failure(response);
		response.body.list("warnings").forEach(warning -> out.warn(warning.toString()));
		out.info(name + (response.status == 201 ? " is deployed as" : " stays at") + " version " +
			response.body.text("version"));
		printUrls(response.body);
	}

	private Gateway.Response store(boolean force, boolean skipsKnownFiles)
			throws Failure, IOException, InterruptedException {
		Map<String, Object> request =
			Code.upload(project, new Uploads(gateway, out, skipsKnownFiles), out);

		if (force)
			request.put("force", true);
		out.info("deploying " + name + " to " + gateway.target.url);
		return gateway.send(gateway.longRequest(path).timeout(Duration.ofSeconds(TIMEOUT_S))
			.header("Content-Type", "application/json")
			.PUT(BodyPublishers.ofByteArray(Value.format(request))), this::follow);
	}

	/** A failed poll is ignored, because the deployment itself reports any error. */
	private void follow() throws Failure, InterruptedException {
		Value response = gateway.tryGet(path + "/rollout?since=" + Gateway.escape(offset));
		Value rollout = response == null ? null : response.get("rollout");

		if (rollout == null || !rollout.exists())
			return;
		if (rollout.text("id").equals(rolloutId) || offset.equals("0")) {
			rollout.text("output").lines().forEach(this::print);
			offset = rollout.text("next");
		} else {
			offset = "0"; /* it belongs to the previous rollout */
		}
		rolloutId = rollout.text("id");
	}

	/** The prefix keeps a CI service from taking the line for one of its own commands. */
	private void print(String line) {
		printed.add(line);
		out.info(name + " | " + line);
	}

	private Failure failure(Gateway.Response response) throws Failure, InterruptedException {
		Value job = response.body.get("job");
		Set<String> known = Set.copyOf(printed);
		String message = gateway.refusal(response, name).getMessage();

		for (String part : List.of("stdout", "stderr", "trace"))
			job.text(part).lines().filter(line -> !known.contains(line)).forEach(this::print);
		if (job.get("message").exists())
			message = name + ": " + job.text("message") + "\n" + message;
		if (response.status == 400 || response.status == 403)
			message += "\n" + project.explain(response.body.text("detail"));
		return new Failure(message.strip());
	}

	/** Browsers need a host name: cookies and absolute links do not work below /fn/. */
	private void printUrls(Value function) {
		if (function.text("kind").matches("program|background"))
			return;
		out.info("it answers at " + gateway.target.url + function.text("path"));
		if (function.get("host").exists())
			out.info("and for browsers at " + gateway.target.urlOf(function.text("host")));
		for (Value domain : function.list("domains"))
			if (!domain.toString().contains("="))
				out.info("and for browsers at " + gateway.target.urlOf(domain.toString()));
		if (gateway.target.token.isSet() && function.text("access").equals("keys") &&
				!project.plan.get("request").get("access").exists())
			out.info("callers need an API key; to let anyone call it, add " +
				"\"access\": \"public\" to " + Project.FILE);
	}
}
