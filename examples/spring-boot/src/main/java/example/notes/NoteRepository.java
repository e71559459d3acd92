// SPDX-License-Identifier: BSD-2-Clause
package example.notes;

import java.util.List;
import org.springframework.data.repository.CrudRepository;

/** Spring Data derives the queries from the names of these methods. */
interface NoteRepository extends CrudRepository<Note, Long> {
	List<Note> findTop20ByAuthorOrderByIdDesc(String author);

	long countByAuthor(String author);
}
