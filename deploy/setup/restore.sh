# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh disable=SC2154,SC2034
run_restore() { :; }
start_remote_backup() { :; }
follow_remote_backup() { :; }
