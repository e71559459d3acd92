// SPDX-License-Identifier: BSD-2-Clause
package example.notes;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/**
 * Makes commits durable. Unlike PostgreSQL, H2 does not sync a commit, so a power cut could lose
 * a note that the user has already seen.
 */
@Component
class DatabaseFile {
	private final JdbcTemplate jdbc;
	private final boolean isUsed;

	DatabaseFile(JdbcTemplate jdbc, @Value("${spring.datasource.url}") String url) {
		this.jdbc = jdbc;
		this.isUsed = url.startsWith("jdbc:h2:file:");
	}

	/** Returns when all earlier commits are on the disk. */
	void sync() {
		if (isUsed) {
			jdbc.execute("CHECKPOINT SYNC");
		}
	}
}
