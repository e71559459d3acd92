/* SPDX-License-Identifier: BSD-2-Clause */
/* The store of a peer on a real loop; see store.h. */

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include <event2/event.h>
#include <event2/util.h>

#include <jsl/err.h>

#include "app/functions/model/placement.h"
#include "app/functions/model/settings.h"
#include "app/peer/files/disk_watch.h"
#include "app/peer/java.h"
#include "app/peer/ports.h"
#include "app/peer/store.h"
#include "app/store/model/features.h"
#include "app/store/model/sizes.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"

#define FILL_BYTES (1u << 20) /* of a snapshot, in one pass of the loop */

static struct jsl_store_time now(void)
{
	return (struct jsl_store_time){jsl_now_us(), jsl_wall_us() / 1000};
}

/* Adds a file to an FNV-1a hash. Returns false if there is no such file. */
static bool hash_file(uint64_t *hash, const char *path)
{
	FILE *f = fopen(path, "re");

	if (f == NULL)
		return false;
	for (int c; (c = getc(f)) != EOF;)
		*hash = (*hash ^ (uint64_t)c) * UINT64_C(0x100000001b3);
	fclose(f);
	return true;
}

/* CLOCK_BOOTTIME goes on until the next boot. A time namespace may shift it. */
static uint64_t name_clock(uint64_t id)
{
	uint64_t hash = id;

	if (!hash_file(&hash, "/proc/sys/kernel/random/boot_id"))
		return 0;
	(void)hash_file(&hash, "/proc/self/timens_offsets");
	return hash;
}

static void stop(void *arg, int err)
{
	struct peer_store *p = arg;
	const char *text =
		"the store is out of memory: lower journal-mb, or give the peer more";

	if (p->failed)
		return;
	if (err == JSL_E_VERSION)
		text = "the store has data of a later release: upgrade this peer";
	else if (err != -ENOMEM)
		text = "the store cannot read its data: memory is short, or the journal "
		       "is that of another program";
	p->failed = true;
	daemon_abort(p->owner, err, text);
}

/* S17. The journal is loaded before the peer exists, and nodes of 0.2 name no format. */
static void require_format(const struct peer_store *p)
{
	uint32_t format = jsl_store_format(p->store);

	if (p->peer != NULL && format > JSL_STORE_FORMAT_0_2)
		jsl_node_require_format(jsl_peer_node(p->peer), format);
}

/* After each call of the store. A timer that fires too early is set again. */
static void follow_up(struct peer_store *p)
{
	uint64_t at = jsl_store_deadline(p->store);
	int err = jsl_store_error(p->store);

	require_format(p);
	if (p->files != NULL)
		peer_files_poll(p->files);
	if (at < p->timer_us) {
		uint64_t now_us = jsl_now_us(), us = at > now_us ? at - now_us : 0;
		struct timeval tv = jsl_timeval(us);

		p->timer_us = at;
		err = event_add(p->timer, &tv) < 0 ? -ENOMEM : 0;
	}
	if (err < 0)
		stop(p, err);
}

/* ---- to the store ---- */

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	struct peer_store *p = arg;

	(void)fd;
	(void)what;
	p->timer_us = UINT64_MAX;
	jsl_store_timer(p->store, now());
	follow_up(p);
}

static void on_service(void *arg, const struct jsl_service_event *ev)
{
	struct peer_store *p = arg;

	jsl_store_event(p->store, now(), ev);
	follow_up(p);
}

static void apply(void *arg, const struct jsl_node_entry *entry)
{
	struct peer_store *p = arg;

	jsl_store_apply(p->store, now(), entry);
	follow_up(p);
}

static struct jsl_blob *save(void *arg)
{
	return jsl_store_save(((struct peer_store *)arg)->store);
}

static bool fill(void *arg, struct jsl_blob *snapshot)
{
	return jsl_store_fill(((struct peer_store *)arg)->store, snapshot, FILL_BYTES);
}

static void load(void *arg, struct jsl_blob *snapshot)
{
	jsl_store_load(((struct peer_store *)arg)->store, snapshot);
	follow_up(arg);
}

static void on_output(void *arg, struct jsl_queue_id run)
{
	jsl_store_output_changed(((struct peer_store *)arg)->store, run);
	follow_up(arg);
}

static void on_fit(void *arg, const char *why)
{
	struct peer_store *p = arg;

	jsl_store_set_unfit(p->store, why);
	host_set_fit(p->host, *why == '\0');
	follow_up(p);
}

/* ---- direct requests ---- */

static void on_request(void *arg, const struct jsl_node_request *request)
{
	struct peer_store *p = arg;

	if (!peer_transfers_take(&p->transfers, request))
		host_take(p->host, request);
}

static void on_request_cancelled(void *arg, uint64_t id)
{
	struct peer_store *p = arg;

	host_cancel(p->host, id);
	jsl_receiver_cancel(p->transfers.receiver, id);
}

/* ---- from the store. After a failed call, an event tells that link or session is gone
 * ---- */

static struct jsl_node *node_of(void *arg)
{
	return jsl_peer_node(((struct peer_store *)arg)->peer);
}

static int append(void *arg, struct jsl_blob *data)
{
	return jsl_node_append(node_of(arg), data, NULL, NULL);
}

static void ask(void *arg, struct jsl_blob *data)
{
	(void)jsl_service_ask(node_of(arg), data);
}

static void tell(void *arg, uint64_t session, uint64_t to, struct jsl_blob *data)
{
	(void)jsl_service_tell(node_of(arg), session, to, data);
}

static bool claim(void *arg, uint64_t session, uint32_t share)
{
	return jsl_service_claim(node_of(arg), session, share);
}

static void queue(void *arg, uint64_t session, const struct jsl_queue_message *m)
{
	(void)jsl_service_queue(node_of(arg), session, m);
}

static struct jsl_queue_leader_stats queue_stats(void *arg)
{
	struct jsl_node_stats stats;

	jsl_node_stats(node_of(arg), &stats);
	return stats.queue;
}

static void output(void *arg, struct jsl_queue_id run, Store__Output *to)
{
	const struct jsl_peer_output *o =
		jsl_peer_output(((struct peer_store *)arg)->peer, run);

	if (o == NULL)
		return;
	to->epoch = o->epoch;
	to->attempt = o->attempt;
	to->compiled = o->compiled;
	to->output.data = (uint8_t *)o->output.data;
	to->output.len = o->output.len;
	to->error_output.data = (uint8_t *)o->error_output.data;
	to->error_output.len = o->error_output.len;
	to->turns = (uint32_t *)o->turns;
	to->n_turns = o->n_turns;
}

static bool use_format(void *arg, uint32_t format)
{
	if (jsl_node_common_format(node_of(arg)) < format)
		return false;
	jsl_node_require_format(node_of(arg), format);
	return true;
}

static uint64_t lease_ms(void *arg)
{
	struct jsl_node_stats stats;

	jsl_node_stats(node_of(arg), &stats);
	return stats.lease_ms;
}

static bool has_worker(void *arg, uint64_t needs)
{
	return jsl_node_has_worker(node_of(arg), needs);
}

static void approve_change(void *arg, uint64_t session, uint64_t change)
{
	(void)jsl_service_approve_change(node_of(arg), session, change);
}

static int add_hosts(void *arg, const Store__Endpoint *e, struct jsl_rollout *to)
{
	size_t n = jsl_node_infos(node_of(arg), NULL, 0);
	jsl_autofree struct jsl_node_info *infos = calloc(n + 1, sizeof(*infos));
	uint64_t placement = jsl_version_settings_of(e).placement;
	uint64_t needs = e->needs | JSL_FEATURE_RELEASES;
	int r = 0;

	if (infos == NULL)
		return -ENOMEM;
	(void)jsl_node_infos(node_of(arg), infos, n);
	for (size_t i = 0; r == 0 && i < n; i++)
		if (jsl_placement_can_host(&infos[i], e->jdk) &&
		    !jsl_placement_is_draining(&infos[i]) &&
		    jsl_placement_has_features(infos[i].features, needs))
			r = jsl_rollout_add_worker(
				to, infos[i].id,
				jsl_placement_score(placement, infos[i].id));
	return r;
}

static void log_run(void *arg, const struct jsl_store_logged_run *run)
{
	host_log_run(((struct peer_store *)arg)->host, run);
}

static void warn(void *arg, const char *text)
{
	jsl_log_write(&((struct peer_store *)arg)->owner->log, JSL_LOG_WARN, "node", "%s",
		      text);
}

static void on_voters_changed(void *arg, enum jsl_node_change_end end)
{
	struct peer_store *p = arg;

	if (end != p->change_end && end != JSL_NODE_CHANGE_DONE)
		jsl_log_write(&p->owner->log, JSL_LOG_WARN, "node",
			      "cannot change the role of voter %" PRIu64 " yet: %s",
			      p->changing, jsl_node_change_str(end));
	p->change_end = end;
	p->changing = 0;
}

static void change_voters(void *arg, enum jsl_node_change change, uint64_t id)
{
	struct peer_store *p = arg;

	if (jsl_node_change(node_of(p), change, id, NULL, on_voters_changed, p) == 0)
		p->changing = id;
}

static bool is_changing_voters(void *arg)
{
	return ((const struct peer_store *)arg)->changing != 0;
}

static struct jsl_files_bounds file_bounds(const struct jsl_conf *conf)
{
	return (struct jsl_files_bounds){.file_bytes = (uint64_t)conf->jobs.file_mb << 20,
					 .all_bytes = (uint64_t)conf->jobs.files_mb << 20,
					 .reserve_bytes = jsl_conf_disk_reserve(conf)};
}

static int make_store(struct peer_store *p, struct daemon_node *owner)
{
	const struct jsl_conf *conf = owner->daemon->conf;
	static const struct jsl_store_io io = {
		append,	  ask,	       tell,	       claim,
		queue,	  queue_stats, output,	       use_format,
		lease_ms, has_worker,  approve_change, add_hosts,
		log_run,  warn,	       change_voters,  is_changing_voters};
	struct jsl_store_opts opts = {.io = &io,
				      .arg = p,
				      .id = owner->self->id,
				      .max_bytes = (uint64_t)conf->jobs.journal_mb << 20,
				      .keep_ms = conf->jobs.keep_ms,
				      .limits = conf->runner.limits,
				      .stack_mb = conf->runner.stack_mb,
				      .applications = conf->functions.applications,
				      .clock = name_clock(owner->self->id),
				      .files = file_bounds(conf),
				      .takeover_ms = conf->volumes.takeover_ms,
				      .default_disk = conf->volumes.default_disk,
				      .accepted_loss =
					      owner->daemon->options->accept_loss};

	evutil_secure_rng_get_bytes(&opts.seed, sizeof(opts.seed));
	*p = (struct peer_store){.owner = owner,
				 .store = jsl_store_new(&opts),
				 .journal = JSL_NODE_JOURNAL_INIT,
				 .timer = evtimer_new(owner->daemon->base, on_timer, p),
				 .timer_us = UINT64_MAX};
	p->journal.arg = p;
	p->journal.apply = apply;
	p->journal.save = save;
	p->journal.fill = fill;
	p->journal.load = load;
	p->journal.format = JSL_STORE_FORMAT;
	p->journal.approves_changes = 1;
	p->journal.state_max_mb = DAEMON_STATE_MAX_MB;
	p->journal.writer = daemon_part("JSL_WRITER", "jsl-writer", p->writer);
	p->journal.accept_loss = owner->daemon->options->accept_loss;
	return p->store != NULL && p->timer != NULL ? 0 : -ENOMEM;
}

static int watch_disk(struct peer_store *p)
{
	p->disk_watch = disk_watch_new(p->owner, jsl_peer_runner(p->peer),
				       jsl_file_cache_place(p->transfers.cache).disk);
	return p->disk_watch != NULL ? 0 : -ENOMEM;
}

static int make_files(struct peer_store *p, const char *data_dir)
{
	struct peer_files_opts opts = {.owner = p->owner,
				       .keeper = jsl_store_keeper(p->store),
				       .on_error = stop,
				       .arg = p};
	int r = peer_files_new(&p->files, &opts, data_dir);

	if (r == 0)
		r = peer_transfers_init(&p->transfers, p->owner, data_dir, p->files);
	if (r == 0)
		r = watch_disk(p);
	if (r == 0)
		r = host_open_logs(p->host, data_dir);
	if (r == 0)
		r = host_open_memos(p->host, data_dir);
	if (r < 0)
		return daemon_fail_start(p->owner->daemon->program, r,
					 "cannot keep files in %s: %s", data_dir,
					 jsl_strerror(r));
	return 0;
}

static uint64_t features_of(const struct jsl_conf *conf)
{
	uint64_t features =
		JSL_FEATURE_HANDLERS | JSL_FEATURE_FILES | JSL_FEATURE_WORLD |
		JSL_FEATURE_ANY_HOST | JSL_FEATURE_GRADING | JSL_FEATURE_VARIABLES |
		JSL_FEATURE_RELEASES | JSL_FEATURE_STREAMS | JSL_FEATURE_SERVICES |
		JSL_FEATURE_HIBERNATION | JSL_FEATURE_SAMPLES | JSL_FEATURE_PRODUCTS |
		JSL_FEATURE_VOLUMES | JSL_FEATURE_BACKGROUND | JSL_FEATURE_ACCESS_LOG |
		JSL_FEATURE_COPIES | JSL_FEATURE_MACHINES | JSL_FEATURE_COMMAND_OPTIONS |
		JSL_FEATURE_EXTRACT;

	if (conf->runner.loopback)
		features |= JSL_FEATURE_LOOPBACK;
	if (conf->functions.applications.enabled)
		features |= JSL_FEATURE_APPLICATIONS |
			    jsl_sizes_offered(host_instance_bytes_max(conf) >> 20);
	if (conf->functions.applications.allow_native)
		features |= JSL_FEATURE_NATIVE;
	return features;
}

int peer_store_init(struct peer_store *p, struct daemon_node *owner,
		    struct jsl_node_opts *node)
{
	char errmsg[JSL_CONF_ERRMSG_MAX] = "out of memory";
	struct jsl_runner_opts runner;
	struct java_parts parts;
	struct jsl_peer *peer;
	int r = -ENOMEM;

	node->journal = &p->journal;
	node->on_service = on_service;
	node->service_arg = p;
	node->features |= features_of(owner->daemon->conf);
	node->on_request = on_request;
	node->on_request_cancelled = on_request_cancelled;
	node->request_arg = p;
	java_opts(owner->daemon->conf, &parts, node->data_dir, &runner);
	runner.reserved = peer_ports_reserved;
	runner.reserved_arg = owner;
	peer_transfers_offer(&p->transfers, &runner);
	if (make_store(p, owner) == 0)
		p->host = host_new(owner, p->store);
	peer_services_init(&p->services, owner, &runner);
	if (p->host != NULL)
		r = jsl_peer_new(&peer, node, &runner, errmsg, sizeof(errmsg));
	if (r < 0)
		return daemon_fail_start(owner->daemon->program, r, "%s", errmsg);
	p->peer = peer;
	owner->node = jsl_peer_node(peer);
	require_format(p);
	r = make_files(p, node->data_dir);
	if (r != 0)
		return r;
	host_open_volumes(p->host, node->data_dir);
	if (host_start(p->host, peer) < 0)
		return daemon_fail_start(owner->daemon->program, -ENOMEM,
					 "out of memory");
	jsl_peer_observe(peer, on_output, on_fit, p);
	return 0;
}

void peer_store_leave(struct peer_store *p)
{
	jsl_receiver_stop(p->transfers.receiver);
	host_leave(p->host);
}

void peer_store_deinit(struct peer_store *p)
{
	peer_services_deinit(&p->services);
	host_free(p->host);
	disk_watch_free(p->disk_watch);
	peer_transfers_deinit(&p->transfers);
	peer_files_free(jsl_steal(&p->files));
	jsl_peer_free(p->peer);
	if (p->timer != NULL)
		event_free(p->timer);
	jsl_store_free(p->store);
}
