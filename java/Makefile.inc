# The Java agent. Every source in these folders is compiled, so a new file needs no entry here.
agent_folders = %D%/com %D%/jsl/agent
# The types of JUnit that the agent uses. javac reads them, but they stay out of the jar.
agent_stubs = %D%/stubs
# Tests look for the jar beside jsl-box, also in the build trees of earlier releases.
agent_jar = lib/runner/jsl-agent.jar

agent_sources = $(sort $(shell find $(addprefix $(srcdir)/,$(agent_folders)) -name '*.java'))
# The folders are inputs too, so that deleting a source rebuilds the jar.
agent_inputs = $(shell find $(addprefix $(srcdir)/,$(agent_folders) $(agent_stubs)) \
	-type d -o -name '*.java')

EXTRA_DIST += $(agent_folders) $(agent_stubs)
pkgdata_DATA += $(agent_jar)
CLEANFILES += $(agent_jar)

# The agent runs on every JDK from 11 on.
$(agent_jar): $(agent_inputs)
	$(AM_V_GEN)rm -rf $@.classes && $(MKDIR_P) $@.classes && \
	$(JAVAC) --release 11 -Xlint:all -Werror -encoding UTF-8 \
		--limit-modules java.instrument,jdk.compiler,jdk.httpserver,jdk.jfr,jdk.management \
		-XDstringConcat=inline --class-path $(srcdir)/$(agent_stubs) -implicit:none \
		-d $@.classes $(agent_sources) && \
	$(JAR) --create --file $@ --no-manifest --no-compress -C $@.classes . && \
	rm -rf $@.classes

# The Maven plugin, which the gateway embeds as a repository. javac adds the agent's classes for JSON.
plugin_sources = $(sort $(shell find $(srcdir)/%D%/jsl/plugin -name '*.java'))
plugin_inputs = $(shell find $(addprefix $(srcdir)/%D%/,jsl/plugin jsl/agent/json plugin))
plugin_repository = proto/maven

EXTRA_DIST += %D%/jsl/plugin %D%/plugin
CLEANFILES += $(plugin_repository).stamp

$(plugin_repository).stamp: $(plugin_inputs) config.status
	$(AM_V_GEN)rm -rf $@.classes $(plugin_repository) && $(MKDIR_P) $@.classes $(plugin_repository)
if ENABLE_MAVEN_PLUGIN
	$(AM_V_at)$(JAVAC) --release 11 -Xlint:all,-path,-classfile -Werror -encoding UTF-8 -proc:none \
		--class-path $(MAVEN_CLASS_PATH) --source-path $(srcdir)/%D% \
		-d $@.classes $(plugin_sources) && \
	$(PYTHON) -B $(srcdir)/%D%/plugin/repository.py $(VERSION) $@.classes $(plugin_repository)
endif
	$(AM_V_at)rm -rf $@.classes && touch $@

clean-plugin:
	rm -rf $(plugin_repository)
clean-local: clean-plugin
.PHONY: clean-plugin
