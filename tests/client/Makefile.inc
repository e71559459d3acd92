# Tests of jsl-client's commands for jobs, functions and keys.
