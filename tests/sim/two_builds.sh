#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-models
# The same seed is the same history in any build: the hashes of a few seeds, compiled
# without optimisation and with, are compared. Else a seed that failed on one machine
# could not be replayed on another.
set -eu

. "$(dirname "$0")/build_sim.sh"
out=${JSL_BUILD:-.}/tests/sim/two_builds
mkdir -p "$out"

for sim in election cluster operator; do
	build_sim $sim "$out/O0" -O0 &
	build_sim $sim "$out/O2" -O2 -DNDEBUG
	wait $!
	for seed in 1 2 3 5 8 13 21 34 55 89; do
		a=$("$out/O0" --seed $seed)
		b=$("$out/O2" --seed $seed)
		case $a in *hash\ *) ;; *) echo "FAILED: $sim, seed $seed: $a"; exit 1 ;; esac
		[ "$a" = "$b" ] || { echo "FAILED: $sim, seed $seed: $a and $b"; exit 1; }
		[ "$a" != "${last:-}" ] || { echo "FAILED: two seeds, one hash"; exit 1; }
		last=$a
	done
done
rm -r "$out"
echo "ok: ten seeds each, the same history in two builds"
