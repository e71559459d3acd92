/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decodes the input as a request on the enrollment port, and as the reply to it.
 *
 * Only the machine that has used an invitation gets the credentials with it, and only
 * until it expires or the machine is removed (M2). A claim must have a valid address,
 * because the cluster stores and shows it. No file of a reply may leave its place (M7),
 * and its settings must be safe to write as a configuration file.
 */

#include "config.h"

#include <string.h>

#include "app/peer/machines/answers.h"
#include "app/peer/machines/shared.h"
#include "app/store/model/machines.h"
#include "base/cleanup.h"
#include "base/format.h"
#include "base/util.h"
#include "fuzz.h"

enum { NOW_MS = 1000, MEMBER = 1, REMOVED, MACHINES = REMOVED };

static const char claimants[MACHINES][JSL_STORE_HASH_LEN + 1] = {
	"the claimant of a current member", "the claimant of a former machine"};

/* @user has used the invitation, unless it is 0. */
static enum answer_action decide(const Enroll__Request *request, uint64_t user,
				 uint64_t expires_ms)
{
	Store__Machine machines[MACHINES], *list[MACHINES];
	Store__Invitation i = {
		.expires = expires_ms, .has_machine = user != 0, .machine = user};
	struct answer a = {.invitation = &i, .reply.time = NOW_MS};
	enum answer_action action;

	for (size_t k = 0; k < MACHINES; k++) {
		machines[k] = (Store__Machine){
			.id = k + 1,
			.state = k + 1 == MEMBER ? JSL_MACHINE_STATE(ACTIVE)
						 : JSL_MACHINE_STATE(REMOVED),
			.has_claimant = true,
			.claimant = {JSL_STORE_HASH_LEN, (uint8_t *)claimants[k]}};
		list[k] = &machines[k];
	}
	action = answer_decide(&a, &(Store__Machines){.of = list, .n_of = MACHINES},
			       request);
	MUST((action == ANSWER_REFUSE) == (a.reply.refusal != NULL));
	return action;
}

static void check_request(const Enroll__Request *request)
{
	enum answer_action unused = decide(request, 0, NOW_MS + 1);
	struct jsl_addr addr;

	MUST(unused != ANSWER_SHARE);
	if (unused != ANSWER_REFUSE)
		MUST(request->n_addresses <= CHANNEL_ADDRESSES);
	if (unused == ANSWER_CLAIM)
		MUST(request->n_addresses > 0 &&
		     jsl_addr_parse(&addr, request->addresses[0]) == 0);
	if (decide(request, MEMBER, NOW_MS + 1) != ANSWER_REFUSE)
		MUST(request->claimant.len == JSL_STORE_HASH_LEN &&
		     memcmp(request->claimant.data, claimants[0], JSL_STORE_HASH_LEN) ==
			     0);
	MUST(decide(request, REMOVED, NOW_MS + 1) == ANSWER_REFUSE);
	MUST(decide(request, 0, NOW_MS) == ANSWER_REFUSE);
	MUST(decide(request, MEMBER, NOW_MS) == ANSWER_REFUSE);
}

static void check_file(const char *name)
{
	jsl_autofree char *framed = jsl_format("%s/", name);

	MUST(framed != NULL);
	for (size_t i = 0; i < SHARED_PLACES; i++) {
		const char *rest = shared_rest(&shared_places[i], name);

		if (rest == NULL)
			continue;
		MUST(strstr(framed, "/../") == NULL);
		MUST(shared_places[i].is_dir ? rest[0] == '/' : rest[0] == '\0');
	}
}

/* The file must have the key of the setting, and no section that the setting lacks. */
static void check_setting(const char *setting)
{
	jsl_autofree char *name = strndup(setting, strcspn(setting, "="));
	jsl_autofree char *text = NULL, *line = NULL;
	size_t len;

	if (!jsl_conf_is_setting(setting))
		return;
	MUST(name != NULL && strchr(name, '.') != NULL);
	line = jsl_format("\t%s = ", strrchr(name, '.') + 1);
	MUST(line != NULL && jsl_conf_render(&setting, 1, &text, &len) == 0);
	MUST(strstr(text, line) != NULL);
	MUST(strstr(text, "jdk") == NULL || strstr(setting, "jdk") != NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const ProtobufCBinaryData bytes = {size, (uint8_t *)data};
	jsl_autorelease Enroll__Request *request =
		jsl_store_unpack(&enroll__request__descriptor, bytes);
	jsl_autorelease Enroll__Reply *reply =
		jsl_store_unpack(&enroll__reply__descriptor, bytes);
	const Enroll__Shared *shared = reply != NULL ? reply->shared : NULL;

	if (request != NULL) {
		Enroll__Request current =
			*request; /* so that the corpus fits each release */

		current.version = (char *)PACKAGE_VERSION;
		check_request(request);
		check_request(&current);
	}
	for (size_t i = 0; shared != NULL && i < shared->n_files; i++)
		check_file(shared->files[i]->name);
	for (size_t i = 0; shared != NULL && i < shared->n_settings; i++)
		check_setting(shared->settings[i]);
	return 0;
}
