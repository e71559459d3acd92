/* SPDX-License-Identifier: BSD-2-Clause */
/* Profiles of JVMs; see profile.h. */

#include "config.h"

#include "runner/jvm/profile.h"

void jsl_runner__profile_make(enum jsl_runner__kind kind,
			      const struct jsl_runner__jdk *jdk,
			      const struct jsl_limits *l,
			      struct jsl_runner__profile *ret_profile)
{
	bool compiler = kind == JSL_VM_COMPILER;

	if (kind == JSL_VM_ARCHIVER) {
		/* It starts two JVMs, one after the other. */
		*ret_profile = (struct jsl_runner__profile){.kind = kind,
							    .jdk = jdk,
							    .memory_mb = 256,
							    .processes = 64,
							    .disk_mb = 64,
							    .inodes = 64,
							    .stack_mb = 1};
		return;
	}
	*ret_profile = (struct jsl_runner__profile){
		.kind = kind,
		.jdk = jdk,
		.memory_mb = compiler ? l->compile_memory_mb : l->memory_mb,
		/* The compiler is trusted; its time and its memory are limited. */
		.processes = compiler ? 1 : l->processes,
		.disk_mb = compiler ? 1 : l->disk_mb,
		.inodes = compiler ? 16 : l->inodes,
		.stack_mb = 1,
	};
}

bool jsl_runner__profile_is_same(const struct jsl_runner__profile *a,
				 const struct jsl_runner__profile *b)
{
	return a->kind == b->kind && a->jdk == b->jdk && a->memory_mb == b->memory_mb &&
	       a->processes == b->processes && a->disk_mb == b->disk_mb &&
	       a->inodes == b->inodes && a->stack_mb == b->stack_mb &&
	       a->junit == b->junit && a->bundle == b->bundle &&
	       a->unpacks == b->unpacks && a->in_task == b->in_task &&
	       a->files_id == b->files_id && a->has_sockets == b->has_sockets &&
	       a->is_server == b->is_server && a->network_id == b->network_id &&
	       a->launch_id == b->launch_id && a->streams == b->streams &&
	       a->hibernates == b->hibernates && a->volume_id == b->volume_id;
}

bool jsl_runner__profile_is_custom(const struct jsl_runner__profile *p)
{
	return p->bundle != NULL || p->files_id != 0 || p->network_id != 0 ||
	       p->application || p->volume_id != 0;
}

bool jsl_runner__profile_has_classes(const struct jsl_runner__profile *p)
{
	return (p->kind == JSL_VM_ARCHIVER ? p->archive_of : p->kind) == JSL_VM_RUN;
}
