/* SPDX-License-Identifier: BSD-2-Clause */
/* The health of an instance; see health.h. */

#include "config.h"

#include "runner/instance/health.h"

enum { FAILED_PROBES = 3, TIMEOUTS = 3, SILENCE_MS = 60000 };

/* As in HealthCheck.java. Adding these up leaves out pauses and sleeps. */
enum { INTERVAL_MS = 2000, PROBE_TIMEOUT_MS = 5000 };

void jsl_runner__health_probed(struct jsl_runner__health *h, uint32_t result,
			       bool has_volume)
{
	if (result == JSL_PROBE_UNANSWERED)
		h->silent_ms += INTERVAL_MS + PROBE_TIMEOUT_MS;
	else if (result == JSL_PROBE_REFUSED || result == JSL_PROBE_CLOSED)
		h->silent_ms += INTERVAL_MS;
	else
		h->silent_ms = 0;
	/* V2. Without a volume, an unhealthy instance gets a successor anyway. */
	if (has_volume && h->silent_ms >= SILENCE_MS)
		jsl_runner__health_degrade(h, JSL_RUNNER__SILENT);
	h->probe = result;
	if (result >= 200 && result < 300)
		h->failed_probes = 0;
	else if (h->failed_probes < FAILED_PROBES)
		h->failed_probes++;
}

/* The agent can close the connection to a server, but cannot stop a handler's thread. */
bool jsl_runner__health_timed_out(struct jsl_runner__health *h, bool is_server)
{
	if (is_server && ++h->timeouts < TIMEOUTS)
		return false;
	jsl_runner__health_degrade(h,
				   is_server ? JSL_RUNNER__TIMEOUTS : JSL_RUNNER__STUCK);
	return true;
}

void jsl_runner__health_degrade(struct jsl_runner__health *h, const char *why)
{
	if (h->degraded == NULL)
		h->degraded = why;
}

bool jsl_runner__health_pop_change(struct jsl_runner__health *h, bool *ret_healthy)
{
	if (h->failed_probes != (h->told_unhealthy ? 0 : FAILED_PROBES))
		return false;
	*ret_healthy = h->told_unhealthy;
	h->told_unhealthy = !h->told_unhealthy;
	return true;
}

bool jsl_runner__health_pop_degraded(struct jsl_runner__health *h)
{
	if (h->degraded == NULL || h->told_degraded)
		return false;
	h->told_degraded = true;
	return true;
}
