// SPDX-License-Identifier: BSD-2-Clause
// Shows the lines with which Maven or Gradle deploys to this gateway.
import { request } from "../api.js";
import { showForm } from "../dialog.js";
import { el, small } from "../dom.js";

const FOLDER = "maven/jsl/jsl-maven-plugin";
const IS_LOCAL = /^(localhost|127(\.\d+){3}|\[::1\])$/.test(location.hostname);

const pom = (url, version) => `<pluginRepositories>
  <pluginRepository>
    <id>jsl-plugin</id>
    <url>${url}/maven</url>
  </pluginRepository>
</pluginRepositories>
<build>
  <plugins>
    <plugin>
      <groupId>jsl</groupId>
      <artifactId>jsl-maven-plugin</artifactId>
      <version>${version}</version>
      <extensions>true</extensions>
    </plugin>
  </plugins>
</build>`;

const settings = url => `<servers>
  <server>
    <id>jsl</id>
    <password>YOUR API KEY</password>
    <configuration><gateway>${url}</gateway></configuration>
  </server>
</servers>`;

const gradle = (url, version) => `repositories {
    maven {
        url = uri("${url}/maven")
        content { includeGroup("jsl") }
    }
}
val jsl = configurations.create("jsl")
dependencies { jsl("jsl:jsl-maven-plugin:${version}") }
tasks.register<JavaExec>("jslDeploy") {
    dependsOn("assemble")
    classpath = jsl
    args("deploy")
}`;

const program = (url, version) =>
	`curl -fo jsl.jar ${url}/${FOLDER}/${version}/jsl-maven-plugin-${version}.jar
java -jar jsl.jar deploy`;

/** Without HTTPS a browser has no clipboard, so the text is also selected. */
function snippet(title, text) {
	const lines = el(
		"pre",
		{ className: "fn-text", tabIndex: 0, role: "group", ariaLabel: title },
		text,
	);
	const button = el(
		"button",
		{ type: "button", className: "end", ariaLabel: `Copy: ${title}` },
		"Copy",
	);
	button.onclick = async () => {
		getSelection()?.selectAllChildren(lines);
		await navigator.clipboard?.writeText(text);
	};
	return el("div", "", el("div", "fn-marks", el("b", "", title), button), lines);
}

export async function showPlugin() {
	const response = await request(`${FOLDER}/maven-metadata.xml`, {}, 404);
	const version = (await response.text()).match(/<release>(.*)<\/release>/)?.[1];
	if (!version) throw Error("This gateway was built without the Maven plugin.");
	// A build runs the code that it downloads, so that code must not travel unprotected.
	const lacksHttps = location.protocol !== "https:" && !IS_LOCAL;
	const here = new URL(".", location.href).href.slice(0, -1);
	const url = lacksHttps ? `https://${location.hostname}` : here;
	await showForm({
		title: "Deploy from Maven or Gradle",
		content: [
			el(
				"p",
				"",
				"Add a jsl.json and these lines to your project, and run mvn package jsl:deploy.",
			),
			lacksHttps
				? el("p", "busy", `The lines work only if the gateway also serves ${url}.`)
				: "",
			snippet("In pom.xml", pom(url, version)),
			snippet("In ~/.m2/settings.xml", settings(url)),
			small(`For CI and for the following, set JSL_GATEWAY=${url} and JSL_TOKEN instead.`),
			snippet("In build.gradle.kts, for gradle jslDeploy", gradle(url, version)),
			snippet("Without a build tool", program(url, version)),
		],
	});
}
