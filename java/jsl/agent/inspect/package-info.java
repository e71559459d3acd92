/* SPDX-License-Identifier: BSD-2-Clause */

/** Reports the heap use of an instance, and takes its heap dumps and profiles (W33). */
package jsl.agent.inspect;
