# Tests of lib/store and of the service that it runs on.
