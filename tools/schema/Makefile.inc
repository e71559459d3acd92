# Generates code and documents from the table of fields, and the manual's other tables from the
# sources.
schema_inputs = proto/fields.toml proto/store.proto include/jsl/job.h \
	%D%/c_text.py %D%/english.py %D%/generate.py %D%/table.py %D%/wire.py \
	%D%/for_client.py %D%/for_console.py %D%/for_gateway.py %D%/for_manual.py \
	%D%/for_openapi.py %D%/for_project.py %D%/for_store.py %D%/for_tables.py %D%/programs.py
schema_outputs = proto/fields.gen.h proto/fields.gen.c proto/field_tables.gen.c \
	proto/options.gen.h proto/settings.gen.h proto/fields.js proto/openapi.json \
	proto/project.gen.h proto/jsl.schema.json
schema_generate = $(PYTHON) -B $(srcdir)/%D%/generate.py $(srcdir)

BUILT_SOURCES += $(schema_outputs)
CLEANFILES += $(schema_outputs) $(schema_outputs:=.tmp)
EXTRA_DIST += $(schema_inputs) %D%/limits.toml %D%/metrics.toml %D%/problems.toml %D%/routes.toml

$(schema_outputs): $(schema_inputs)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(schema_generate) $(@F) >$@.tmp && mv $@.tmp $@

# These documents are committed with their generated parts, so that they can be read without a
# build. tools/tree/schema.sh fails if one is outdated.
reference:
	for page in doc/reference/fields.md doc/reference/http.md doc/reference/limits.md \
		doc/reference/monitoring.md doc/operations/monitoring.md man/jsl-client.1; do \
		$(schema_generate) $$page >reference.tmp && \
		mv reference.tmp $(srcdir)/$$page || exit 1; \
	done
.PHONY: reference
