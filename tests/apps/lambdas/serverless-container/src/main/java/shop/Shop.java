// SPDX-License-Identifier: BSD-2-Clause
package shop;

import java.util.List;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.CookieValue;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
@RestController
public class Shop {
	public record Order(String item, int count) { }

	@GetMapping(path = "/items/{name}", produces = "text/plain;charset=UTF-8")
	public String item(@PathVariable String name, @RequestParam List<String> tag) {
		return name + " " + tag;
	}

	@PostMapping("/orders")
	public ResponseEntity<Order> order(@RequestBody Order order) {
		return ResponseEntity.status(201).body(order);
	}

	@PostMapping(path = "/bytes", produces = "application/octet-stream")
	public byte[] bytes(@RequestBody byte[] body) {
		return body;
	}

	@PostMapping("/login")
	public ResponseEntity<String> login(@RequestParam String user, @CookieValue String theme) {
		return ResponseEntity.ok().header("Set-Cookie", "a=1", "b=2").body(user + " " + theme);
	}
}
