/* SPDX-License-Identifier: BSD-2-Clause */
/* The record of a replicated disk; see disks.h. */

#include <string.h>

#include "app/store/model/disks.h"

#define LETTERS	  "abcdefghijklmnopqrstuvwxyz"
#define NAME_RULE "a lower-case letter, and up to 31 more of a-z, 0-9"

static bool is_word(const char *text, const char *allowed)
{
	size_t len = strspn(text, allowed);

	return strspn(text, LETTERS) > 0 && text[len] == '\0' && len <= JSL_DISK_NAME_MAX;
}

bool jsl_disk_is_name(const char *text)
{
	return is_word(text, LETTERS "0123456789_-");
}

static bool is_value(const char *text)
{
	for (const char *at = text; *at != '\0'; at++)
		if ((unsigned char)*at < ' ' || *at == '\x7f')
			return false;
	return strlen(text) <= JSL_DISK_VALUE_MAX;
}

static const char *option_refusal(const Store__Disk *d, size_t index)
{
	const Store__DiskOption *o = d->options[index];

	if (!is_word(o->name, LETTERS "0123456789_"))
		return "the name of an option must be " NAME_RULE " and _";
	if (!is_value(o->value))
		return "the value of an option must be one line of at most 255 bytes";
	for (size_t i = 0; i < index; i++)
		if (strcmp(d->options[i]->name, o->name) == 0)
			return "an option must not be given twice";
	return NULL;
}

const char *jsl_disk_refusal(const Store__Disk *d)
{
	const char *why = NULL;

	if (!jsl_disk_is_name(d->name))
		return "the name of a disk must be " NAME_RULE ", _ and -";
	if (strcmp(d->name, JSL_DISK_LOCAL) == 0 || strcmp(d->name, "none") == 0)
		return "the names local and none are reserved; choose another name";
	if (!jsl_disk_is_name(d->driver))
		return "driver (--driver) must be the name of a driver, such as rbd";
	if (d->size_gb == 0 || d->size_gb > JSL_DISK_GB_MAX ||
	    d->target_gb > JSL_DISK_GB_MAX)
		return "size_gb (--size-gb) must be between 1 and 65536";
	if (d->n_options > JSL_DISK_OPTIONS_MAX)
		return "a disk has at most 16 options";
	for (size_t i = 0; why == NULL && i < d->n_options; i++)
		why = option_refusal(d, i);
	return why;
}

/* The cores calculate with the epoch and the lease. */
bool jsl_disk_is_sound(const Store__Disk *d)
{
	return d->id != 0 && d->id != UINT64_MAX &&
	       d->state <= JSL_DISK_STATE(UNADOPTED) && d->owner <= INT64_MAX &&
	       d->epoch <= INT64_MAX && d->lease_ms <= UINT32_MAX &&
	       jsl_disk_refusal(d) == NULL;
}

const char *jsl_disk_obstacle(const Store__Disk *d)
{
	if (d->state == JSL_DISK_STATE(UNADOPTED))
		return "comes from a backup; an administrator must adopt it first";
	return d->state == JSL_DISK_STATE(DELETING)
		       ? "is being deleted"
		       : "has not been created yet; see jsl-client disks";
}

struct jsl_disk_record jsl_disk_record_of(const Store__Disk *d)
{
	return (struct jsl_disk_record){
		.owner = {d->owner, d->boot},
		.epoch = d->epoch,
		.lease_ms = d->lease_ms,
		.successor = d->successor,
		.awaits_adoption = d->state == JSL_DISK_STATE(UNADOPTED),
		.is_deleting = d->state == JSL_DISK_STATE(DELETING)};
}

const Store__DiskView *jsl_disks_find(const Store__Disks *all, uint64_t id)
{
	for (size_t i = 0; all != NULL && i < all->n_of; i++)
		if (all->of[i]->disk->id == id)
			return all->of[i];
	return NULL;
}
