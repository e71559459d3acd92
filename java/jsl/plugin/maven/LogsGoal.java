/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin.maven;

import java.nio.file.Path;
import java.util.List;
import jsl.plugin.Commands;
import jsl.plugin.Failure;
import jsl.plugin.Project;

/** jsl:logs */
public final class LogsGoal extends Goal {
	private boolean follow;

	@Override
	void run(Commands commands) throws Failure {
		List<Path> projects = name != null ? List.of(Path.of("")) : projects();

		if (projects.size() > 1)
			throw new Failure("several modules have a " + Project.FILE + "; choose one with " +
				"-pl MODULE, or name its function with -Djsl.name=NAME");
		commands.logs(projects.get(0), name, follow);
	}
}
