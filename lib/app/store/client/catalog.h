/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_CLIENT_CATALOG_H
#define JSL_STORE_CLIENT_CATALOG_H

/*
 * A node's copy of the endpoints: all that it needs to route and to check the calls of
 * functions without the leader. It does no I/O and reads no clock. A gateway gets its
 * catalog from jsl_store_client_catalog(), and a worker from jsl_store_catalog().
 *
 * W1. The node subscribes at each leader, and acknowledges each page of changes
 * (publisher.h). A worker fetches the code of one version at a time, and repeats the open
 * fetch to each new leader.
 *
 * S29. Changes are held back until a page says that the node has them all. So readers
 * always see one state of a leader, and never half of a change.
 */

#include <jsl/service.h>

#include "app/store/model/codec.h"
#include "base/list.h"

#define JSL_CATALOG_VALID_US UINT64_C(300000000) /* without a leader */

struct jsl_catalog;

/* ---- reading. An endpoint is borrowed until the next event of the service ---- */

/** @version 0: the newest. NULL if there is none. It allocates nothing. */
const Store__Endpoint *jsl_catalog_find(const struct jsl_catalog *c, const char *name,
					uint64_t version);
/** Likewise, but an @alias that is not NULL stands in place of @version. */
const Store__Endpoint *jsl_catalog_select(const struct jsl_catalog *c, const char *name,
					  uint64_t version, const char *alias);
/** The newest endpoint of the function that has the custom domain @host, or NULL. */
const Store__Endpoint *jsl_catalog_find_domain(const struct jsl_catalog *c,
					       const char *host);
/** True if any function has a custom domain. */
bool jsl_catalog_has_domains(const struct jsl_catalog *c);
/** True if @owner has more than one function. */
bool jsl_catalog_owns_several(const struct jsl_catalog *c, uint64_t owner);
/** The endpoint with @number, or NULL. */
const Store__Endpoint *jsl_catalog_get(const struct jsl_catalog *c, uint64_t number);
/** The endpoint with the lowest number above @number, or NULL. Begin with 0. */
const Store__Endpoint *jsl_catalog_next(const struct jsl_catalog *c, uint64_t number);

/** For how long no leader has kept the endpoints current; UINT64_MAX: none ever has. */
uint64_t jsl_catalog_age_us(const struct jsl_catalog *c, uint64_t now_us);
/** True if access checks may rely on the endpoints: their age is below five minutes. */
bool jsl_catalog_is_valid(const struct jsl_catalog *c, uint64_t now_us);

/**
 * At a gateway: true if a function that the catalog lacks does not exist. Otherwise only
 * the leader can tell. A leader of 0.2 sends no endpoints, and has only programs.
 */
bool jsl_catalog_is_complete(const struct jsl_catalog *c, uint64_t now_us);
/** The edition of the state whose endpoints it has; 0: unknown. */
uint64_t jsl_catalog_edition(const struct jsl_catalog *c);

/**
 * At a worker: the volumes of its own directory, as of the same state as the endpoints.
 * NULL until a leader has sent them. on_complete() follows each change.
 */
const Store__DiskVolumes *jsl_catalog_volumes(const struct jsl_catalog *c);
/** Likewise for a replicated @disk that it has reported with @epoch. */
const Store__DiskVolumes *jsl_catalog_disk_volumes(const struct jsl_catalog *c,
						   uint64_t disk, uint64_t epoch);

/** The machines (M1) as the leader has last sent them, or NULL. */
const Store__Machines *jsl_catalog_machines(const struct jsl_catalog *c);

/** The replicated disks (S52) likewise. */
const Store__Disks *jsl_catalog_disks(const struct jsl_catalog *c);

/* ---- changes and code ---- */

/** The functions may be NULL. They may read the catalog and send to the leader. */
struct jsl_catalog_observer {
	/* The endpoint @number has come or gone, or may have changed. */
	void (*on_change)(void *arg, uint64_t number);
	/* A fetch has ended. @endpoint is borrowed, and may be newer than the catalog.
	 * @payload is for jsl_spec_decode(); take a reference to keep it. Both are NULL
	 * if the version is gone, or is no handler. */
	void (*on_code)(void *arg, uint64_t number, const Store__Endpoint *endpoint,
			struct jsl_blob *payload);
	/* The catalog has caught up with the leader. */
	void (*on_complete)(void *arg);
	/* The leader is gone, or has forgotten this node's earlier messages. */
	void (*on_leader_lost)(void *arg);
	/* The numbers of all versions are void, and the catalog is empty. */
	void (*on_new_history)(void *arg);
	/* At a worker: the leader offers or ends @candidate (borrowed; W14). */
	void (*on_candidate)(void *arg, const Store__Candidate *candidate);
	/* The machines may have changed. */
	void (*on_machines)(void *arg);
	/* The leader has sent the disks. */
	void (*on_disks)(void *arg);
	/* At a worker: the leader grants @lease (borrowed; O2). */
	void (*on_disk_lease)(void *arg, const Store__DiskLease *lease);
	void *arg;
	struct jsl_list list; /* for the catalog */
};

/** @o is borrowed until jsl_catalog_unobserve(). After jsl_catalog_free() that call is
 * neither needed nor allowed. */
void jsl_catalog_observe(struct jsl_catalog *c, struct jsl_catalog_observer *o);
void jsl_catalog_unobserve(struct jsl_catalog_observer *o);

/**
 * At a worker: asks the leader for the code of the version @number, which the catalog may
 * still lack. on_code() follows once for all open fetches of @number, and never from this
 * function. A fetch has no timeout: it waits for a leader.
 *
 * Returns 0; -EINVAL: no version can have this number; -ENOMEM.
 */
int jsl_catalog_fetch(struct jsl_catalog *c, uint64_t number);

/** At a worker: sends @report (borrowed) to the leader. It is lost without a leader. */
void jsl_catalog_report(struct jsl_catalog *c, Store__CandidateReport *report);

/* ---- for the owner of the catalog ---- */

struct jsl_catalog_opts {
	void (*send)(void *arg, struct jsl_blob *data); /* like jsl_service_ask() */
	void *arg;
	uint64_t seed; /* for hash tables */
};

/** Returns an empty catalog (given), or NULL without memory. */
struct jsl_catalog *jsl_catalog_new(const struct jsl_catalog_opts *opts);
/** No callback follows. NULL is fine. */
void jsl_catalog_free(struct jsl_catalog *c);

/** Takes the type of each event of the service. */
void jsl_catalog_event(struct jsl_catalog *c, uint64_t now_us,
		       enum jsl_service_event_type type);
/** Takes each message from the leader, and may take parts out of it. */
void jsl_catalog_take(struct jsl_catalog *c, uint64_t now_us, Store__Message *m);

#endif
