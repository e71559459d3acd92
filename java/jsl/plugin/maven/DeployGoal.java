/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin.maven;

import java.nio.file.Path;
import jsl.plugin.Commands;
import jsl.plugin.Failure;

/** jsl:deploy */
public final class DeployGoal extends Goal {
	private boolean force;

	@Override
	void run(Commands commands) throws Failure {
		for (Path project : projects())
			commands.deploy(project, name, force);
	}
}
