// SPDX-License-Identifier: BSD-2-Clause
package app

import io.ktor.http.ContentType
import io.ktor.http.content.PartData
import io.ktor.server.engine.embeddedServer
import io.ktor.server.http.content.staticResources
import io.ktor.server.netty.Netty
import io.ktor.server.request.receiveMultipart
import io.ktor.server.response.respondBytes
import io.ktor.server.response.respondRedirect
import io.ktor.server.response.respondText
import io.ktor.server.routing.get
import io.ktor.server.routing.post
import io.ktor.server.routing.routing
import io.ktor.utils.io.toByteArray

/** The common routes on Ktor. */
fun main() {
	embeddedServer(Netty, port = System.getenv("PORT")?.toInt() ?: 8080) {
		routing {
			get("/hello") {
				val text = "${call.parameters["name"]} on Java ${Runtime.version().feature()}"
				call.respondText("""{"hello": "$text"}""", ContentType.Application.Json)
			}
			post("/upload") {
				val file = call.receiveMultipart().readPart() as PartData.FileItem
				call.respondBytes(file.provider().toByteArray())
			}
			get("/redirect") { call.respondRedirect("/static.txt") }
			get("/fail") { error("deliberate failure") }
			staticResources("/", "static")
		}
	}.start(wait = true)
}
