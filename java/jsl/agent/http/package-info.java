/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Passes calls to an HttpHandler by implementing the API of the JDK's HTTP server without sockets.
 * The adapters for Lambda and for servers share its limits for responses.
 */
package jsl.agent.http;
