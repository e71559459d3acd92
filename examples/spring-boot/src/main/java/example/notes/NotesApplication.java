// SPDX-License-Identifier: BSD-2-Clause
package example.notes;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** A notebook behind a login form. Spring Boot's defaults provide the form and the session. */
@SpringBootApplication
public class NotesApplication {
	public static void main(String[] args) {
		SpringApplication.run(NotesApplication.class, args);
	}
}
