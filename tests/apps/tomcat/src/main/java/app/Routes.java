// SPDX-License-Identifier: BSD-2-Clause
package app;

import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.MultipartConfig;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;

/** The common routes as a servlet. */
@WebServlet({"/hello", "/upload", "/redirect", "/fail"})
@MultipartConfig
public class Routes extends HttpServlet {
	@Override
	protected void doGet(HttpServletRequest request, HttpServletResponse response)
			throws IOException {
		switch (request.getServletPath()) {
			case "/hello" -> {
				response.setContentType("application/json;charset=UTF-8");
				response.getWriter().printf("{\"hello\": \"%s on Java %d\"}",
						request.getParameter("name"), Runtime.version().feature());
			}
			case "/redirect" -> response.sendRedirect("/static.txt");
			default -> throw new IllegalStateException("deliberate failure");
		}
	}

	@Override
	protected void doPost(HttpServletRequest request, HttpServletResponse response)
			throws IOException, ServletException {
		response.setContentType("application/octet-stream");
		try (InputStream file = request.getPart("file").getInputStream()) {
			file.transferTo(response.getOutputStream());
		}
	}
}
