/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client login and whoami. Both ask GET /about who the caller is. login saves only a
 * credential that the gateway has accepted. It never takes one from the environment,
 * where it may be meant for another gateway.
 */

#include "config.h"

#include <ctype.h>
#include <errno.h>
#include <openssl/evp.h>
#include <string.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/commands.h"
#include "app/client/login/target.h"
#include "app/client/login/url.h"
#include "base/cleanup.h"

#define NAME_MAX_LEN 30 /* shorter than a secret that is passed by mistake */

struct login {
	struct client client;
	struct client_saved
		saved; /* not locked, because the user may take long to type */
	char *url, *token, *ca_file;
	json_t *about;
};

static void login_deinit(struct login *l)
{
	client_saved_deinit(&l->saved);
	free(l->url);
	free(l->token);
	free(l->ca_file);
	json_decref(l->about);
}

/* The name of the caller's API key (borrowed), or NULL for an administrator. */
static const char *key_name(const json_t *about)
{
	return client_string(json_object_get(about, "key"), "name", NULL);
}

static char *identity(const json_t *about)
{
	const char *key = key_name(about);

	return key != NULL ? client_format("API key %s", key)
			   : client_format("administrator");
}

/* ---- the arguments ---- */

static bool is_name(const char *name)
{
	for (const char *at = name; *at != '\0'; at++)
		if (!isalnum((unsigned char)*at) && strchr("-_", *at) == NULL)
			return false;
	return isalnum((unsigned char)*name) && strlen(name) <= NAME_MAX_LEN;
}

/* The URL (given) that @word stands for, or NULL. */
static char *url_of(const struct client_saved *saved, const char *word)
{
	const char *known = client_saved_field(saved, word, "url");
	bool needs_https = strstr(word, "://") == NULL && !client_url_is_loopback(word);
	/* An address that was copied from the web console has a fragment. */
	jsl_autofree char *url = client_format("%s%.*s", needs_https ? "https://" : "",
					       (int)strcspn(word, "#"), word);

	if (known != NULL)
		return client_url_normalize(known);
	/* A plain word is a mistyped name or a secret, so it must not be looked up. */
	return strpbrk(word, ".:") != NULL ? client_url_normalize(url) : NULL;
}

/* Reusing a name for another URL would discard a credential. */
static int check_name_is_free(const struct client_saved *saved, const struct client *c)
{
	const char *url = client_saved_field(saved, c->name, "url");

	if (url == NULL || client_url_equal(url, c->url))
		return 0;
	client_complain(
		"the name %s already stands for %s; choose another with: login NAME URL",
		c->name, url);
	return CLIENT_EXIT_USAGE;
}

static int select_gateway(struct login *l, const struct client_line *line)
{
	const char *word = line->n_words > 1 ? line->words[line->n_words - 1]
					     : client_target_gateway(&l->saved, line);
	struct client *c = &l->client;

	if (line->n_words > 1 && client_option(line, "gateway") != NULL)
		return client_usage("login takes the gateway as an argument or with -g, "
				    "but not both");
	c->url = c->gateway = l->url = url_of(&l->saved, word);
	if (l->url == NULL)
		return client_usage(
			"login needs a saved name, or a URL without a user or query, as "
			"in: login prod https://jsl.example.org; it then asks for the "
			"credential");
	if (line->n_words == 3 && !is_name(line->words[1])) {
		client_complain("the name of a gateway has up to %d letters, digits, - "
				"and _, as in: login prod URL",
				NAME_MAX_LEN);
		return CLIENT_EXIT_USAGE;
	}
	if (line->n_words == 3)
		c->name = line->words[1];
	else if (json_object_get(l->saved.gateways, word) != NULL)
		c->name = word;
	else
		c->name = client_saved_find(&l->saved, l->url);
	if (c->name == NULL)
		c->name = l->url + strcspn(l->url, ":") + strlen("://");
	return check_name_is_free(&l->saved, c);
}

/* Later commands run in other directories, so the path must be absolute. */
static int select_ca_file(struct login *l)
{
	struct client *c = &l->client;

	if (c->ca_file == NULL) {
		c->ca_file = client_saved_field(&l->saved, c->name, "cacert");
		return 0;
	}
	l->ca_file = realpath(c->ca_file, NULL);
	if (l->ca_file == NULL) {
		client_complain("--cacert %s: %s; login needs a permanent file",
				c->ca_file, jsl_strerror(-errno));
		return CLIENT_EXIT_USAGE;
	}
	c->ca_file = l->ca_file;
	return 0;
}

/* ---- the credential ---- */

static int prompt_for_token(struct login *l)
{
	jsl_autofree char *prompt =
		client_format("API key or admin token for %s: ", l->url);
	char text[CLIENT_TOKEN_MAX + 1];

	if (EVP_read_pw_string(text, CLIENT_TOKEN_MAX, prompt, 0) != 0)
		return -1;
	return client_token_parse("your input", text, strlen(text), &l->token);
}

/* Returns 0, with or without a token, or -1 after an error message. */
static int read_token(struct login *l, const struct client_line *line, bool is_required)
{
	const char *file = client_string(line->options, "token-file", "-");
	jsl_autofree char *text = NULL;
	size_t len;
	int err;

	if (strcmp(file, "-") != 0)
		return client_token_read(file, &l->token);
	if (isatty(STDIN_FILENO))
		return is_required ? prompt_for_token(l) : 0;
	err = client_fd_read(STDIN_FILENO, CLIENT_TOKEN_MAX, &text, &len);
	if (err != 0) {
		client_complain("cannot read a token from standard input: %s",
				jsl_strerror(err));
		return -1;
	}
	if (len == 0 && !is_required)
		return 0;
	return client_token_parse("standard input", text, len, &l->token);
}

/* Returns 0 or an exit code. After a 401 it returns 0, and @l->about is NULL. */
static int identify(struct login *l)
{
	client_autoreply struct client_reply reply = {0};
	struct client_retry retry = {0};

	json_decref(jsl_steal(&l->about));
	client_send(&l->client, (struct client_request){.path = "/about"}, NULL, &retry,
		    &reply);
	if (reply.status == 401)
		return 0;
	if (reply.status / 100 == 3)
		client_complain("%s redirects to another address; log in with the final "
				"URL, which usually begins with https://",
				l->url);
	else
		l->about = client_answer(&l->client, &reply, l->url, "key");
	return l->about != NULL ? 0 : CLIENT_EXIT_CLUSTER;
}

/* The first request has no credential, so a wrong address fails before the prompt. */
static int authenticate(struct login *l, const struct client_line *line)
{
	int code = identify(l);
	bool is_open = l->about != NULL;

	if (code != 0)
		return code;
	if (strncmp(l->url, "http:", strlen("http:")) == 0 &&
	    !client_url_is_loopback(l->url))
		client_complain("warning: %s is not encrypted, so others on the network "
				"can read your credential; prefer https",
				l->url);
	if (read_token(l, line, !is_open) != 0)
		return CLIENT_EXIT_USAGE;
	l->client.token = l->token;
	if (l->token != NULL && identify(l) != 0)
		return CLIENT_EXIT_CLUSTER;
	if (l->about == NULL) {
		client_complain("%s does not accept this API key or admin token, so "
				"nothing was saved",
				l->url);
		return CLIENT_EXIT_CLUSTER;
	}
	if (is_open && key_name(l->about) == NULL) {
		client_complain("%s needs no credential, so only its address is saved",
				l->url);
		l->client.token = NULL;
	}
	return 0;
}

/* ---- the commands ---- */

static int save(const struct client *c)
{
	client_autosaved struct client_saved saved = {0};

	if (client_saved_lock(&saved) != 0 || check_name_is_free(&saved, c) != 0)
		return CLIENT_EXIT_USAGE;
	if (json_object_set_new(saved.gateways, c->name,
				json_pack("{s:s,s:s*,s:s*}", "url", c->url, "token",
					  c->token, "cacert", c->ca_file)) != 0)
		return client_usage("the URL and the path of --cacert must be UTF-8");
	json_object_set_new(saved.root, "default", json_string(c->name));
	return client_saved_write(&saved);
}

int client_login(const struct client *c, const struct client_line *line)
{
	__attribute__((cleanup(login_deinit))) struct login l = {.client = *c};
	jsl_autofree char *who = NULL;
	int code;

	l.client.is_login = true;
	if (client_saved_read(&l.saved) != 0 || select_gateway(&l, line) != 0 ||
	    select_ca_file(&l) != 0)
		return CLIENT_EXIT_USAGE;
	code = authenticate(&l, line);
	if (code == 0)
		code = save(&l.client);
	if (code != 0)
		return code;
	who = identity(l.about);
	client_complain("logged in to %s as %s", l.url, who);
	client_complain("%s is now the default gateway", l.client.name);
	client_target_warn_of_overrides();
	return 0;
}

static void print_line(const char *label, const char *value)
{
	if (value != NULL) {
		printf("%-13s", label);
		client_print_inline(value, "\n");
	}
}

static int print_identity_json(const struct client *c, const char *credential)
{
	json_auto_t *about = client_get(c, "/about", c->gateway, "key");
	json_auto_t *all = NULL;

	if (about == NULL)
		return CLIENT_EXIT_CLUSTER;
	all = json_pack("{s:o?,s:s?,s:s?,s:o?,s:b,s:O}", "gateway",
			json_string(c->gateway), "name", c->name, "selected_by",
			c->gateway_source, "credential", json_string(credential), "admin",
			key_name(about) == NULL, "key", json_object_get(about, "key"));
	client_print_json(c, all);
	return client_flush();
}

/* The selection is printed first, because it helps most when the request fails. */
int client_whoami(const struct client *c, const struct client_line *line)
{
	const char *credential = c->token != NULL ? c->token_source : NULL;
	json_auto_t *about = NULL;
	jsl_autofree char *who = NULL;

	(void)line;
	if (c->json)
		return print_identity_json(c, credential);
	print_line("Gateway:", c->gateway);
	print_line("Name:", c->name);
	print_line("Selected by:", c->gateway_source);
	print_line("Credential:", credential != NULL ? credential : "none");
	(void)fflush(stdout);
	about = client_get(c, "/about", c->gateway, "key");
	if (about == NULL)
		return CLIENT_EXIT_CLUSTER;
	who = identity(about);
	print_line("Identity:", who);
	return client_flush();
}
