// SPDX-License-Identifier: BSD-2-Clause
// run() returns a string that is too long.
// status: output_limit
// message: Output limit exceeded: 1024 KB
// handler status: output_limit

public class Main {
	public String run() { return "x".repeat(100 << 20); }
}
