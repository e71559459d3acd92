# Tests of the web page. They need Chromium, and the network for packages from npm.
long_tests += %D%/browser.sh %D%/cluster.sh %D%/functions.sh %D%/hosts.sh %D%/jobs.sh %D%/run.sh
long_tests += %D%/editor.sh %D%/keys.sh %D%/student.sh %D%/tasks.sh
long_tests += %D%/course.sh %D%/preview.sh %D%/timeouts.sh
EXTRA_DIST += $(wildcard $(srcdir)/%D%/*.mjs $(srcdir)/%D%/*.sh) %D%/npm
