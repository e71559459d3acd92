/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_PACK_H
#define JSL_FUNCTIONS_PACK_H

/* The direct requests that are messages of proto/functions.proto. */

#include "app/functions/model/message.h"
#include "functions.pb-c.h"

/** A request (given) with the byte @kind and then @message, or NULL without memory. */
struct jsl_blob *jsl_message_pack(uint8_t kind, const ProtobufCMessage *message);

#endif
