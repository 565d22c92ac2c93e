# yaml-language-server: $schema=../../docs/workflow.schema.json
name: test and release
# Input: "branch". Put your own commands in the place of echo.
timeout: 2d
defaults: { timeout_ms: 30m }
tasks:
  - id: check
    matrix:
      os: [debian, alpine]
      python: ["3.10", "3.12"]
      exclude: [{ os: alpine, python: "3.10" }]
    tasks:
      - id: build
        tool: shell:exec
        arguments: { argv: [echo, build, $INPUT.branch, $ITEM.os, $ITEM.python] }
      - id: test
        depends_on: [build]
        tool: shell:exec
        arguments: { argv: [echo, test, $ITEM.os, $ITEM.python] }
    output: $ITEM.os/$ITEM.python

  - id: approval
    depends_on: [check]
    when: $INPUT.branch == 'main'
    wait_for: { event: approval, timeout: 1d }

  - id: release    # skipped with the approval
    tool: shell:exec
    at_most_once: true
    arguments: { argv: [echo, "release approved by $OUTPUT[approval].by"] }
on_failure:
  - id: notify
    tool: shell:exec
    arguments: { argv: [echo, "$ERROR.task failed: $ERROR.message"] }
output: tested ${{ join(default($OUTPUT[check], []), ' ') }}; release ${{ $STATE[release] }}
