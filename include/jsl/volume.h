/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_VOLUME_H
#define JSL_VOLUME_H

/**
 * @file
 * Work on the directories that instances mount with jsl_instance_mount(). Submitted code
 * controls their contents, so each *task* runs in a sandbox that sees only the task's own
 * directories. A task follows no link, and fails instead of leaving a file out.
 *
 * A mirror task makes a consistent copy of a directory that is in use:
 *
 *	new -> on_step(BARRIER) -> continue -> on_step(QUIET) -> continue ->
 *	on_step(COPIED) -> on_end
 *
 * With the option replicates, a mirror task also keeps a replica of the mirror, for
 *example on another machine. It writes the mirror and each later change to a stream,
 *which an import with the same option reads. It repeats JSL_VOLUME_BARRIER while that
 *makes the remaining changes fewer, and does not sync its last changes. The import
 *reports JSL_VOLUME_COPIED when it has synced all changes from before JSL_VOLUME_QUIET.
 *It succeeds only after the mirror task has, and when the replica is verified and synced.
 *
 * The tasks from JSL_VOLUME_BACKUP to JSL_VOLUME_BROWSE_SNAPSHOT use snapshots in a
 * repository of restic 0.14 or later. They run restic in their sandbox, which has the
 * machine's network if the repository is remote.
 *
 * The tasks from JSL_VOLUME_READ_SNAPSHOT on work on the single *entry* that the option
 * path names. A new entry is first *staged* in the directory index, and a second task
 * moves it into a directory that may be in use.
 *
 * A task belongs to the thread of its runner. Callbacks come from the loop, never from
 * inside a call, and may call any function of the runner and its tasks.
 */

#include <stdbool.h>

#include <jsl/api.h>
#include <jsl/runner.h>

#ifdef __cplusplus
extern "C" {
#endif

#define JSL_VOLUME_PATH_MAX  255  /**< Most bytes of jsl_instance_opts.volume_path. */
#define JSL_VOLUME_ENTRY_MAX 4000 /**< Most bytes of jsl_volume_task_opts.path. */

/** A list has at most this many snapshots, the newest ones. */
#define JSL_VOLUME_SNAPSHOTS_MAX 1000
#define JSL_VOLUME_EMPTY_DIGEST	 1 /**< The digest of an empty directory. */

struct jsl_stream;

/** The operation of a task on its directory. */
enum jsl_volume_task_kind {
	JSL_VOLUME_MEASURE = 1, /**< Counts its files and bytes. */
	/** Makes the directory mirror equal to it, and syncs that. */
	JSL_VOLUME_MIRROR,
	/**
	 * Writes it as a tar archive; see jsl_volume_task_stream(). It must not change
	 * meanwhile. Tar cannot store sockets, so the message of a success reports them.
	 */
	JSL_VOLUME_EXPORT,
	/**
	 * Fills it from a tar archive, which may be compressed, and syncs it. The message
	 * of a success warns if everything is in one folder, or of macOS's files "._*".
	 */
	JSL_VOLUME_IMPORT,
	JSL_VOLUME_CLEAR, /**< Removes all that it contains. */
	/**
	 * Stores it as a snapshot, and creates the repository if that is missing. It must
	 * not change meanwhile. Without a directory, the snapshot is empty.
	 */
	JSL_VOLUME_BACKUP,
	/**
	 * Fills it from a snapshot, and syncs it. It must be empty. Blocks of zeros
	 * become holes.
	 */
	JSL_VOLUME_RESTORE,
	JSL_VOLUME_LIST, /**< Reports the snapshots, the newest first. */
	/** Deletes the snapshots that are not to be kept, and frees their space. */
	JSL_VOLUME_EXPIRE,
	JSL_VOLUME_VERIFY, /**< Looks for damage in the repository. */
	/** Stages the entry of a snapshot in it, and continues as JSL_VOLUME_READ. */
	JSL_VOLUME_READ_SNAPSHOT,
	/** As JSL_VOLUME_BROWSE, but for a snapshot, and without the targets of links. */
	JSL_VOLUME_BROWSE_SNAPSHOT,
	/**
	 * Writes the bytes of a file, or a directory as a tar archive; see
	 * jsl_volume_task_stream(). If the entry changes meanwhile, the result may mix
	 * old and new data. The task fails if a file shrinks.
	 */
	JSL_VOLUME_READ,
	/**
	 * Writes the JSON object {"directory":true,"files":[...]} with the contents of a
	 * directory, or with the entry itself. Each item has "name" and "type", and may
	 * have "bytes", "modified" and "target".
	 */
	JSL_VOLUME_BROWSE,
	/**
	 * Removes what is staged in it. With a path, it then stages and syncs the bytes
	 * of archive as that entry.
	 */
	JSL_VOLUME_STAGE,
	/**
	 * Moves the entry that is staged in index into it, atomically and durably, with
	 * any missing parents. A directory that this replaces becomes the staged one. The
	 * sandbox sees the parent of dir, which must also be the parent of index.
	 */
	JSL_VOLUME_PLACE,
	/** Likewise removes the entry from it. Nothing may be staged in index. */
	JSL_VOLUME_REMOVE
};

/** The compression of an exported archive. */
enum jsl_volume_compression {
	JSL_VOLUME_PLAIN, /**< None. */
	JSL_VOLUME_GZIP,  /**< gzip. */
	JSL_VOLUME_ZSTD	  /**< Zstandard. */
};

/** The steps of a mirror task. */
enum jsl_volume_step {
	/**
	 * Writes that are in progress must end. Pause and unpause the writer, and call
	 * jsl_volume_task_continue().
	 */
	JSL_VOLUME_BARRIER = 1,
	/**
	 * Most data is copied and synced. Pause or stop the writer, and call
	 * jsl_volume_task_continue().
	 */
	JSL_VOLUME_QUIET,
	/** The writer may continue. The copy is durable only at on_end. */
	JSL_VOLUME_COPIED
};

/** Where snapshots are kept. Start from JSL_VOLUME_REPOSITORY_INIT. */
struct jsl_volume_repository {
	size_t size;	    /**< Set by JSL_VOLUME_REPOSITORY_INIT. */
	const char *restic; /**< The absolute path of the program. */
	/**
	 * As restic's option --repo. An absolute path must be a directory from
	 * jsl_volume_make_dir(). A task that changes such a directory waits for an
	 * exclusive flock(2) on it, so a copy that is made under this lock is consistent.
	 */
	const char *location;
	const char *password_file; /**< As restic's option --password-file. */
	/** A file with lines VAR=VALUE for restic, such as credentials; or NULL. */
	const char *environment_file;
	/** A directory that restic can read, and that is its home directory; or NULL. */
	const char *credentials_dir;
	/**
	 * A host name that no other runner uses. A task removes the locks with this name,
	 * so run one task at a time in each repository, apart from lists and restores.
	 */
	const char *host;
	/** A task fails if restic transfers no data for this time; 0: no limit. */
	uint64_t timeout_ms;
};

/** An empty description. Set restic, location, password_file and host. */
#define JSL_VOLUME_REPOSITORY_INIT JSL_OPTS(jsl_volume_repository, JSL_SET(timeout_ms, 0))

/** A snapshot in a list. Later versions may add fields at the end. */
struct jsl_volume_snapshot {
	const char *id;	  /**< Eight hexadecimal digits (borrowed). */
	const char *tags; /**< Separated by commas (borrowed). */
	uint64_t time_ms; /**< Since 1970. */
	uint64_t bytes;	  /**< As in jsl_volume_result; 0: unknown. */
};

/** The outcome of a task. Later versions may add fields at the end. */
struct jsl_volume_result {
	/**
	 * 0; -EBADMSG: the archive is truncated, malformed or unsafe; -EDQUOT: it exceeds
	 * max_bytes; -ENOSPC: the disk is full, or has reached reserve_bytes; -ECANCELED:
	 * the task was cancelled, or its stream was cancelled or has failed; -EBUSY: a
	 * file changed in an export or after JSL_VOLUME_QUIET; -ENAMETOOLONG: a path is
	 * too deep to be copied or restored; or another error. With a repository also
	 * -ENOENT: it or the snapshot does not exist; -ENOKEY: a file with credentials is
	 * unusable; -EKEYREJECTED: the password is wrong; -EBADMSG: it is damaged;
	 * -EBUSY: another host has locked it; -ETIMEDOUT: it does not respond; -ESTALE:
	 * it lacks the witness. With a path also -ENOENT: the entry does not exist;
	 * -ENOTDIR, -EISDIR or -ENOTEMPTY: it or a parent has the wrong type or contents.
	 */
	int err;
	/**
	 * The cause, or a warning, in one line of UTF-8 (borrowed), or "". It contains no
	 * credentials of a repository.
	 */
	const char *message;
	/**
	 * The size of the directory, in bytes. Each file counts once, with its disk
	 * space, which excludes holes, and with at least 4096 bytes. A measurement that
	 * fails reports what it has counted so far.
	 */
	uint64_t bytes;
	uint64_t files; /**< The number of names in the directory, at any depth. */
	/**
	 * 1 if names were created, removed or moved during a measurement, which may then
	 * have missed files. A measurement while the writer is paused is exact.
	 */
	uint64_t may_be_low;
	/** The id of a backup's snapshot (borrowed), or "" if nothing has changed. */
	const char *snapshot;
	/**
	 * Identifies the state of dir that a backup, a restore or a mirror task has seen;
	 * 0: unknown. Each later change of an entry alters the digest, and so does a
	 * restart of the machine. After a backup, a write to a mapping may go unnoticed.
	 * A mirror task reports 0 if dir has changed while the task was running. A
	 * restore and a mirror task know the digest only on ext4, XFS and btrfs.
	 */
	uint64_t digest;
	/** After a measurement, the sum of the lengths of the regular files. */
	uint64_t apparent_bytes;
	/**
	 * After a measurement, the path of the longest file in one line of UTF-8
	 * (borrowed), or "". Only the end of a long path is given.
	 */
	const char *longest;
};

/** The options of a task. Start from JSL_VOLUME_TASK_OPTS_INIT. */
struct jsl_volume_task_opts {
	size_t size;   /**< Set by JSL_VOLUME_TASK_OPTS_INIT. */
	uint64_t kind; /**< An enum jsl_volume_task_kind. */
	/** The absolute path of a directory from jsl_volume_make_dir() (copied). */
	const char *dir;
	/** Likewise for the copy of a mirror task. It may have any contents. */
	const char *mirror;
	/**
	 * Likewise for a directory in which a mirror task notes the files that it need
	 * not compare next time. Its notes are ignored after a failure, after a crash,
	 * with another dir or mirror, and for each file that has changed in either. It
	 * needs about 50 bytes for each file.
	 */
	const char *index;
	/** The archive of an import into an empty dir. The task takes a reference. */
	struct jsl_stream *archive;
	uint64_t compression; /**< Of an export: an enum jsl_volume_compression. */
	/**
	 * Of a task that adds data, as in jsl_volume_result.bytes; 0: any. The apparent
	 * size may be 32 times this, or 16 GiB if that is more.
	 */
	uint64_t max_bytes;
	/** A task that adds data fails if it would leave fewer bytes free on a disk. */
	uint64_t reserve_bytes;
	int64_t lock_fd; /**< As in struct jsl_instance_volume. */
	void *arg;	 /**< Passed to the callbacks; borrowed. */
	/** A mirror task has reached a step. Not NULL for such a task. */
	void (*on_step)(void *arg, enum jsl_volume_step step);
	/** The task has ended, and its processes are gone. Not NULL. */
	void (*on_end)(void *arg, const struct jsl_volume_result *result);

	/** Of the tasks that use snapshots (borrowed for the call). */
	const struct jsl_volume_repository *repository;
	const char *snapshot; /**< To read: 8 to 64 hexadecimal digits (copied). */
	/**
	 * The tags of a backup, separated by commas (copied). An expiry considers only
	 * the snapshots with all these tags; with NULL, it only frees unused space.
	 */
	const char *tags;
	uint64_t time_ms; /**< Of a backup's data, since 1970; 0: now. */
	/** A backup stores nothing if the directory still has this digest; 0: none. */
	uint64_t digest;
	uint64_t keep_last;    /**< An expiry keeps this many of the newest snapshots. */
	uint64_t keep_hourly;  /**< It also keeps the last one of this many hours. */
	uint64_t keep_daily;   /**< Likewise for days. */
	uint64_t keep_weekly;  /**< Likewise for weeks. */
	uint64_t read_percent; /**< The share of the data that a verification reads. */
	uint64_t is_urgent;    /**< 1: a backup runs at normal priority. */
	/** A task has transferred @p bytes of @p total (0: unknown); or NULL. */
	void (*on_progress)(void *arg, uint64_t bytes, uint64_t total);
	/** The next entry of a list. Not NULL for such a task. */
	void (*on_snapshot)(void *arg, const struct jsl_volume_snapshot *snapshot);

	/**
	 * The ids of the snapshots that an expiry deletes, separated by commas (copied);
	 * or NULL. The expiry then ignores tags, the keep options, and ids that do not
	 * exist. There is room for JSL_VOLUME_SNAPSHOTS_MAX ids of eight digits.
	 */
	const char *forget;
	/**
	 * The id of the snapshot that has the data of digest (copied). A backup is then
	 * skipped only if the repository still has this snapshot. With NULL, a skipped
	 * backup starts no restic.
	 */
	const char *twin;
	/**
	 * The id of a snapshot that the repository must have (copied), or NULL. If either
	 * is missing, a backup fails with -ESTALE, and creates and stores nothing.
	 */
	const char *witness;
	/**
	 * 1: a mirror task or an import keeps a replica, and needs on_step. Such an
	 * import may exceed max_bytes by up to that amount.
	 */
	uint64_t replicates;

	/**
	 * The entry (copied): names with one slash between them, and without "." and
	 * "..". A task that only reads also takes "" for the whole directory.
	 */
	const char *path;
	uint64_t is_directory; /**< 1: the archive to stage is a tar archive. */
	/** 1: the task may replace or remove a directory that is not empty. */
	uint64_t is_recursive;
	/**
	 * The size of dir before JSL_VOLUME_PLACE, whose result has the new size. The
	 * task measures dir only if this is 0, or if the new size would exceed max_bytes.
	 */
	uint64_t used_bytes;
	/**
	 * A task that reads or browses has found its entry, and its stream begins.
	 * @p bytes is the length of a file that is read. Not NULL for such a task.
	 */
	void (*on_found)(void *arg, bool is_directory, uint64_t bytes);

	/**
	 * A host that has stopped using the repository (copied), or NULL. The task treats
	 * its locks like those of the repository's own host.
	 */
	const char *former_host;
};

/** Default options. Set kind, dir and the callbacks as well. */
#define JSL_VOLUME_TASK_OPTS_INIT JSL_OPTS(jsl_volume_task_opts, JSL_SET(lock_fd, -1))

/** An opaque task. */
struct jsl_volume_task;

/**
 * Checks the syntax of a path for jsl_instance_opts.volume_path, and that it does not
 * hide a part of the sandbox, such as /proc.
 *
 * @param path borrowed
 * @return NULL, or why the path is refused (static), such as "it contains '..'"
 */
JSL_API const char *jsl_volume_check_path(const char *path);

/**
 * Creates an empty directory that only the sandboxes of a runner can write to. It is not
 * synced. Unlike the other functions of a runner, this one may be called from any thread.
 *
 * @param r    the runner
 * @param path borrowed
 * @return 0, or an error of mkdir(2) or chown(2)
 */
JSL_API int jsl_volume_make_dir(const struct jsl_runner *r, const char *path);

/**
 * Starts a task. Then on_end is called.
 *
 * @param[out] ret_t the task (given: free it with jsl_volume_task_free(), also after
 *                   on_end, and before the runner)
 * @param r          the runner
 * @param opts       borrowed for the call
 * @return 0; -EINVAL: an option is missing or out of range; -ENOPKG: bubblewrap or
 * jsl-volume is not installed; -ENOMEM; an error of fork(2)
 */
JSL_API int jsl_volume_task_new(struct jsl_volume_task **ret_t, struct jsl_runner *r,
				const struct jsl_volume_task_opts *opts);

/**
 * Kills a task if it is still running, and frees it. No callback follows.
 *
 * @param t the task (taken), or NULL
 */
JSL_API void jsl_volume_task_free(struct jsl_volume_task *t);

/**
 * Lets a mirror task continue after JSL_VOLUME_BARRIER or JSL_VOLUME_QUIET.
 *
 * @param t the task
 */
JSL_API void jsl_volume_task_continue(struct jsl_volume_task *t);

/**
 * Kills a task. on_end follows, with -ECANCELED unless the task has already succeeded.
 *
 * @param t the task
 */
JSL_API void jsl_volume_task_cancel(struct jsl_volume_task *t);

/**
 * Hands over the output of a task that exports, reads or browses, or of a mirror task
 * that replicates. The stream is complete only if the task succeeds. Releasing it early
 * cancels the task.
 *
 * @param t the task
 * @return the stream (given: release it with jsl_stream_unref()); NULL for another kind
 * of task, and after the first call
 */
JSL_API struct jsl_stream *jsl_volume_task_stream(struct jsl_volume_task *t);

#ifdef __cplusplus
}
#endif

#endif
