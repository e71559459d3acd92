/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_ADMIN_MACHINES_H
#define JSL_GATEWAY_ADMIN_MACHINES_H

/* The routes below /machines and /invitations, and the probe of a load balancer. */

#include "app/gateway/core/exchange.h"

extern const struct jsl_field jsl_fields_remove_machine[]; /* its query */

void jsl_api_machines(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_drain_machine(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_resume_machine(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_remove_machine(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_invitations(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_invite(struct jsl_exchange *x, struct jsl_reader *r);
void jsl_api_revoke_invitation(struct jsl_exchange *x, struct jsl_reader *r);

/** GET /ready; @arg is the gateway. */
void jsl_api_ready(void *arg, struct jsl_http_req *req);

#endif
