/* SPDX-License-Identifier: BSD-2-Clause */
/* The gateway and the credential of a command; see target.h. */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/client/base/file.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/login/target.h"
#include "base/util.h"
#include "text/credential.h"

struct choice {
	const char *word;   /* a name or a URL */
	const char *source; /* for whoami */
};

void client_target_deinit(struct client_target *t)
{
	client_saved_deinit(&t->saved);
	free(t->shown_url);
	free(t->token);
}

/* An empty variable counts as unset. */
static const char *variable(const char *name)
{
	const char *value = getenv(name);

	return value != NULL && *value != '\0' ? value : NULL;
}

void client_target_warn_of_overrides(void)
{
	static const char *const names[] = {"JSL_GATEWAY", "JSL_TOKEN_FILE", "JSL_TOKEN"};

	for (size_t i = 0; i < JSL_COUNT(names); i++)
		if (variable(names[i]) != NULL)
			client_complain("warning: %s takes precedence over saved logins; "
					"run: unset %s",
					names[i], names[i]);
}

/* ---- the gateway ---- */

static struct choice choose_without_option(const struct client_saved *s)
{
	const char *word = variable("JSL_GATEWAY");

	if (word != NULL)
		return (struct choice){word, "JSL_GATEWAY"};
	/* Scripts on a gateway's machine set only this variable. A login must not
	 * redirect them, and their admin token, to another cluster. */
	if (variable("JSL_TOKEN_FILE") != NULL)
		return (struct choice){CLIENT_LOCAL_URL,
				       "JSL_TOKEN_FILE without JSL_GATEWAY"};
	return (struct choice){client_saved_default(s), "default"};
}

static struct choice choose(const struct client_saved *s, const struct client_line *line)
{
	const char *word = client_string(line->options, "gateway", NULL);

	if (word == NULL)
		return choose_without_option(s);
	return (struct choice){*word != '\0' ? word : CLIENT_LOCAL_URL, "--gateway"};
}

const char *client_target_gateway(const struct client_saved *s,
				  const struct client_line *line)
{
	return choose(s, line).word;
}

/* ---- the credential ---- */

/*
 * The variable whose credential applies to the gateway @word, or NULL. It is meant for
 * the gateway that is used without -g, so `-g NAME` does not take it to another one.
 */
static const char *token_variable(const struct client_saved *s, const char *word)
{
	const char *name =
		variable("JSL_TOKEN_FILE") != NULL ? "JSL_TOKEN_FILE" : "JSL_TOKEN";
	const char *owner = client_saved_find(s, choose_without_option(s).word);

	if (variable(name) == NULL)
		return NULL;
	if (json_object_get(s->gateways, word) == NULL ||
	    (owner != NULL && strcmp(owner, word) == 0))
		return name;
	client_complain("ignoring %s, which may be meant for another gateway; to use it, "
			"set JSL_GATEWAY=%s",
			name, word);
	return NULL;
}

/* Returns 0, or -1 after an error message. */
static int select_token(struct client_target *t, const struct client_line *line,
			struct client *c)
{
	const char *file = client_string(line->options, "token-file", NULL);
	const char *name =
		file == NULL ? token_variable(&t->saved, choose(&t->saved, line).word)
			     : NULL;
	const char *value = name != NULL ? variable(name) : file;
	int err = 0;

	if (value == NULL) {
		c->token = client_saved_field(&t->saved, c->name, "token");
		c->token_source = t->saved.path;
		c->is_login = c->token != NULL;
		return 0;
	}
	if (name != NULL && strcmp(name, "JSL_TOKEN") == 0) {
		c->token_source = name;
		err = client_token_parse(name, value, strlen(value), &t->token);
	} else if (*value != '\0') {
		c->token_source = value;
		err = client_token_read(value, &t->token);
	}
	c->token = t->token;
	return err;
}

int client_target_select(struct client_target *t, const struct client_line *line,
			 struct client *c)
{
	int code = client_saved_read(&t->saved);
	struct choice choice = choose(&t->saved, line);

	/* An explicit URL still works if the file is damaged. */
	if (code != 0 && strstr(choice.word, "://") == NULL)
		return code;
	c->name = client_saved_find(&t->saved, choice.word);
	c->url = c->name != NULL ? client_saved_field(&t->saved, c->name, "url")
				 : choice.word;
	t->shown_url = client_format("%s", c->url);
	jsl_credential_strip_url(t->shown_url);
	c->gateway = t->shown_url;
	c->gateway_source = choice.source;
	if (c->ca_file == NULL)
		c->ca_file = client_saved_field(&t->saved, c->name, "cacert");
	return select_token(t, line, c) == 0 ? 0 : CLIENT_EXIT_USAGE;
}
