/* SPDX-License-Identifier: BSD-2-Clause */

/**
 * One request to a function, which ends with a response or a failure. The packages http, lambda and
 * server pass a call to user code, and the package function reports its result. The bodies of
 * the request and the response may be streams, whose flow control is in Upload and Response.
 */
package jsl.agent.call;
