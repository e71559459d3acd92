// SPDX-License-Identifier: BSD-2-Clause
package app;

import java.util.List;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

/** Customers in an H2 file. The list has all columns, so it shows the effect of a migration. */
@SpringBootApplication
@RestController
public class Main {
	private final JdbcTemplate jdbc;

	Main(JdbcTemplate jdbc) {
		this.jdbc = jdbc;
	}

	public static void main(String[] args) {
		SpringApplication.run(Main.class, args);
	}

	@PutMapping("/customers/{name}")
	void add(@PathVariable String name) {
		jdbc.update("INSERT INTO customer (name) VALUES (?)", name);
	}

	@GetMapping("/customers")
	List<Map<String, Object>> list() {
		return jdbc.queryForList("SELECT * FROM customer ORDER BY 1");
	}
}
