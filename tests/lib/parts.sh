# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# What each part of check.sh installs, builds and runs. Sourced after build.sh.

test_lib=$PWD/tests/lib
testrun() { PYTHONPATH=$test_lib python3 -B -m testrun "$@"; }

tree_of() { if [ "$1" = sanitize ]; then echo build/sanitize; else echo build/plain; fi; }

# choose_tests PART [PATTERN...]: sets selection to the patterns, or else to the part's own.
choose_tests() {
	selection=("${@:2}")
	[ $# = 1 ] || return 0
	case $1 in
	plain | distcheck) selection=(tag:check) ;;
	sanitize)
		selection=('tag:check,-plain' 'tag:ci,-plain')
		[ "${CHECK_MODE:-}" != --ci ] || selection+=(--without tag:smoke)
		;;
	system) selection=('tag:ci,plain') ;;
	style | platforms | long-*) selection=("tag:$1") ;;
	esac
}

# tools_of PART: prints the packages that the part needs, apart from those that its tests declare.
tools_of() {
	case $1 in
	style) echo flake8 mypy shellcheck ;;
	analyze) echo clang-tidy cppcheck libgearman-dev librabbitmq-dev libzookeeper-mt-dev ;;
	sanitize) echo clang libclang-rt-dev mold ;;
	apps) echo maven postgresql "$(command -v npm >/dev/null || echo npm)" ;;
	abi) echo abigail-tools git ;;
	valgrind) echo valgrind ;;
	coverage) echo lcov ;;
	packages) echo lintian ;;
	esac
}

# install_for PART [PATTERN...]
install_for() {
	local package packages=() selection
	choose_tests "$@"
	for package in $(tools_of "$1") ${selection:+$(testrun packages "${selection[@]}")}; do
		case $package in
		caddy | nginx) unpack_proxies ;;
		*) packages+=("$package") ;;
		esac
	done
	install_extra "${packages[@]}"
}

# use_compiler_cache: lets all checkouts share their objects. With Debian's links on the PATH, a
# build tree does not depend on ccache.
use_compiler_cache() {
	install_extra ccache
	CCACHE_DIR=$(python3 -B "$test_lib/content_cache.py" ccache)
	export CCACHE_DIR CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1
	PATH=/usr/lib/ccache:$PATH
}

# build_tests DIR PATTERN...: optimizes only the simulators. For other tests, that takes longer than
# it saves. mold links the sanitizers' large runtime three times as fast as ld.
build_tests() {
	local simulators make=(make -s -C "$1" -j"$(nproc)")
	if [ "$1" = build/sanitize ] && command -v mold >/dev/null; then
		make+=(LDFLAGS=-fuse-ld=mold)
	fi
	simulators=$(testrun programs "${@:2}" | grep -o 'tests/sim/[^ ]*') || :
	# shellcheck disable=SC2086
	[ -z "$simulators" ] || "${make[@]}" $simulators
	"${make[@]}" test-programs TESTS="${*:2}" CFLAGS='-g -O0'
}

# part PART [PATTERN...]: exits at the first failure.
part() {
	local tree selection
	tree=$(tree_of "$1")
	choose_tests "$@"
	case $1 in
	style | analyze) configure_tree "$tree" --enable-werror ;;
	sanitize)
		build "$tree" --enable-werror --enable-sanitize=address,undefined CC=clang CFLAGS='-g -O1'
		;;
	*) build "$tree" --enable-werror ;;
	esac
	case $1 in
	plain | sanitize | system | long-*)
		build_tests "$tree" "${selection[@]}"
		make -s -C "$tree" run-tests TESTS="${selection[*]}"
		;;
	valgrind)
		build_tests "$tree" tests/unit/ tests/sim/
		make -s -C "$tree" valgrind
		;;
	distcheck)
		make -s -C "$tree" -j"$(nproc)" distcheck DISTCHECK_CONFIGURE_FLAGS='-q --enable-werror'
		;;
	packages)
		CCACHE_DISABLE=1 DEB_BUILD_OPTIONS='nocheck terse' make -s -C "$tree" deb
		lintian --allow-root --fail-on error "$tree"/deb/*.changes
		make -s -C "$tree" check-deb
		;;
	platforms)
		# A test that waits for its disk image looks idle, but its guest will fill a processor.
		TEST_JOBS=${TEST_JOBS:-$(nproc)} make -s -C "$tree" run-tests TESTS="${selection[*]}"
		;;
	apps) make -s -C "$tree" check-apps ;;
	dist) make -s -C "$tree" dist-same ;;
	*) make -s -C "$tree" "$1" ;;
	esac
}
