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

/** The optional numbers are present while it is up. */
interface Machine extends Record<"roles" | "volumes" | "disks", string[]> {
	id: NodeId;
	address: string | null;
	state: string;
	up: boolean;
	memory_mb?: number;
	used_mb?: number;
	problem?: string;
}

interface Invitation extends Record<"id" | "expires", string> {
	machine: NodeId | null;
}

interface Disk extends Record<"name" | "driver" | "state", string> {
	size_gb: number;
	target_gb?: number;
	free_bytes?: number;
	worker: NodeId | null;
	standby: NodeId | null;
	volumes: string[];
	problem?: string;
	warning?: string;
}
