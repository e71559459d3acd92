/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The rounds of a handover; see handover.h.
 */

#include "config.h"

#include "app/functions/model/placement.h"
#include "app/functions/router/handover.h"
#include "app/store/model/features.h"
#include "base/rule.h"
#include "base/util.h"

#define ROUND_GAP_US UINT64_C(100000)
/* A worker that has just started gets this time to reply and to find the leader. */
#define UNCERTAIN_US UINT64_C(5000000)

static const struct jsl_handover_round new_round = {.last_score = UINT64_MAX};

/* The workers that a round has not asked yet. */
struct successors {
	size_t n;
	uint64_t first, first_score;
};

void jsl_handover_init(struct jsl_handover *h, uint64_t now_us, uint32_t instances)
{
	*h = (struct jsl_handover){
		.instances = instances, .progress_us = now_us, .round = new_round};
}

/* V2: the instance of a volume has no successor on another worker. */
static bool can_succeed(const struct jsl_node_info *member,
			const struct jsl_version_settings *version)
{
	return version->worker == 0 && jsl_placement_can_host(member, version->jdk) &&
	       !jsl_placement_is_draining(member) &&
	       jsl_placement_has_features(member->features,
					  version->needs | JSL_FEATURE_RELEASES);
}

static struct successors find_successors(const struct jsl_handover *h,
					 const struct jsl_version_settings *version,
					 const struct jsl_node_info *members, size_t n)
{
	struct successors found = {0};

	for (size_t i = 0; i < n; i++) {
		uint64_t score = jsl_placement_score(version->placement, members[i].id);

		if (score >= h->round.last_score || !can_succeed(&members[i], version))
			continue;
		found.n++;
		if (score >= found.first_score) {
			found.first = members[i].id;
			found.first_score = score;
		}
	}
	return found;
}

static void end_round(struct jsl_handover *h, uint64_t now_us)
{
	bool may_improve = h->round.uncertain && now_us < h->progress_us + UNCERTAIN_US;

	if (h->round.starting && JSL_RULE(W16_WAIT))
		h->progress_us = now_us;
	else if (h->round.placed > 0)
		h->state = JSL_HANDOVER_DONE;
	else if (!may_improve && JSL_RULE(W16_GIVE_UP))
		h->state = JSL_HANDOVER_FAILED;
	h->round = new_round;
	h->next_us = now_us + ROUND_GAP_US;
}

/* The part of the first of @n workers, after others have got @given of @total. */
static uint32_t next_part(uint32_t total, uint32_t given, size_t n)
{
	return n > 0 && given < total ? jsl_placement_part(total - given, 0, n) : 0;
}

uint64_t jsl_handover_next(struct jsl_handover *h, uint64_t now_us,
			   const struct jsl_version_settings *version,
			   const struct jsl_node_info *members, size_t n,
			   struct jsl_message_probe *ret_probe)
{
	uint32_t total = (uint32_t)jsl_max(h->instances, version->min_instances);
	struct successors successors;
	uint32_t part, wanted;

	if (h->state != JSL_HANDOVER_PENDING || now_us < h->next_us)
		return 0;
	successors = find_successors(h, version, members, n);
	part = next_part(version->max_instances, h->round.dealt, successors.n);
	wanted = (uint32_t)jsl_min(next_part(total, h->round.placed, successors.n), part);
	if (wanted == 0) {
		end_round(h, now_us);
		return 0;
	}
	h->round.last_score = JSL_RULE(W16_PASS) ? successors.first_score : 0;
	h->next_us = UINT64_MAX;
	h->probe = (struct jsl_message_probe){.number = version->number,
					      .rollout = version->rollout,
					      .wanted = wanted,
					      .part = part};
	*ret_probe = h->probe;
	return successors.first;
}

void jsl_handover_probed(struct jsl_handover *h, const struct jsl_message_answer *answer)
{
	uint32_t placed = h->probe.wanted, dealt = h->probe.part;

	h->next_us = 0;
	if (answer == NULL || answer->refusal == JSL_REFUSAL_UNKNOWN) {
		h->round.uncertain = true;
		return;
	}
	/* The worker is stopping too, or its starts fail. */
	if (answer->refusal == JSL_REFUSAL_UNABLE)
		return;
	if (answer->healthy < answer->ready)
		placed = dealt = (uint32_t)jsl_min(placed, answer->healthy);
	else if (answer->kind == JSL_ANSWER_REFUSED)
		placed = dealt = (uint32_t)jsl_min(placed, answer->instances);
	h->round.placed += placed;
	h->round.dealt += dealt;
	h->round.starting |= answer->healthy < placed;
}
