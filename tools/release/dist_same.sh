#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# make dist-same: runs make dist twice, with another umask, time zone and locale. Both tarballs must
# have the same bytes. One of them is kept, and its checksum is printed. In a git work tree, the
# tarball must also have every file of the repository.
set -eu
: "${JSL_BUILD:?the top of the build tree}" "${DISTDIR:?}"
cd "$JSL_BUILD"
unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES
(umask 022 && TZ=UTC LC_ALL=C make -s dist)
mv "$DISTDIR.tar.xz" "$DISTDIR.tar.xz.first"
(umask 077 && TZ=Asia/Tokyo LC_ALL=C.UTF-8 make -s dist)
rc=0
cmp "$DISTDIR.tar.xz.first" "$DISTDIR.tar.xz" || rc=1
rm "$DISTDIR.tar.xz.first"
if [ -e "${JSL_SRC:?}/.git" ]; then
	packed=$(tar -tf "$DISTDIR.tar.xz" | cut -d / -f 2-)
	tracked=$(git -C "$JSL_SRC" ls-files -- ':!.ci' ':!.git*' ':!README.md')
	# Only the lacking files appear once in this list.
	if printf '%s\n' "$packed" "$packed" "$tracked" | LC_ALL=C sort | uniq -u |
		sed 's/^/FAIL: the tarball lacks /' | grep .; then
		rc=1
	fi
fi
sha256sum "$DISTDIR.tar.xz"
exit $rc
