/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_DAEMON_CONF_H
#define JSL_DAEMON_CONF_H

/*
 * The configuration file that all nodes of a cluster share. A struct jsl_conf is complete
 * and has passed all checks: missing keys have their defaults, and a file with an error
 * gives no struct at all.
 */

#include <stdbool.h>

#include <jsl/addr.h>
#include <jsl/job.h>
#include <jsl/node.h>
#include <jsl/queue.h>
#include <jsl/runner.h>

#include "app/store/model/application_conf.h"

#define JSL_CONF_BYTES_MAX  (1u << 20) /* of the file */
#define JSL_CONF_TOKEN_MIN  8	       /* bytes of a token */
#define JSL_CONF_TOKEN_MAX  1024
#define JSL_CONF_SECRET_MIN 32 /* characters of a secret */
#define JSL_CONF_ERRMSG_MAX 512

/** Texts in one allocation: free items. */
struct jsl_conf_list {
	char **items;
	size_t n;
};

struct jsl_conf_node {
	uint64_t id;
	struct jsl_addr addr;	/* UDP and TCP; of a name, only the port */
	char *name;		/* the address as "NAME:PORT"; NULL: addr holds */
	struct jsl_addr listen; /* port 0: at the address */
	struct jsl_addr http;
	bool vote;			/* peers; false in a gateway */
	bool worker;			/* a peer runs jobs and functions */
	bool open;			/* allows HTTP without a token beyond loopback */
	bool change_voters;		/* a gateway's clients may do so */
	char *token_file;		/* NULL: none */
	char *tls_cert, *tls_key;	/* of a gateway: both, or NULL */
	bool page;			/* a gateway serves the web page */
	char *codemirror_dir;		/* has its editor; NULL: the default */
	struct jsl_conf_list origins;	/* sites whose pages may use a gateway */
	struct jsl_conf_list proxies;	/* that a gateway trusts */
	struct jsl_conf_list forwarded; /* the headers that they set; empty: all */
	bool certificates_need_hosting;
	char *functions_domain; /* of a gateway; NULL: none */
	unsigned int line;	/* of its section */
};

struct jsl_conf_jdk {
	char *name;
	char *home;
	bool preview;
};

struct jsl_conf_driver {
	char *name;
	char *program;
};

enum jsl_conf_trust { JSL_CONF_TRUST_AUTO, JSL_CONF_TRUST_YES, JSL_CONF_TRUST_NO };

struct jsl_conf {
	char *path;
	struct jsl_conf__items *items; /* as the file has them; NULL without a file */
	struct {
		char *name;
		char *secret_file; /* NULL: none */
		bool bootstrap;
		struct jsl_conf_list
			join; /* if not empty, the file has only this machine */
	} cluster;
	struct jsl_conf_node *peers;
	size_t n_peers;
	struct jsl_conf_node *gateways;
	size_t n_gateways;
	struct jsl_conf_node *aside; /* see jsl_conf_set_nodes_aside() */
	size_t n_aside;
	struct {
		uint64_t heartbeat_ms, lease_ms, lease_max_ms, finalize_ms, prepare_ms;
		uint32_t trust_refused; /* enum jsl_conf_trust */
	} election;
	struct {
		uint64_t probe_interval_ms, probe_timeout_ms, cleanup_ms;
		uint32_t suspicion_mult;
	} gossip;
	struct {
		uint32_t max_jobs, max_mb, max_deaths;
		uint64_t inventory_wait_ms, resume_ms, drain_ms, result_keep_ms;
		uint32_t policy; /* enum jsl_queue_policy */
	} queue;
	struct {
		uint32_t slots; /* 0: the number of cores */
		struct jsl_limits limits;
		uint32_t stack_mb;
		uint32_t file_cache_mb, unpacked_mb, class_archives_mb;
		struct jsl_conf_list classpath;
		char *user;
		uint32_t isolation; /* enum jsl_isolation */
		uint32_t cgroup;    /* enum jsl_cgroup */
		bool archive, loopback;
		struct jsl_conf_jdk *jdks;
		size_t n_jdks;
	} runner;
	struct {
		uint32_t header_kb, body_kb, connections, streams;
		uint64_t queue_wait_ms, request_ms;
	} gateway;
	struct {
		uint32_t size_mb, keep;
	} log;
	struct {
		uint32_t size_mb;
		bool invalidate_on_leader_change;
	} cache;
	struct {
		uint32_t journal_mb, keep_ms;
		uint32_t file_mb, files_mb;
	} jobs;
	struct {
		uint32_t memory_mb;  /* 0: a quarter of the machine's memory */
		uint32_t reserve_mb; /* 0: as much as memory_mb */
		bool native;
		struct jsl_conf_list network; /* see spec/destination.h */
		struct jsl_application_conf applications;
		uint32_t inodes;	     /* of an application */
		uint32_t log_mb, key_log_mb; /* of files: in total, and for one owner */
		uint32_t max_body_mb;	     /* of a request */
		uint64_t handover_ms, stream_drain_ms, leaderless_ms;
		uint32_t hibernation_mb; /* of all images; 0: instances only freeze */
		char *hibernation_dir;	 /* NULL: the default */
		uint32_t max_sleeping;
		uint64_t max_sleep_ms;
	} functions;
	struct {
		bool enabled;
		char *dir; /* NULL: the default, as for the other texts */
		bool snapshots;
		char *repository, *password_file, *environment_file, *credentials_dir;
		char *restic;
		uint64_t snapshot_interval_ms, repository_timeout_ms;
		char *default_disk;
		uint64_t takeover_ms, driver_timeout_ms;
	} volumes;
	struct jsl_conf_driver *drivers; /* of replicated disks */
	size_t n_drivers;
};

/**
 * Read the file at @path.
 *
 * Returns 0 with *@ret_conf (given; free with jsl_conf_free()); -EINVAL for a file with
 * an error; another -errno for a file that cannot be read; -ENOMEM. On any error @errmsg
 * (of
 * @errmsg_size) has one line "FILE:LINE: text", or "FILE: text" about the whole file.
 */
int jsl_conf_load(struct jsl_conf **ret_conf, const char *path, char *errmsg,
		  size_t errmsg_size);

/** A configuration with the defaults (given), or NULL without memory. */
struct jsl_conf *jsl_conf_new(void);

/**
 * Apply the @n @settings, each "SECTION.KEY=VALUE", to a @conf without nodes. The section
 * `gateway` has no id there, and becomes conf->aside[0].
 *
 * Returns 0, or -EINVAL or -ENOMEM with a line in @errmsg.
 */
int jsl_conf_apply(struct jsl_conf *conf, const char *const *settings, size_t n,
		   char *errmsg, size_t errmsg_size);

/** Takes a setting (borrowed) in that form. Any other result than 0 ends the listing. */
typedef int (*jsl_conf_setting_fn)(void *arg, const char *setting);

/**
 * List what the file of @conf says, with values in the syntax of the file. A SECTION
 * includes its id, as in "peer 2.vote=no". Returns 0, -ENOMEM, or the result of @fn.
 */
int jsl_conf_each(const struct jsl_conf *conf, jsl_conf_setting_fn fn, void *arg);

/** True if @text has the form of such a setting. Its section and key may be unknown. */
bool jsl_conf_is_setting(const char *text);

/**
 * Write such settings as a file. The last value of a key counts. *@ret_text is given,
 * also on error. Returns 0 or -ENOMEM.
 */
int jsl_conf_render(const char *const *settings, size_t n, char **ret_text,
		    size_t *ret_len);

/** @text in quotes (given), or NULL without memory. */
char *jsl_conf_quote(const char *text);

/** @key (borrowed) is like "runner { slots }" or "peer 2 { vote }". */
typedef void (*jsl_conf_change_fn)(void *arg, const char *key);

/** Report each key that was added, removed or changed between two loaded files. */
void jsl_conf_compare(const struct jsl_conf *before, const struct jsl_conf *after,
		      jsl_conf_change_fn changed, void *arg);

/** NULL is fine. */
void jsl_conf_free(struct jsl_conf *conf);

/** The bytes that files leave free on a disk, so that the journal can go on. */
uint64_t jsl_conf_disk_reserve(const struct jsl_conf *conf);

/** Move all peers and gateways to conf->aside, once. Returns 0 or -ENOMEM. */
int jsl_conf_set_nodes_aside(struct jsl_conf *conf);

/** The node @i of all peers and gateways, peers first. */
struct jsl_conf_node *jsl_conf_node_at(const struct jsl_conf *conf, size_t i);

/** The peer on the machine of the gateway @node, or vice versa; NULL unless there is one.
 */
const struct jsl_conf_node *jsl_conf_neighbour(const struct jsl_conf *conf,
					       const struct jsl_conf_node *node,
					       bool is_gateway);

/**
 * Find the peer @id, or with @gateway the gateway @id. *@ret_node is borrowed.
 *
 * Returns 0, or -ENOENT with a line in @errmsg.
 */
int jsl_conf_pick(const struct jsl_conf *conf, bool gateway, uint64_t id,
		  const struct jsl_conf_node **ret_node, char *errmsg,
		  size_t errmsg_size);

/** The secrets of a cluster, or the tokens of an HTTP server; items point into text. */
struct jsl_conf_secrets {
	size_t n;
	struct jsl_bytes items[JSL_NODE_SECRETS_MAX];
	char *text;
	size_t len;
};

/**
 * Read the secrets that @path holds: a line each, of JSL_CONF_SECRET_MIN to
 * JSL_NODE_SECRET_MAX printable ASCII characters without spaces; empty lines and
 * those that begin with # do not count. At most JSL_NODE_SECRETS_MAX. The file is a
 * regular one of which others have no rights.
 *
 * Returns 0 with *@ret_s (deinit it); -EPERM for a file that others may read or
 * write; -EINVAL for other content; another -errno; -ENOMEM; each but the last with
 * a line in @errmsg.
 */
int jsl_conf_read_secrets(struct jsl_conf_secrets *ret_s, const char *path, char *errmsg,
			  size_t errmsg_size);

/**
 * Read the tokens that @path holds, which may be read by others: as above, of
 * JSL_CONF_TOKEN_MIN to _MAX characters.
 */
int jsl_conf_read_tokens(struct jsl_conf_secrets *ret_s, const char *path, char *errmsg,
			 size_t errmsg_size);

/** Wipe the secrets from memory and free them. */
void jsl_conf_secrets_deinit(struct jsl_conf_secrets *s);

struct jsl_http_tokens;

/** jsl_conf_read_tokens() as the jsl_http_tokens_fn of a server. */
int jsl_conf_http_tokens(struct jsl_http_tokens *tokens, const char *path, char *errmsg,
			 size_t errmsg_size);

#endif
