/* SPDX-License-Identifier: BSD-2-Clause */
/* The lines and the keys of logs; see line.h. */

#include "config.h"

#include <stdlib.h>

#include <jsl/instance.h>

#include "app/logs/line.h"
#include "base/siphash.h"
#include "base/utf8.h"
#include "base/util.h"

#define NAME_CHARACTERS \
	"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"

static const char *const kinds[] = {
	[FUNCTIONS__STREAM__STDOUT] = "stdout",	 [FUNCTIONS__STREAM__STDERR] = "stderr",
	[FUNCTIONS__STREAM__START] = "start",	 [FUNCTIONS__STREAM__END] = "end",
	[FUNCTIONS__STREAM__FAILED] = "failure", [FUNCTIONS__STREAM__ACCESS] = "access",
};

bool jsl_logs_key_init(struct jsl_logs_key *key, const char *name, uint64_t owner,
		       uint64_t identity)
{
	size_t len = strspn(name, NAME_CHARACTERS);

	if (len == 0 || len > JSL_LOGS_NAME_MAX || name[len] != '\0')
		return false;
	*key = (struct jsl_logs_key){.owner = owner, .identity = identity};
	memcpy(key->name, name, len + 1);
	return true;
}

struct jsl_key jsl_logs_key_hash(const struct jsl_logs_key *key)
{
	uint8_t seed[16] = {0};

	memcpy(seed, &key->identity, sizeof(key->identity));
	return (struct jsl_key){key->owner,
				jsl_siphash(seed, key->name, strlen(key->name))};
}

struct jsl_logs_line *jsl_logs_line_new(const struct jsl_logs_entry *entry)
{
	const char *id = entry->request_id != NULL ? entry->request_id : "";
	size_t len = jsl_utf8_cut(entry->text, JSL_LOGS_TEXT_MAX);
	size_t id_len = jsl_min(strlen(id), JSL_CALL_REQUEST_ID_MAX);
	size_t bytes = sizeof(struct jsl_logs_line) + len + id_len + 1;
	struct jsl_logs_line *line = malloc(bytes);

	if (line == NULL)
		return NULL;
	*line = (struct jsl_logs_line){.references = 1, .bytes = bytes, .entry = *entry};
	jsl_list_init(&line->link);
	if (len > 0)
		memcpy(line->texts, entry->text.data, len);
	memcpy(line->texts + len, id, id_len);
	line->texts[len + id_len] = '\0';
	line->entry.text = (struct jsl_bytes){line->texts, len};
	line->entry.request_id = id_len > 0 ? line->texts + len : NULL;
	return line;
}

void jsl_logs_line_unref(struct jsl_logs_line *line)
{
	if (--line->references == 0)
		free(line);
}

const char *jsl_logs_kind_str(Functions__Stream stream)
{
	return (size_t)stream < JSL_COUNT(kinds) && kinds[stream] != NULL ? kinds[stream]
									  : "note";
}

Functions__Stream jsl_logs_kind_parse(const char *kind)
{
	for (size_t i = 0; i < JSL_COUNT(kinds); i++) {
		if (kinds[i] != NULL && strcmp(kinds[i], kind) == 0)
			return (Functions__Stream)i;
	}
	return FUNCTIONS__STREAM__NOTE;
}
