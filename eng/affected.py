"""Prints the checks that the changes since a commit can affect, for scripts/check.sh --affected.

Usage: affected.py COMMIT
Each line is the name of a check or a changed script, followed by the arguments for scripts/test.sh
if the check runs only some tests.

A file affects the project whose folder contains it, the projects that link or import it, and every project that references one of those.
If a file has no known readers, as with the scripts and the shared build settings, every check is affected.
"""

import fnmatch
import os
import pathlib
import re
import subprocess
import sys
from xml.etree import ElementTree

ROOT = pathlib.Path(__file__).resolve().parent.parent

# The checks other than tests, each with patterns for the project files and other files that it depends on.
CLUSTER_INPUTS = ["src/Swim.Cli/*.csproj", "chaos/*", "samples/shop/*"]
CHECK_INPUTS = {
    "cluster-quickstart": [
        "src/Swim.Cli/*.csproj",
        "src/typescript/*",
        "src/python/*",
        "samples/workers/mailer/*",
        "tests/integration/compose/*",
        "docs/guide/cluster-quickstart.md",
    ],
    "production": ["src/*", "README.md", "docs/operations/production.md"],
    "python": ["src/python/*", "protos/swim/v1/*.proto"],
    "typescript": ["src/typescript/*", "protos/swim/v1/*.proto"],
    "audit": ["*.csproj"],
    "coverlet": ["tests/Swim.Client.Tests/*.csproj", "tests/Swim.Application.Tests/*.csproj"],
    "newest-runtime": ["tests/Swim.Application.Tests/*.csproj", "src/Swim.Cli/*.csproj"],
    "packages": ["src/*", "samples/shop/*", "README.md", "docs/guide/*"],
    "docs": ["src/Swim.Cli/*.csproj", "samples/*", "docs/guide/*", "docs/operations/*", "docs/reference/*"],
    "site": ["src/*", "*.md", "docs/*"],
    "demo": ["src/Swim.Cli/*.csproj", "samples/text-statistics/*"],
    "kill-loop": CLUSTER_INPUTS,
    "payments": CLUSTER_INPUTS,
    "sweeps": ["tests/Swim.Simulation/*.csproj", "tests/planted-bugs/*"],
}

# Optional checks run only if one of their own files has changed: one of these, or a script or folder with the check's name.
CHECK_SCRIPTS = ["eng/*.sh", "chaos/scenarios/*.sh"]
CHECK_FOLDERS = ["tests/integration/*/*"]
OPTIONAL_CHECK_INPUTS = {
    "actionlint": [".github/*"],
    "aspire": ["samples/aspire/*"],
    "long-history": ["tests/Swim.Simulation.Tests/History/*"],
    "long-scenarios": ["tests/Swim.Simulation.Tests/Scenarios/*"],
    "peers": ["tests/benchmarks/peers/*"],
    "workers": ["samples/workers/*", "src/python/*", "src/typescript/*"],
    "compose": ["src/Swim.Cli/Compose/*", "docker-compose.*.yml"],
    "kubernetes": ["samples/kubernetes/*"],
    "lowest-versions": ["tests/Swim.LowestVersions/*"],
}

# A project's tests run these programs, which aren't .NET projects.
RUN_BY_TESTS = {"Swim.Conformance.Tests": ["src/python/*", "src/typescript/*", "tests/conformance/*"]}

# Tests read these files from the checkout at run time, so the project graph doesn't show that they depend on them.
READ_BY_TESTS = ["*.md", "docs/*", "samples/*", "tests/doc-examples/*"]
FINDS_CHECKOUT = re.compile(r"\bRepository(Root)?\b|Swim\.Orchestrator\.sln")

# These tests check conventions in the files of other projects too, so they run after any change.
CONVENTION_TESTS = {"Swim.Core.Tests": [".Tidy.", ".AssertionsTests."], "Swim.Node.Tests": [".Tidy."]}

# The tests of layers are slow, and read only their own project.
NOT_LAYER_TESTS = "FullyQualifiedName!~.No_folder_uses_a_later_one&FullyQualifiedName!~.A_use_of_a_later_folder"


def git(*arguments: str) -> list[str]:
    output = subprocess.check_output(["git", "-C", str(ROOT), *arguments], encoding="utf-8")
    return [path for path in output.split("\0") if path]


def files_matching(pattern: str) -> list[str]:
    return [file for file in git("ls-files", "-z", "--cached", "--others", "--exclude-standard", pattern) if (ROOT / file).exists()]


def matches(path: str, patterns: list[str]) -> bool:
    return any(fnmatch.fnmatchcase(path, pattern) for pattern in patterns)


def inputs_of(project: str) -> list[str]:
    """Returns patterns for the files that a project file names, including the projects that it references, or that its tests run."""
    folder = os.path.dirname(project)
    patterns = list(RUN_BY_TESTS.get(pathlib.Path(project).stem, []))
    for element in ElementTree.parse(ROOT / project).iter():
        for item in (element.get("Include") or element.get("Project") or "").split(";"):
            if item.startswith("../"):
                patterns.append(os.path.normpath(os.path.join(folder, item)))
    # Directory.Build.props gives every sample the analyzer.
    return [*patterns, "src/Swim.Analyzers/Swim.Analyzers.csproj"] if project.startswith("samples/") else patterns


def projects_using(file: str, inputs: dict[str, list[str]]) -> set[str]:
    """Returns the projects that are built from the file, directly or through a project reference."""
    found = {project for project in inputs if file.startswith(os.path.dirname(project) + "/") and not file.endswith(".md")}
    pending = [file, *found]
    while pending:
        used = pending.pop()
        users = {project for project, patterns in inputs.items() if matches(used, patterns)} - found
        found |= users
        pending.extend(users)
    return found


def tests_reading_checkout(project: str) -> list[str]:
    """Returns the project's test classes that locate the checkout, by themselves or through a helper class."""
    files = files_matching(os.path.dirname(project) + "/*.cs")
    sources = [(pathlib.Path(file).stem, (ROOT / file).read_text(encoding="utf-8")) for file in files]
    readers = {name for name, text in sources if FINDS_CHECKOUT.search(text)}
    helpers = [name for name in readers if not name.endswith("Tests")]
    readers |= {name for name, text in sources if any(re.search(rf"\b{helper}\b", text) for helper in helpers)}
    return sorted(f".{name}." for name in readers if name.endswith("Tests"))


def affected_checks(changed: list[str]) -> list[str]:
    projects = files_matching("*.csproj")
    inputs = {project: inputs_of(project) for project in projects}
    known = READ_BY_TESTS + CHECK_FOLDERS
    known += [pattern for table in (CHECK_INPUTS, OPTIONAL_CHECK_INPUTS) for row in table.values() for pattern in row]
    affected = set(changed)
    for file in changed:
        users = projects_using(file, inputs)
        is_shared = file.startswith("eng/") or not (users or matches(file, known))
        affected |= set(projects) if is_shared else users

    test_projects = {pathlib.Path(project).stem: project for project in projects if matches(project, ["tests/*.Tests.csproj"])}
    whole = sorted(name for name, project in test_projects.items() if project in affected)
    filters = {name: list(terms) for name, terms in CONVENTION_TESTS.items() if name not in whole}
    if any(matches(file, READ_BY_TESTS) for file in changed):
        for name in sorted(test_projects.keys() - set(whole)):
            if classes := tests_reading_checkout(test_projects[name]):
                filters.setdefault(name, []).extend(classes)

    checks = [f"affected-tests {' '.join(whole)}"] if whole else []
    if filters:
        terms = "|".join(f"FullyQualifiedName~{term}" for terms in filters.values() for term in terms)
        checks.append(f"repository-tests --filter ({terms})&{NOT_LAYER_TESTS}&Runs!=Release {' '.join(filters)}")
    checks += [name for name, patterns in CHECK_INPUTS.items() if any(matches(path, patterns) for path in affected)]
    checks += [pathlib.Path(file).stem for file in changed if matches(file, CHECK_SCRIPTS)]
    checks += [file.split("/")[2] for file in changed if matches(file, CHECK_FOLDERS)]
    return checks + [name for name, patterns in OPTIONAL_CHECK_INPUTS.items() if any(matches(file, patterns) for file in changed)]


def main(commit: str) -> None:
    # Without rename detection, a file that has moved counts in both its old and its new project.
    changed = git("diff", "-z", "--name-only", "--no-renames", commit, "--") + git("ls-files", "-z", "--others", "--exclude-standard")
    if changed:
        print("\n".join(affected_checks(changed)))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
