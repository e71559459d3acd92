# What only programs and nodes of 0.1 need; see legacy.h.
lib_libjsl_internal_la_SOURCES += \
	%D%/callbacks.c \
	%D%/calls.c \
	%D%/layout.c \
	%D%/legacy.h \
	%D%/spec.c %D%/spec.h

# The headers of 0.1. Each gives the header whose name it begins with:
# <jsl/node_opts.h> is <jsl/node.h>. They are made in the build tree and installed beside
# the others.
old_headers = \
	compat/jsl/election_event.h \
	compat/jsl/election_message.h \
	compat/jsl/gossip_message.h \
	compat/jsl/node_job.h \
	compat/jsl/node_opts.h \
	compat/jsl/node_stats.h \
	compat/jsl/node_view.h \
	compat/jsl/queue_event.h \
	compat/jsl/queue_leader.h \
	compat/jsl/queue_message.h \
	compat/jsl/queue_note.h \
	compat/jsl/queue_submitter.h \
	compat/jsl/queue_worker.h \
	compat/jsl/runner_opts.h
nodist_jslinclude_HEADERS = $(old_headers)
BUILT_SOURCES += $(old_headers)
CLEANFILES += $(old_headers)
$(old_headers):
	$(AM_V_GEN)$(MKDIR_P) compat/jsl && name=$(@F) && \
		echo "#include <jsl/$${name%%_*}.h>" >$@
