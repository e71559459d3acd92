// SPDX-License-Identifier: BSD-2-Clause

interface ClusterProblem {
	code: string;
	node: NodeId | null;
	status: "degraded" | "down";
	detail: string;
}

interface Health {
	voters: { id: NodeId; journal: string | null }[];
	problems: ClusterProblem[];
	warnings?: Record<"code" | "function" | "detail", string>[];
	warnings_omitted?: number;
	files: Record<"incomplete" | "endangered" | "lost", number> | null;
}

interface About {
	voters: NodeId[];
	epoch: NodeId;
	/** Only for administrators. */
	health?: Health;
}

/** A node that is down has no role. */
type ClusterNode = Partial<About["nodes"][number]> & { id: NodeId };
