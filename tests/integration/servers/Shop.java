/* SPDX-License-Identifier: BSD-2-Clause */
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.locks.LockSupport;
import org.apache.catalina.Context;
import org.apache.catalina.startup.Tomcat;

/** An ordinary application with embedded Tomcat. It knows nothing of jsl, and serves on $PORT. */
public class Shop extends HttpServlet {
	private static final long serialVersionUID = 1;

	public static void main(String[] args) throws Exception {
		Tomcat tomcat = new Tomcat();
		Context context;

		tomcat.setBaseDir(Files.createTempDirectory("shop").toString());
		tomcat.setPort(Integer.parseInt(System.getenv("PORT")));
		tomcat.getConnector().setProperty("address", "127.0.0.1");
		context = tomcat.addContext("", null);
		context.addServletContainerInitializer((classes, servlets) -> load(), null);
		Tomcat.addServlet(context, "shop", new Shop()).addMapping("/");
		tomcat.start();
		tomcat.getServer().await();
	}

	/** Tomcat has opened its port by now. */
	private static void load() {
		if (System.getenv("BROKEN") == null)
			return;
		LockSupport.parkNanos(3_000_000_000L);
		throw new IllegalStateException("wrong password");
	}

	@Override
	protected void doGet(HttpServletRequest request, HttpServletResponse response)
			throws IOException {
		if (request.getServletPath().equals("/old")) {
			response.sendRedirect("/?moved");
			return;
		}
		response.setContentType("text/plain");
		response.getWriter().write("hello, " + request.getQueryString() + "\n");
	}

	@Override
	protected void doPost(HttpServletRequest request, HttpServletResponse response)
			throws IOException {
		request.getInputStream().transferTo(response.getOutputStream());
	}
}
