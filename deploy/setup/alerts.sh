# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh disable=SC2154,SC2034
run_notify() { :; }
start_alerts() { :; }
