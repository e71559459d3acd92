/* SPDX-License-Identifier: BSD-2-Clause */
/* Requests about machines; see machines.h. */

#include "config.h"

#include <string.h>

#include "app/client/api/machines.h"
#include "app/client/api/request.h"
#include "app/client/base/json.h"

json_t *client_machines_get(const struct client *c)
{
	client_autoreply struct client_reply reply = {0};
	struct client_retry retry = {0};

	client_send(c, (struct client_request){.path = "/machines"}, NULL, &retry,
		    &reply);
	if (reply.status != 404)
		return client_answer(c, &reply, "machines", "machines");
	(void)client_problem_since(c, &reply, "machines", "0.6");
	return NULL;
}

json_t *client_machine_find(const json_t *body, const char *id)
{
	const json_t *machines = json_object_get(body, "machines");
	char text[CLIENT_ID_MAX];

	for (size_t i = 0; i < json_array_size(machines); i++) {
		json_t *m = json_array_get(machines, i);

		if (strcmp(client_id_text(json_object_get(m, "id"), text),
			   id + strspn(id, "0")) == 0)
			return m;
	}
	return NULL;
}
