/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_HEAP_H
#define JSL_BASE_HEAP_H

/*
 * glibc returns the top of its heap to the kernel above twice the largest block that it
 * has unmapped (mallopt(3)). A transfer that allocates only small parts would therefore
 * fault all pages of each window again. mallopt() itself would stop that threshold from
 * growing for other work.
 */

#include <stdlib.h>

/** Lets the allocator keep twice @bytes of freed memory. This touches none of them. */
static inline void jsl_heap_keep_mapped(size_t bytes)
{
	void *volatile block = malloc(bytes);

	free(block);
}

#endif
