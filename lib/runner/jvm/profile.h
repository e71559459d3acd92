/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_JVM_PROFILE_H
#define JSL_RUNNER_JVM_PROFILE_H

/*
 * A profile lists everything that is fixed when a JVM starts. It determines the command
 * line, and whether a JVM that was started in advance suits a job.
 */

#include <jsl/job.h>

#include "runner/host/jdk.h"
#include "spec/volume_path.h"

struct jsl_runner__app_archive;
struct jsl_runner__bundle;
struct jsl_runner__files;
struct jsl_runner__launch;
struct jsl_runner__sockets;

enum jsl_runner__kind {
	JSL_VM_COMPILER,
	JSL_VM_RUN,
	JSL_VM_ARCHIVER /* builds an archive for JVMs of another kind */
};

/** What a JVM does about the class archive of its application; see cds/app_archive.h. */
enum jsl_runner__sharing {
	JSL_SHARING_NONE,
	JSL_SHARING_LISTS, /* the classes that it loads */
	JSL_SHARING_BUILDS,
	JSL_SHARING_MAPS /* its start fails if Java cannot do that */
};

/* A relative path gets the working directory as its prefix. */
#define JSL_RUNNER__VOLUME_PATH_SIZE (JSL_VOLUME_PATH_SIZE + sizeof("/var/task"))

/** The volume of an instance; see job/volume.h. */
struct jsl_runner__volume {
	uint64_t id;
	char path[JSL_RUNNER__VOLUME_PATH_SIZE]; /* relative only without a sandbox */
	bool is_in_task;  /* in a sandbox, it lies in the tree of an archive */
	bool hides_files; /* of the job itself */
	char *dir;	  /* NULL: it has not been given yet */
	uint64_t reserve_bytes;
	int lock_fd; /* -1: none */
};

/**
 * The properties of a JVM and its box. JVMs with the same profile are interchangeable.
 */
struct jsl_runner__profile {
	enum jsl_runner__kind kind;
	enum jsl_runner__kind
		archive_of; /* for an archiver: the JVMs that will use the archive */
	const struct jsl_runner__jdk *jdk; /* NULL: the default JDK */
	uint32_t memory_mb;
	uint32_t processes;
	uint32_t disk_mb;
	uint32_t inodes;
	uint32_t stack_mb;   /* of each thread of a program */
	const char *archive; /* classes to map; NULL: none; does not count when profiles
				are compared */
	bool junit;	     /* JUnit is on its class path */
	struct jsl_runner__bundle *bundle; /* on its class path; NULL: none */
	bool unpacks;			   /* it fills the bundle instead */
	bool in_task;			   /* it works in the task root of the bundle */
	/* A JVM with stored files serves only the job that has them. */
	uint64_t files_id;		       /* 0: none */
	const struct jsl_runner__files *files; /* borrowed for the start */
	bool has_sockets; /* never without a sandbox: such a JVM has those of the host */
	bool is_server;	  /* with sockets: its filter differs */
	/* A JVM with destinations serves only the job that has them. */
	uint64_t network_id;			   /* 0: none */
	const struct jsl_runner__sockets *sockets; /* borrowed for the start */
	/* The JVM of an application serves only its own job; see rules.h. */
	bool application;
	bool has_options; /* from the user, so a failed start is no fault of the worker */
	uint64_t launch_id;
	const struct jsl_runner__launch *launch; /* borrowed for the start */
	uint32_t processors;	    /* that it sees; 0: those of the machine */
	uint32_t reserved_stack_mb; /* see jsl_runner__launch.stack_mb */
	uint32_t concurrency;	    /* calls that its limits allow for from the start */
	uint32_t streams;	    /* connections to its server beyond those calls */
	bool hibernates;	    /* its heap can shrink, and it may load jsl-twin.so */
	/* The pool settles the first of these by the second. Neither is compared. */
	enum jsl_runner__sharing sharing;
	struct jsl_runner__app_archive
		*app_archive; /* borrowed for the start; may be NULL */
	/* A JVM with a volume serves only the job that has it. */
	uint64_t volume_id;			 /* 0: none */
	const struct jsl_runner__volume *volume; /* borrowed for the start */
};

/**
 * Make the profile that a job with the limits @l and usual stacks needs of a JVM of
 * @kind.
 */
void jsl_runner__profile_make(enum jsl_runner__kind kind,
			      const struct jsl_runner__jdk *jdk,
			      const struct jsl_limits *l,
			      struct jsl_runner__profile *ret_profile);

bool jsl_runner__profile_is_same(const struct jsl_runner__profile *a,
				 const struct jsl_runner__profile *b);

/** True if the JVM has files, destinations, options or a volume of a user. */
bool jsl_runner__profile_is_custom(const struct jsl_runner__profile *p);

/** True if the JVM has a directory for the classes of a job on its class path. */
bool jsl_runner__profile_has_classes(const struct jsl_runner__profile *p);

#endif
