// SPDX-License-Identifier: BSD-2-Clause
package app;

import java.io.File;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** An embedded database in the working directory, which is opened again for each request. */
class Database {
	/** Adds a note. Returns all notes, and the files of the open database. */
	static String append(String url, String note) throws SQLException {
		try (Connection connection = DriverManager.getConnection(url);
				Statement statement = connection.createStatement()) {
			statement.execute("CREATE TABLE IF NOT EXISTS notes (note VARCHAR(100))");
			PreparedStatement insert = connection.prepareStatement("INSERT INTO notes VALUES (?)");
			insert.setString(1, note);
			insert.execute();

			List<String> notes = new ArrayList<>();
			ResultSet rows = statement.executeQuery("SELECT note FROM notes ORDER BY note");
			while (rows.next()) {
				notes.add(rows.getString(1));
			}
			String[] files = new File(".").list((directory, name) -> name.startsWith("notes."));
			Arrays.sort(files);
			return notes + " in " + Arrays.toString(files);
		}
	}
}
