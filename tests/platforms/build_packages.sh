#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# build_packages.sh ARCHITECTURE PATTERN...: builds the packages and the matching C tests into /out.
# systems.py runs it in a copy of the source, on a Debian system with the build dependencies.
set -eu
architecture=$1
shift
export PATH=/usr/lib/ccache:/usr/sbin:/usr/bin LC_ALL=C.UTF-8 HOME=/root CONFIG_SHELL=/bin/sh
export CCACHE_DIR=/ccache CCACHE_DEPEND=1

# Debugging information takes time, and does not change the code.
DEB_BUILD_OPTIONS='nocheck nostrip terse' DEB_CFLAGS_APPEND=-g0 \
	dpkg-buildpackage -b -us -uc -a "$architecture" -Pnocheck
rm ../libjsl-dev_*
mkdir /out/optional
mv ../jsl-disk-rbd_* /out/optional
mv ../*.deb /out

eval "./configure -q $(./config.status --config) --enable-tests"
programs="tests/io/calls $(PYTHONPATH=tests/lib python3 -m testrun programs "$@")"
# shellcheck disable=SC2086
make -s -j"$(nproc)" CFLAGS=-O0 CPPFLAGS= LDFLAGS=-s $programs
# shellcheck disable=SC2086
tar -cf /out/tests.tar $programs
