#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# test-needs: tsan
# The thread sanitizer finds no data race in the test of jsl_node_token(). The node, the cluster and
# the election are compiled again with the sanitizer, and take precedence over those in the library.
set -eu
: "${JSL_SRC:?set by make check}" "${JSL_BUILD:?set by make check}"

if grep -q '^JSL_SANITIZE = .*-fsanitize' "$JSL_BUILD/Makefile"; then
	echo "SKIPPED: the thread sanitizer cannot be combined with other sanitizers"
	exit 77
fi
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
trap 'exit 1' HUP INT TERM

read -ra flags < <(pkg-config --cflags --libs check libevent_core libprotobuf-c openssl)
# CC may carry options of its own.
# shellcheck disable=SC2086
$CC -std=gnu2x -g -fsanitize=thread -I"$JSL_BUILD" -I"$JSL_BUILD/proto" -I"$JSL_SRC/include" \
	-I"$JSL_SRC/lib" -DJSL_WRITER='"unused"' -o "$dir/test" \
	-Wl,--wrap=jsl_node__datagram_send "$JSL_SRC/tests/io/test_node_token.c" \
	"$JSL_SRC"/lib/{node,cluster,election}/*.c \
	"$JSL_BUILD/lib/.libs/libjsl-internal.a" "${flags[@]}"

# The sanitizer of gcc 12 cannot start with the wide address randomization of newer kernels.
launcher=(setarch -R)
"${launcher[@]}" true 2>/dev/null || launcher=()
TSAN_OPTIONS=halt_on_error=1 "${launcher[@]}" "$dir/test"
