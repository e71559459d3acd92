// SPDX-License-Identifier: BSD-2-Clause
// The compiler copies each finally block twice, so n nested blocks become 2^n.
// status: compile_limit
// message: Compile wall time limit exceeded: 1500 ms
// limits: compile_wall_ms=1500
// handler status: compile_error
// handler message: Compile wall time limit exceeded: 1500 ms

class A {
	void f(int x) {
		@@22:try { x++; } finally { @@ x--; @@22:}@@
	}
}
