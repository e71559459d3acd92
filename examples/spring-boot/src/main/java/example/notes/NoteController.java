// SPDX-License-Identifier: BSD-2-Clause
package example.notes;

import java.security.Principal;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.server.ResponseStatusException;

/** Shows the newest notes of the user who is logged in, and adds new ones. */
@Controller
class NoteController {
	private final NoteRepository notes;
	private final DatabaseFile file;

	NoteController(NoteRepository notes, DatabaseFile file) {
		this.notes = notes;
		this.file = file;
	}

	@GetMapping("/")
	String list(Principal user, Model model) {
		model.addAttribute("user", user.getName());
		model.addAttribute("count", notes.countByAuthor(user.getName()));
		model.addAttribute("notes", notes.findTop20ByAuthorOrderByIdDesc(user.getName()));
		model.addAttribute("maxLength", Note.MAX_LENGTH);
		return "notes";
	}

	@PostMapping("/notes")
	String add(Principal user, @RequestParam String text) {
		if (text.isBlank() || text.length() > Note.MAX_LENGTH) {
			throw new ResponseStatusException(HttpStatus.BAD_REQUEST,
					"A note must have 1 to " + Note.MAX_LENGTH + " characters.");
		}
		notes.save(new Note(user.getName(), text));
		file.sync();
		return "redirect:/";
	}
}
