/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The part of an instance in the class archive of its application (W35). If its JVM lists
 * the classes that it loads, the agent sends that list in parts. The list is complete
 * soon after the first call, or after a longer time without one, or when the JVM ends.
 */

#include "config.h"

#include <event2/buffer.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/util.h"
#include "runner/instance/instance_int.h"
#include "runner/job/archiver.h"

enum { CALL_DIVISOR = 6 }; /* of the time to wait, once a call has ended */

static void drop(struct instance_class_list *l)
{
	if (l->text == NULL)
		return;
	event_del(&l->timer);
	evbuffer_free(jsl_steal(&l->text));
}

static void complete(struct jsl_instance *i)
{
	struct instance_class_list *l = &i->class_list;
	const void *text = l->text != NULL ? evbuffer_pullup(l->text, -1) : NULL;

	if (text != NULL)
		jsl_runner__archiver_add_list(
			i->job, (struct jsl_bytes){text, evbuffer_get_length(l->text)},
			false);
	drop(l);
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	complete(arg);
}

static void complete_after(struct jsl_instance *i, uint32_t divisor)
{
	struct timeval tv =
		jsl_runner__timeval(i->set->jobs->pool->archives->after_ms / divisor);

	if (i->class_list.text != NULL)
		(void)event_add(&i->class_list.timer, &tv);
}

void jsl_runner__class_list_init(struct jsl_instance *i, const struct jsl_spec *spec)
{
	i->job->owner = i->opts.owner;
	i->job->share = i->opts.share;
	jsl_runner__archiver_attach(i->job, spec);
	if (i->job->app_archive != NULL && i->opts.is_command == 0)
		i->job->sharing = JSL_SHARING_LISTS;
}

void jsl_runner__class_list_begin(struct jsl_instance *i)
{
	struct instance_class_list *l = &i->class_list;

	*l = (struct instance_class_list){.has_archive = i->vm->profile.sharing ==
							 JSL_SHARING_MAPS};
	if (i->vm->profile.sharing != JSL_SHARING_LISTS)
		return;
	l->text = evbuffer_new();
	evtimer_assign(&l->timer, i->vm->host->base, on_timer, i);
}

/* The beginning of a list is a list too, and the archiver ignores a partial line. */
void jsl_runner__class_list_take(struct jsl_instance *i,
				 const struct jsl_runner__frame *frame)
{
	struct instance_class_list *l = &i->class_list;
	struct jsl_runner__reader fields = jsl_runner__frame_fields(frame);
	struct jsl_runner__field f;

	while (l->text != NULL && jsl_runner__frame_next(&fields, &f)) {
		size_t room = JSL_RUNNER__CLASS_LIST_MAX - evbuffer_get_length(l->text);

		if (evbuffer_add(l->text, f.data, jsl_min(room, f.len)) < 0)
			drop(l);
	}
}

void jsl_runner__class_list_started(struct jsl_instance *i)
{
	i->class_list.was_ready = true;
	if (i->job->app_archive != NULL && i->opts.is_command == 0)
		jsl_runner__app_archive_started(i->job->app_archive, &i->vm->profile,
						true);
	complete_after(i, 1);
}

void jsl_runner__class_list_called(struct jsl_instance *i)
{
	if (!i->class_list.was_called)
		complete_after(i, CALL_DIVISOR);
	i->class_list.was_called = true;
}

void jsl_runner__class_list_end(struct jsl_instance *i)
{
	bool has_failed =
		i->vm->state == JSL_VM_ENDED && i->vm->exit.stop != JSL_STOP_DISMISSED;

	if (i->class_list.was_ready)
		complete(i);
	else if (has_failed && i->job->app_archive != NULL && i->opts.is_command == 0)
		jsl_runner__app_archive_started(i->job->app_archive, &i->vm->profile,
						false);
	drop(&i->class_list);
}

bool jsl_instance_has_class_archive(const struct jsl_instance *i)
{
	return i->class_list.has_archive;
}

/* ---- lists of other runners ---- */

bool jsl_instance_lacks_class_list(const struct jsl_instance *i,
				   char ret_name[JSL_CLASS_LIST_NAME_SIZE])
{
	const struct jsl_runner__app_archive *a =
		i->job != NULL ? i->job->app_archive : NULL;
	struct jsl_runner__app_name name;

	_Static_assert(sizeof(name.text) <= JSL_CLASS_LIST_NAME_SIZE, "a name must fit");
	if (a == NULL || jsl_runner__app_archive_need(a) != JSL_APP_NEEDS_LIST)
		return false;
	name = jsl_runner__app_archive_list_name(a);
	memcpy(ret_name, name.text, sizeof(name.text));
	return true;
}

void jsl_instance_add_class_list(struct jsl_instance *i, const struct jsl_blob *list)
{
	if (i->job != NULL && i->job->app_archive != NULL)
		jsl_runner__archiver_add_list(
			i->job,
			(struct jsl_bytes){jsl_blob_data(list), jsl_blob_len(list)},
			true);
}

bool jsl_instance_class_archive_is_pending(const struct jsl_instance *i)
{
	return i->job != NULL && i->job->app_archive != NULL &&
	       i->job->app_archive->has_archiver;
}
