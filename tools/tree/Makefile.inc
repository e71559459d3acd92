# Tests of the source tree itself.
tree_tests += \
	%D%/cplusplus.sh \
	%D%/cycles.sh \
	%D%/doc.sh \
	%D%/exports.sh \
	%D%/globals.sh \
	%D%/headers.sh \
	%D%/java_layers.sh \
	%D%/layers.sh \
	%D%/listed.sh \
	%D%/man.sh \
	%D%/rules.sh \
	%D%/schema.sh \
	%D%/sizes.sh \
	%D%/timers.sh
# Those that need a tool which nothing else needs belong to make lint.
style_tests += \
	%D%/checkstyle.sh \
	%D%/doxygen.sh \
	%D%/format.sh \
	%D%/javascript.sh \
	%D%/shellcheck.sh
EXTRA_DIST += $(tree_tests) $(style_tests) %D%/checkstyle.xml %D%/javascript %D%/timers.py \
	%D%/cycles.py %D%/tree.sh
