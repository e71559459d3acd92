/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PROTOCOL_ADVICE_H
#define JSL_PROTOCOL_ADVICE_H

/*
 * Advice for operators that the logs and the health report share.
 *
 * No node can tell which of two histories is older (L27): their ids are random, and the
 * younger one may have the majority and the leader. So the advice never chooses a side.
 */
#define JSL_ADVICE_TWO_HISTORIES                                                    \
	"Either side may have the only copy of your data, so keep all directories " \
	"and follow the section Two histories in recovery.md"

#endif
