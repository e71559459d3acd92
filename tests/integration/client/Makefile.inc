# Tests of jsl-client's commands for jobs, functions and keys.
integration_tests += %D%/commands.sh %D%/guide.sh
EXTRA_DIST += %D%/commands.py %D%/commands.sh %D%/guide.py %D%/guide.sh %D%/scripted.py
integration_tests += %D%/settings.sh %D%/uploads.sh
EXTRA_DIST += %D%/settings.py %D%/settings.sh %D%/uploads.py %D%/uploads.sh
integration_tests += %D%/grading_options.sh
EXTRA_DIST += %D%/grading_options.py %D%/grading_options.sh
integration_tests += %D%/init.py
EXTRA_DIST += %D%/init.py
integration_tests += %D%/project_file.py
EXTRA_DIST += %D%/project_file.py
integration_tests += %D%/dependencies.py
EXTRA_DIST += %D%/dependencies.py
integration_tests += %D%/sheets.sh
EXTRA_DIST += %D%/sheets.py %D%/sheets.sh
integration_tests += %D%/timeouts.sh
EXTRA_DIST += %D%/timeouts.py %D%/timeouts.sh
long_tests += %D%/guide_grading.sh
integration_tests += %D%/guide_readme.sh
EXTRA_DIST += %D%/guide_grading.sh %D%/guide_readme.sh
integration_tests += %D%/mcp.sh
# Its client library comes from npm, so it needs the network.
long_tests += %D%/mcp_official.sh
EXTRA_DIST += %D%/mcp.sh %D%/mcp_session.py %D%/mcp_official.sh %D%/mcp_official
integration_tests += %D%/layouts.py %D%/updates.py
EXTRA_DIST += %D%/layouts.py %D%/updates.py
