// SPDX-License-Identifier: BSD-2-Clause
package example.notes;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;

/** A line of text that belongs to one user. */
@Entity
public class Note {
	static final int MAX_LENGTH = 200;

	@Id
	@GeneratedValue(strategy = GenerationType.IDENTITY)
	private Long id;

	@Column(nullable = false)
	private String author;

	@Column(nullable = false, length = MAX_LENGTH)
	private String text;

	/** For JPA. */
	protected Note() {
	}

	Note(String author, String text) {
		this.author = author;
		this.text = text;
	}

	public String getText() {
		return text;
	}
}
