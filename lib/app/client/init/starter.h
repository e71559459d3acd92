/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_INIT_STARTER_H
#define JSL_CLIENT_INIT_STARTER_H

/* The name and the first handler of a new function. */

/** A function name (given) that resembles @text, and is also valid as a host name. */
char *client_starter_name(const char *text);

/** The class name (given) for the handler of the function @name. */
char *client_starter_class(const char *name);

/** The source code (given) of that handler. */
char *client_starter_source(const char *name);

#endif
