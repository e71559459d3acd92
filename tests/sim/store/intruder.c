/* SPDX-License-Identifier: BSD-2-Clause */
/* A function with a secret, and another key that wants it; see intruder.h. */

#include "intruder.h"
#include "sim.h"

#define NAME "vault"

static struct sim_line owner, intruder, admin;

static void on_reply(void *arg, const Store__RpcReply *a)
{
	struct sim_line *line = arg;

	(void)a;
	line->gateway = NULL;
}

static struct sim_draft *change(void)
{
	uint64_t what = sim_between(0, 7);
	struct sim_draft *d = sim_draft_job("two", what < 4 ? "plain" : NULL, NULL);

	d->rpc.kind = what == 7 ? KIND(DELETE_FUNCTION) : KIND(DEPLOY);
	d->rpc.name = (char *)NAME;
	d->request.limits = NULL;
	sim_add_variable(d, "KEY", what % 2 == 0 ? SIM_SECRET : NULL);
	return what < 4 && sim_between(0, 1) == 0 ? sim_with_option(d) : d;
}

static struct sim_draft *hosting(void)
{
	struct sim_draft *d = sim_draft_key("two");

	d->rpc.kind = KIND(PUT_KEY_WITH_HOSTING);
	JSL_STORE_SET(&d->key, hosting, sim_between(0, 2) != 0);
	return d;
}

/* The delay lets the owner set the variable before the job runs. */
static struct sim_draft *attempt(void)
{
	static ProtobufCBinaryData arg;
	static Store__Args args = STORE__ARGS__INIT;
	uint64_t what = sim_between(0, 2);
	struct sim_draft *d =
		sim_draft_job("one", what == 0 ? "salted" : NULL, "1 1 " SIM_UNTRACKED);

	args.of = &arg;
	args.n_of = 1;
	d->request.function = (char *)NAME;
	d->request.args = what == 1 ? &args : NULL;
	JSL_STORE_SET(&d->request, delay_ms, (uint32_t)sim_between(0, 3000));
	return d;
}

void intruder_act(void)
{
	if (sim_between(0, 30) == 0 && sim_take_line(&owner))
		sim_send(owner.gateway, change(), 0, on_reply, &owner);
	if (sim_between(0, 30) == 0 && sim_take_line(&intruder))
		sim_send(intruder.gateway, attempt(), 0, on_reply, &intruder);
	if (sim_between(0, 60) == 0 && sim_take_line(&admin))
		sim_send(admin.gateway, hosting(), 0, on_reply, &admin);
}

void intruder_init(void)
{
	owner = intruder = admin = (struct sim_line){0};
}
