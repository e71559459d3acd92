/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_HTTP_EVENT_MEMORY_H
#define JSL_HTTP_EVENT_MEMORY_H

/** Let libevent reuse its small blocks of memory. Only one thread may use libevent. */
void event_memory_init(void);

#endif
