# SPDX-License-Identifier: BSD-2-Clause
"""The root service of the disk driver for Ceph RBD.

    __main__  serves the connections
    request   checks what the unprivileged side has sent
    verbs     has the steps of each verb
    image     keeps the epoch in Ceph, and fences earlier clients
    device    makes a block device of an image
    system    runs programs
"""
