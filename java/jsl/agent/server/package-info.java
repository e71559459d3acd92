/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * Passes calls to a program that listens on $PORT in this JVM. The agent waits until the port
 * accepts connections, and then acts as an HTTP/1.1 client.
 */
package jsl.agent.server;
