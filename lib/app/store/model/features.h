/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_FEATURES_H
#define JSL_STORE_MODEL_FEATURES_H

/*
 * The bits of jsl_node_opts.features in a cluster of jsl-peer and jsl-gateway. Only a
 * worker that announces a feature gets the work that needs it (W10). Nodes of 0.2
 * announce none. A bit never changes its meaning.
 */

#include <stdint.h>

/* The worker finds handlers in sources, runs them as jobs, and keeps instances. */
#define JSL_FEATURE_HANDLERS UINT64_C(1)
/* The worker fetches the stored files of a spec, and shows them to its sandboxes. */
#define JSL_FEATURE_FILES UINT64_C(2)
/* The worker knows jsl_spec.env, jsl_spec.network and jsl_spec.server. */
#define JSL_FEATURE_WORLD UINT64_C(4)
/* The worker has `runner { loopback = yes }`, so it accepts jsl_spec.loopback. */
#define JSL_FEATURE_LOOPBACK UINT64_C(8)
/* The worker knows ignore_case, support, junit, checker and collect of jsl_spec. */
#define JSL_FEATURE_GRADING UINT64_C(16)
/* The worker runs applications in their own profile: see jsl_spec.application. */
#define JSL_FEATURE_APPLICATIONS UINT64_C(32)
/* The worker permits native libraries, so it accepts jsl_spec.native. */
#define JSL_FEATURE_NATIVE UINT64_C(64)
/* The worker honours the variables that have a mark in the message Variables. */
#define JSL_FEATURE_VARIABLES UINT64_C(128)
/* The worker starts candidates (W14), and honours health_path and shutdown_ms. */
#define JSL_FEATURE_RELEASES UINT64_C(256)
/* The worker takes and returns the streams of calls (W21). */
#define JSL_FEATURE_STREAMS UINT64_C(512)
/* The worker knows jsl_spec.services, or the gateway serves their connections (W22). */
#define JSL_FEATURE_SERVICES UINT64_C(1024)
/* The worker honours `hibernate`, at least by freezing an idle instance. */
#define JSL_FEATURE_HIBERNATION UINT64_C(2048)
/* The worker knows jsl_spec.only_samples. */
#define JSL_FEATURE_SAMPLES UINT64_C(4096)
/* The worker knows health_port and plain_env of jsl_spec, and packs of jars. */
#define JSL_FEATURE_PRODUCTS UINT64_C(8192)
/* The worker knows volumes. It takes them only after a DiskReport (V1). */
#define JSL_FEATURE_VOLUMES UINT64_C(16384)
/* The worker runs background services and commands (W29, W30). */
#define JSL_FEATURE_BACKGROUND UINT64_C(32768)
/* The worker takes the lines of access logs (W32). */
#define JSL_FEATURE_ACCESS_LOG UINT64_C(65536)
/* The worker forgets snapshots, starts a lost volume empty (V6, V7), and knows V13. */
#define JSL_FEATURE_COPIES UINT64_C(131072)
/* The peer accepts invitations, can be drained, and returns echoes (M2, M3, M5). */
#define JSL_FEATURE_MACHINES UINT64_C(262144)
/* The gateway fetches ACME challenges from the reverse proxy on its machine. */
#define JSL_FEATURE_CHALLENGES UINT64_C(524288)
/* The worker accepts "*:PORT" in jsl_spec.network. */
#define JSL_FEATURE_ANY_HOST UINT64_C(16777216)
/* The worker knows the variables, JVM options and input of a command (W30). */
#define JSL_FEATURE_COMMAND_OPTIONS UINT64_C(33554432)
/* The worker knows jsl_spec.extract. */
#define JSL_FEATURE_EXTRACT UINT64_C(67108864)
/* One bit for each size of an application that fits into the worker; see sizes.h. */
#define JSL_FEATURE_SIZES (UINT64_MAX << 32)

#endif
