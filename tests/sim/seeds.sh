#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-models
# test-needs: tests/sim/test_sim_election tests/sim/test_sim_gossip tests/sim/test_sim_queue
# test-needs: tests/sim/test_sim_journal tests/sim/test_sim_database tests/sim/test_sim_operator
# test-needs: tests/sim/store/test_sim_uploads tests/sim/functions/test_sim_functions
# test-needs: tests/sim/copies/test_sim_copies tests/sim/volumes/test_sim_volumes
# test-needs: tests/sim/ownership/test_sim_ownership
# More seeds of the simulators than make check has time for.
set -eu
cd "${JSL_BUILD:?the top of the build tree}"
tests/sim/test_sim_election --seeds 40000
tests/sim/test_sim_gossip --seeds 100
tests/sim/test_sim_queue --seeds 20000
tests/sim/test_sim_journal --seeds 3000
tests/sim/test_sim_database --seeds 1000
tests/sim/test_sim_operator --seed 1001 --seeds 1000
tests/sim/store/test_sim_uploads --seeds 100
tests/sim/functions/test_sim_functions --seeds 500
tests/sim/copies/test_sim_copies --seeds 15000
tests/sim/ownership/test_sim_ownership --seeds 10000
tests/sim/volumes/test_sim_volumes --seeds 10000
