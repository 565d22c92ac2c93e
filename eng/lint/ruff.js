// node eng/lint/ruff.js FILE...: checks Python files with Ruff. Its makers' WebAssembly build runs on every platform, but has no command.
import { readFileSync } from "node:fs";
import { PositionEncoding, Workspace } from "@astral-sh/ruff-wasm-nodejs";

const settings = {
  "line-length": 140,
  "target-version": "py311",
  // PGH: a comment that silences a check must name the rule.
  lint: { select: ["E", "W", "F", "B", "UP", "PGH", "RUF100"] },
};
const ruff = new Workspace(settings, PositionEncoding.Utf32);

for (const file of process.argv.slice(2)) {
  /** @type {import("@astral-sh/ruff-wasm-nodejs").Diagnostic[]} */
  const findings = ruff.check(readFileSync(file, "utf8"));
  for (const { start_location: at, code, message } of findings) {
    console.log(`${file}:${at.row}:${at.column}: ${code} ${message}`);
    process.exitCode = 1;
  }
}
