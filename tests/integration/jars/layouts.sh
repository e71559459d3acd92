#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-runner
# The layouts of applications, and their working directory on each kind of worker.
. "$(dirname "$0")/run.sh"

run_tests layout_tests.{FatJar,Extracted,Directory,ForLambda,Remedies,SizeLimit} \
	layout_tests.{Overlay,OrdinaryUser,NoOverlay,NoSandbox}
