/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin.maven;

import org.apache.maven.AbstractMavenLifecycleParticipant;
import org.apache.maven.execution.MavenSession;

/**
 * Maven turns each environment variable into a property, and with -X the resources plugin prints
 * all properties. This removes JSL_TOKEN from them before any plugin runs.
 */
public final class TokenFilter extends AbstractMavenLifecycleParticipant {
	@Override
	public void afterProjectsRead(MavenSession session) {
		session.getSystemProperties().remove("env.JSL_TOKEN");
	}
}
