#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# jsl-client mcp between a scripted agent and a scripted gateway; see mcp_session.py.
exec python3 -B "$(dirname "$0")/mcp_session.py" "$@"
