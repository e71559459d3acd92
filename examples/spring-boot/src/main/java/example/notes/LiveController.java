// SPDX-License-Identifier: BSD-2-Clause
package example.notes;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseBody;

/** Serves the page with the clock and the chat, and hashes its uploads as they arrive. */
@Controller
class LiveController {
	@GetMapping("/live")
	String page() {
		return "live";
	}

	@PostMapping(path = "/checksum", produces = "text/plain")
	@ResponseBody
	String checksum(InputStream body) throws IOException, NoSuchAlgorithmException {
		var digest = MessageDigest.getInstance("SHA-256");
		long size = new DigestInputStream(body, digest).transferTo(OutputStream.nullOutputStream());
		return size + " bytes, SHA-256 " + HexFormat.of().formatHex(digest.digest());
	}
}
