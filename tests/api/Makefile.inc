# Tests of the HTTP API for jobs, functions and keys.
