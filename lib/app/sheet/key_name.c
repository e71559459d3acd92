/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The names of keys; see key_name.h. Latin letters become lower case without accents, and
 * a hyphen joins the words. If letters are lost, because they are of another script or
 * the name is too long, a hash of the whole name keeps different people apart. No locale
 * takes part.
 */

#include "config.h"

#include <assert.h>
#include <ctype.h>
#include <openssl/sha.h>
#include <string.h>

#include "app/sheet/key_name.h"
#include "base/utf8.h"
#include "base/util.h"

#define TEXT_MAX   1024 /* bytes that count; a class list refuses longer names */
#define HASH_BYTES 4
#define HASH_LEN   (1 + 2 * HASH_BYTES) /* with its hyphen */

/* The base letters of U+00C0 to U+024F, and of U+1E00 to U+1EFF. "?" stands for none. */
static const char latin[] =
	"aaaaaa?ceeeeiiiidnooooo?ouuuuy??aaaaaa?ceeeeiiiidnooooo?ouuuuy?y"
	"aaaaaaccccccccddddeeeeeeeeeegggggggghhhhiiiiiiiiii??jjkkklllllll"
	"lllnnnnnnnnnoooooo??rrrrrrssssssssttttttuuuuuuuuuuuuwwyyyzzzzzzs"
	"bbbb???cc?ddd????ffg???ikkl??nnooo??pp?????ttttuu?vyyzz?????????"
	"?????????????aaiioouuuuuuuuuu?aaaa??ggggkkoooo??j???gg??nnaa??oo"
	"aaaaeeeeiiiioooorrrruuuusstt??hhnd??zzaaeeooooooooyylnt???acclts"
	"z??b??eejj?qrryy";
static const char latin_additional[] =
	"aabbbbbbccddddddddddeeeeeeeeeeffgghhhhhhhhhhiiiikkkkkkllllllllmm"
	"mmmmnnnnnnnnoooooooopppprrrrrrrrssssssssssttttttttuuuuuuuuuuvvvv"
	"wwwwwwwwwwxxxxyyzzzzzzhtwyas????aaaaaaaaaaaaaaaaaaaaaaaaeeeeeeee"
	"eeeeeeeeiiiioooooooooooooooooooooooouuuuuuuuuuuuuuyyyyyyyy????yy";

static_assert(sizeof(latin) == 0x250 - 0xc0 + 1 && sizeof(latin_additional) == 0x100 + 1,
	      "one letter for each character");

static const struct ligature {
	uint32_t upper, lower;
	const char *letters;
} ligatures[] = {
	{0xc6, 0xe6, "ae"},   {0xde, 0xfe, "th"},   {0x1e9e, 0xdf, "ss"},
	{0x132, 0x133, "ij"}, {0x152, 0x153, "oe"}, {0x1e2, 0x1e3, "ae"},
	{0x1fc, 0x1fd, "ae"},
};

bool jsl_is_key_name(const char *text)
{
	size_t len = 0;

	while (isalnum((unsigned char)text[len]) ||
	       (len > 0 && text[len] != '\0' && strchr("._-", text[len]) != NULL))
		len++;
	return len > 0 && len <= JSL_KEY_NAME_MAX && text[len] == '\0';
}

/* Apostrophes, accents that are characters of their own, and invisible characters. */
static bool is_dropped(uint32_t c)
{
	return c == '\'' || c == '`' || c == 0xad || c == 0xb4 ||
	       (c >= 0x2b9 && c <= 0x2bf) || (c >= 0x300 && c <= 0x36f) ||
	       (c >= 0x200b && c <= 0x200f) || c == 0x2018 || c == 0x2019 ||
	       (c >= 0x202a && c <= 0x202e) || (c >= 0x2060 && c <= 0x2069) ||
	       c == 0xfeff;
}

static bool is_punctuation(uint32_t c)
{
	if (c < 0x80)
		return !isalnum((int)c);
	return c < 0xc0 || (c >= 0x2000 && c <= 0x206f) || (c >= 0x3000 && c <= 0x3002);
}

/* Writes the letter or digit @c, in ASCII if it is Latin. Returns the end. */
static char *put_letter(char *to, uint32_t c)
{
	char base = '?';

	for (size_t i = 0; i < JSL_COUNT(ligatures); i++)
		if (c == ligatures[i].upper || c == ligatures[i].lower)
			return stpcpy(to, ligatures[i].letters);
	if (c < 0x80)
		base = (char)tolower((int)c);
	else if (c >= 0xc0 && c < 0x250)
		base = latin[c - 0xc0];
	else if (c >= 0x1e00 && c < 0x1f00)
		base = latin_additional[c - 0x1e00];
	return to + jsl_utf8_encode(base != '?' ? (uint32_t)base : c, to);
}

/*
 * Writes the words of @name, with other scripts as they are. A single dot or underscore
 * between two words stays, as in a login.
 */
static void fold(const char *name, char text[TEXT_MAX + 1])
{
	struct jsl_bytes rest = {name, strnlen(name, TEXT_MAX)};
	char *to = text;
	char gap = '\0';

	for (size_t n; (n = jsl_utf8_char_len(rest)) > 0;) {
		uint32_t c = jsl_utf8_decode(rest.data, n);

		rest = (struct jsl_bytes){(const char *)rest.data + n, rest.len - n};
		if (is_dropped(c))
			continue;
		if (is_punctuation(c)) {
			gap = (char)(gap == '\0' && (c == '.' || c == '_') ? c : '-');
			continue;
		}
		if (gap != '\0' && to > text)
			*to++ = gap;
		gap = '\0';
		to = put_letter(to, c);
	}
	*to = '\0';
}

/* Cuts the folded @text down to its ASCII words, and to @max bytes. */
static void shorten(char *text, size_t max)
{
	size_t len = 0;

	for (const char *at = text; *at != '\0' && len < max; at++) {
		bool is_gap = strchr("._-", *at) != NULL;

		if (isalnum((unsigned char)*at) ||
		    (is_gap && len > 0 && isalnum((unsigned char)text[len - 1])))
			text[len++] = *at;
	}
	text[len - (len > 0 && !isalnum((unsigned char)text[len - 1]))] = '\0';
}

struct jsl_key_name jsl_key_name(const char *prefix, const char *name)
{
	size_t room = JSL_KEY_NAME_MAX - strlen(prefix);
	char text[TEXT_MAX + 1], suffix[HASH_LEN + 1] = "";
	struct jsl_key_name key = {""};
	char *to;

	assert(strlen(prefix) <= JSL_KEY_PREFIX_MAX);
	fold(name, text);
	if (*text == '\0')
		return key;
	if (!jsl_is_key_name(text) || strlen(text) > room) {
		uint8_t hash[SHA256_DIGEST_LENGTH];

		SHA256((const uint8_t *)text, strlen(text), hash);
		suffix[0] = '-';
		jsl_hex(hash, HASH_BYTES, suffix + 1);
		shorten(text, room - HASH_LEN);
	}
	to = stpcpy(key.text, prefix);
	to = stpcpy(to, *text != '\0' ? text : "x");
	stpcpy(to, suffix);
	return key;
}
