jslincludedir = $(includedir)/jsl
jslinclude_HEADERS = \
	%D%/jsl/addr.h \
	%D%/jsl/api.h \
	%D%/jsl/blob.h \
	%D%/jsl/election.h \
	%D%/jsl/err.h \
	%D%/jsl/gossip.h \
	%D%/jsl/job.h \
	%D%/jsl/journal.h \
	%D%/jsl/log.h \
	%D%/jsl/node.h \
	%D%/jsl/peer.h \
	%D%/jsl/queue.h \
	%D%/jsl/runner.h \
	%D%/jsl/service.h \
	%D%/jsl/voters.h

# Names that programs may still include. Each gives the header whose name it begins with:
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
