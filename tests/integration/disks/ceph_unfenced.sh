#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-disks alone
# test-needs: ceph ext4 iproute2 maven restic
# Without the fence, old owners that return must do damage, and ceph_faults.py must notice it.
exec "$(dirname "$0")/ceph_faults.py" --without-fence return_after_a_cut return_after_a_freeze
