/* SPDX-License-Identifier: BSD-2-Clause */
/* Machines as JSON; see machine.h. */

#include "config.h"

#include <inttypes.h>
#include <string.h>

#include "app/gateway/render/machine.h"
#include "app/gateway/render/store.h"
#include "app/store/model/features.h"
#include "base/util.h"

static const char *state_of(const Store__MachineView *v)
{
	switch (v->machine->state) {
	case JSL_MACHINE_STATE(ENROLLED): return "enrolled";
	case JSL_MACHINE_STATE(ACTIVE): return "active";
	case JSL_MACHINE_STATE(DRAINED): return v->is_busy ? "draining" : "drained";
	case JSL_MACHINE_STATE(REMOVED): return "removed";
	default: return "removing";
	}
}

static bool has_gateway(const char *address, const struct jsl_node_info *infos, size_t n)
{
	struct jsl_addr addr;

	if (address == NULL || jsl_addr_parse(&addr, address) < 0)
		return false;
	for (size_t i = 0; i < n; i++)
		if ((infos[i].features & JSL_FEATURE_HANDLERS) == 0 &&
		    infos[i].slots == 0 &&
		    memcmp(infos[i].addr.ip, addr.ip, sizeof(addr.ip)) == 0)
			return true;
	return false;
}

static json_t *roles_of(const Store__MachineView *v, bool is_gateway)
{
	bool is_worker = v->is_up && (v->report == NULL || v->report->is_worker);
	const char *const names[] = {
		v->leads ? "leader" : NULL, v->votes ? "voter" : NULL,
		is_worker ? "worker" : NULL, is_gateway ? "gateway" : NULL};
	json_t *roles = json_array();

	for (size_t i = 0; i < JSL_COUNT(names); i++)
		if (names[i] != NULL && !jsl_machine_is_removed(v->machine))
			jsl_json_append(&roles, json_string(names[i]));
	return roles;
}

/* A rotation waits for this. It is the start of the SHA-256 of the file. */
static void add_secret_hash(json_t **o, const Store__MachineReport *report)
{
	for (size_t i = 0; report != NULL && i < report->n_settings; i++)
		if (strcmp(report->settings[i]->name, "the file secret") == 0)
			jsl_json_set(
				o, "secret_hash",
				json_sprintf("%016" PRIx64, report->settings[i]->hash));
}

static json_t *render(const Store__MachineView *v, const struct jsl_node_info *infos,
		      size_t n)
{
	const char *address =
		v->report != NULL ? v->report->address : v->machine->address;
	json_t *volumes = jsl_json_texts(v->volumes, v->n_volumes), *o;

	o = json_pack("{s:o,s:s,s:b,s:o,s:s?,s:s?,s:o}", "id",
		      jsl_json_integer(v->machine->id), "state", state_of(v), "up",
		      v->is_up, "roles", roles_of(v, has_gateway(address, infos, n)),
		      "address", address, "version",
		      v->report != NULL ? v->report->version : NULL, "volumes", volumes);
	jsl_json_set(&o, "disks", jsl_json_texts(v->disks, v->n_disks));
	if (v->load != NULL) {
		jsl_json_set(&o, "memory_mb", jsl_json_integer(v->load->memory_mb));
		jsl_json_set(&o, "used_mb", jsl_json_integer(v->load->used_mb));
		jsl_json_set(&o, "functions", jsl_json_integer(v->load->functions));
	}
	add_secret_hash(&o, v->report);
	if (v->problem != NULL)
		jsl_json_set(&o, "problem", jsl_json_text(v->problem));
	return o;
}

/* A list leaves out the removed machines that no longer matter. */
json_t *jsl_render_machines(const Store__RpcReply *reply,
			    const struct jsl_node_info *infos, size_t n)
{
	json_t *array = json_array();

	for (size_t i = 0; i < reply->n_machines; i++) {
		const Store__MachineView *v = reply->machines[i];

		if (v->machine->state != JSL_MACHINE_STATE(REMOVED) || v->is_up ||
		    v->n_volumes > 0 || v->n_disks > 0 || reply->n_machines == 1)
			jsl_json_append(&array, render(v, infos, n));
	}
	return array;
}

json_t *jsl_render_invitation(const Store__Invitation *i)
{
	return json_pack("{s:o,s:o,s:o}", "id", json_sprintf("%08" PRIx32, i->id),
			 "expires", jsl_render_time(i->expires), "machine",
			 i->has_machine ? jsl_json_integer(i->machine) : json_null());
}
