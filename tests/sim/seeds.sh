#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# More seeds of the simulators than make check has time for.
set -eu
cd "${JSL_BUILD:?the top of the build tree}"
tests/sim/test_sim_election --seeds 40000
tests/sim/test_sim_gossip --seeds 100
tests/sim/test_sim_queue --seeds 20000
tests/sim/test_sim_journal --seeds 3000
tests/sim/test_sim_operator --seed 1001 --seeds 1000
tests/sim/test_sim_operator --seed 6098 # L14: the leader's UNUSED is lost
tests/sim/test_sim_operator --seed 7377 # L28: a leader has lost its disk
tests/sim/store/test_sim_uploads --seeds 100
tests/sim/store/test_sim_uploads --seed 1366 # loses a disk right after a voter is added
tests/sim/functions/test_sim_functions --seeds 500
