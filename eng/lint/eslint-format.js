/**
 * Prints each finding of ESLint as FILE:LINE:COLUMN: MESSAGE, as the other linters do.
 * @param {import("eslint").ESLint.LintResult[]} results
 */
export default function format(results) {
  return results
    .flatMap(({ filePath, messages }) => messages.map((one) => `${filePath}:${one.line}:${one.column}: ${one.ruleId} ${one.message}`))
    .join("\n");
}
