# SPDX-License-Identifier: BSD-2-Clause
# Makes jsl-peer-check.service from jsl-peer.service: jsl-peer --check under the confinement of the
# service. systemctl start waits for its result.
1i\
# Made from jsl-peer.service. Checks that this host can run programs as that service does.
/^#/d
/^\[Install\]/,$d
/^\(Wants\|After\|ExecReload\|Restart[A-Za-z]*\|StartLimitIntervalSec\)=/d
s/^Description=.*/Description=jsl peer: check that programs can run/
s/^Type=.*/Type=oneshot/
s/^ExecStart=[^ ]*/& --check/
