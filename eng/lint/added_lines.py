"""Runs a linter, and reports only its findings on lines that were added or changed since a commit.

Usage: added_lines.py COMMIT LINTER [ARGUMENT...]
The linter must print each finding as FILE:LINE:COLUMN: MESSAGE, and exit with 1 if it has any.
"""

import os
import re
import subprocess
import sys

FINDING = re.compile(r"^([^:\n]+):(\d+):\d+: .*$", re.MULTILINE)
HUNK = re.compile(r"^@@ \S+ \+(\d+)(?:,(\d+))? @@", re.MULTILINE)

# ShellCheck, Ruff and ESLint check nothing in a file that they cannot parse, and may blame an old line for it.
SYNTAX_ERROR = re.compile(r"\[SC107[23]\]|invalid-syntax|Parsing error")


def added_lines(commit: str) -> set[tuple[str, int]]:
    """Returns the path and number of each line. All scripts are compared at once, so that a file which has moved is not taken for new."""
    command = ["git", "diff-index", "--find-renames", "--unified=0", commit, "--", ":!*.cs"]
    lines: set[tuple[str, int]] = set()
    for patch in subprocess.check_output(command, encoding="utf-8", errors="replace").split("\n+++ b/")[1:]:
        file = patch.partition("\n")[0].rstrip()
        for start, count in HUNK.findall(patch):
            lines.update((file, int(start) + offset) for offset in range(int(count or 1)))
    return lines


def main(commit: str, command: list[str]) -> int:
    linter = subprocess.run(command, stdout=subprocess.PIPE, encoding="utf-8", check=False)
    findings = list(FINDING.finditer(linter.stdout))
    if linter.returncode not in (0, 1) or (linter.returncode == 1 and not findings):
        print(f"{linter.stdout}{command[0]} failed with exit code {linter.returncode}")
        return 1
    added = added_lines(commit)
    reported = [one[0] for one in findings if (os.path.relpath(one[1]), int(one[2])) in added or SYNTAX_ERROR.search(one[0])]
    for finding in reported:
        print(finding)
    return 1 if reported else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], sys.argv[2:]) if len(sys.argv) > 2 else __doc__)
