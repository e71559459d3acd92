// SPDX-License-Identifier: BSD-2-Clause
// The recommended rules of eslint, and the sizes of the house style.
import js from "@eslint/js";
import globals from "globals";

export default [
	js.configs.recommended,
	{ rules: { "eqeqeq": "error", "max-lines": ["error", 1000], "max-lines-per-function": ["error", 40] } },
	{ files: ["**/*.mjs"], languageOptions: { globals: globals.node } },
	// The tests of the page send functions to the browser.
	{ files: ["**/page/**/*js", "**/static/*.js"], languageOptions: { globals: globals.browser } },
];
