/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SPEC_JAR_PACK_H
#define JSL_SPEC_JAR_PACK_H

/*
 * A jar pack is a zip that takes the place of many libraries in the list `jars`, whose
 * length the protocol limits. jsl-client writes it, and Unpacker.java opens it.
 */

/* Its name in the list, by which the leader selects a worker that can open it (W10). */
#define JSL_JAR_PACK_NAME "maven/more.jars"

/*
 * Its first entry; the jars follow in the order of the class path. The name is absolute,
 * so no valid library has it, and an older worker refuses the pack and quotes the name.
 */
#define JSL_JAR_PACK_MARKER "/jar pack for jsl 0.5 or later/"

#endif
