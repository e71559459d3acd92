/* SPDX-License-Identifier: BSD-2-Clause */
/* The repositories of a worker; see repository.h. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <openssl/evp.h>

#include <jsl/err.h>

#include "app/peer/volumes/layout.h"
#include "app/peer/volumes/repository.h"
#include "app/store/model/codec.h"
#include "base/cleanup.h"
#include "base/format.h"
#include "base/which.h"
#include "text/encoding.h"
#include "text/line_ends.h"

#define PASSWORD_MAX 4096 /* bytes of a file that gets a fingerprint */
#define BLANKS	     " \t\n\v\f"

/* The least cost of a key in a restic repository: 32 MB, and about 0.1 s. */
enum { SCRYPT_N = 32768, SCRYPT_R = 8, SCRYPT_BYTES_MAX = 64 << 20 };

static char *without_last_slashes(const char *location)
{
	size_t len = strlen(location);

	while (len > 0 && location[len - 1] == '/')
		len--;
	return strndup(location, len);
}

int volume_repositories_init(struct volume_repositories *r, const struct jsl_conf *conf,
			     const char *dir, uint64_t disk)
{
	const char *location = conf->volumes.repository;

	*r = (struct volume_repositories){.conf = conf};
	volume_repositories_set_disk(r, disk);
	r->base = location != NULL ? without_last_slashes(location)
				   : jsl_format("%s/" VOLUME_REPOSITORIES, dir);
	if (r->base == NULL)
		return -ENOMEM;
	if (location != NULL)
		r->hash = jsl_store_hash(0, r->base, strlen(r->base)) | 1;
	r->password_file = conf->volumes.password_file != NULL
				   ? strdup(conf->volumes.password_file)
				   : jsl_format("%s/" VOLUME_PASSWORD, r->base);
	volume_repositories_find_restic(r);
	return r->password_file != NULL ? 0 : -ENOMEM;
}

void volume_repositories_deinit(struct volume_repositories *r)
{
	free(r->base);
	free(r->password_file);
	free(r->restic);
}

const char *volume_repositories_host(uint64_t disk, char ret_host[VOLUME_HOST_MAX])
{
	snprintf(ret_host, VOLUME_HOST_MAX, "jsl-%016" PRIx64, disk);
	return disk != 0 ? ret_host : NULL;
}

void volume_repositories_set_disk(struct volume_repositories *r, uint64_t disk)
{
	(void)volume_repositories_host(disk, r->host);
}

/* Returns the password as restic gets it, in @buffer. It is empty after any failure. */
static struct jsl_bytes read_password(const char *path, char buffer[PASSWORD_MAX])
{
	jsl_autoclose int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	ssize_t n = fd < 0 ? -1 : pread(fd, buffer, PASSWORD_MAX, 0);
	struct jsl_bytes text = {buffer, n > 0 && n < PASSWORD_MAX ? (size_t)n : 0};
	jsl_autofree char *converted = NULL;
	char why[JSL_ENCODING_TEXT_MAX];
	struct jsl_encoding e = {0};

	if (jsl_encoding_read(&e, &text, (struct jsl_bytes){0}, &converted, why) != 0 ||
	    text.len >= PASSWORD_MAX)
		text.len = 0;
	jsl_copy_with_unix_lines(text, buffer);
	jsl_encoding_deinit(&e);
	buffer += strspn(buffer, BLANKS);
	text = (struct jsl_bytes){buffer, strlen(buffer)};
	while (text.len > 0 && strchr(BLANKS, buffer[text.len - 1]) != NULL)
		text.len--;
	return text;
}

/*
 * V6. The leader gets the fingerprint and has the cluster's secret, so that secret would
 * be no use as its key. The location is the key instead. Each guess costs as much as one
 * against the repository, and 16 bits cannot confirm a guess.
 */
static void update_fingerprint(struct volume_repositories *r)
{
	char buffer[PASSWORD_MAX];
	struct jsl_bytes password = read_password(r->password_file, buffer);
	uint64_t digest =
		password.len > 0 ? jsl_store_hash(0, password.data, password.len) : 0;
	uint8_t bits[2];

	if (digest != r->password_digest)
		r->password_digest = 0;
	if (digest != r->password_digest &&
	    EVP_PBE_scrypt(password.data, password.len, (const uint8_t *)r->base,
			   strlen(r->base), SCRYPT_N, SCRYPT_R, 1, SCRYPT_BYTES_MAX, bits,
			   sizeof(bits)) == 1) {
		r->password_digest = digest;
		r->fingerprint = (uint32_t)bits[0] << 8 | bits[1];
	}
	explicit_bzero(buffer, sizeof(buffer));
}

void volume_repositories_find_restic(struct volume_repositories *r)
{
	const char *program = r->conf->volumes.restic;

	if (r->hash != 0 && r->password_file != NULL)
		update_fingerprint(r);
	free(r->restic);
	r->restic = program != NULL ? realpath(program, NULL) : jsl_which("restic");
}

void volume_repositories_describe(const struct volume_repositories *r,
				  Store__DiskReport *report)
{
	if (volume_repositories_are_usable(r))
		JSL_STORE_SET(report, repository, r->hash);
	if (volume_repositories_are_usable(r) && r->password_digest != 0)
		JSL_STORE_SET(report, password, r->fingerprint);
}

/* A base such as b2:BUCKET has no path yet, which follows after another colon. */
static char *location_of(const struct volume_repositories *r, const char *name)
{
	const char *last = strrchr(r->base, ':');
	bool is_bucket = last != NULL && last == strchr(r->base, ':') &&
			 strchr(r->base, '/') == NULL && strncmp(r->base, "s3:", 3) != 0;

	if (last != NULL && last[1] == '\0')
		return jsl_format("%s%s", r->base, name);
	return jsl_format("%s%c%s", r->base, is_bucket ? ':' : '/', name);
}

int volume_repositories_start(const struct volume_repositories *r, const char *name,
			      struct jsl_runner *runner, struct jsl_volume_task_opts opts,
			      struct jsl_volume_task **ret_task)
{
	struct jsl_volume_repository repository = JSL_VOLUME_REPOSITORY_INIT;
	jsl_autofree char *location = location_of(r, name);
	int err = 0;

	if (r->restic == NULL)
		return -ENOEXEC;
	if (location == NULL)
		return -ENOMEM;
	if (location[0] == '/' && opts.kind == JSL_VOLUME_BACKUP)
		err = jsl_volume_make_dir(runner, location);
	if (err < 0 && err != -EEXIST)
		return err == -ENOSPC ? err : -ENOTDIR;
	repository.restic = r->restic;
	repository.location = location;
	repository.password_file = r->password_file;
	repository.environment_file = r->conf->volumes.environment_file;
	repository.credentials_dir = r->conf->volumes.credentials_dir;
	repository.host = r->host;
	repository.timeout_ms = r->conf->volumes.repository_timeout_ms;
	opts.size = sizeof(opts);
	opts.repository = &repository;
	return jsl_volume_task_new(ret_task, runner, &opts);
}

const char *volume_repositories_strerror(int err)
{
	if (err == -ENOEXEC)
		return "restic is not installed";
	if (err == -ENOTDIR)
		return "the directory of the repositories is missing or not writable";
	return jsl_strerror(err);
}
