# yaml-language-server: $schema=../../docs/workflow.schema.json
name: count requests by status
# Input: "from", a folder of web server logs, and "to", a folder for the results. All nodes must see both.
# Tasks pass on paths and counts, never the data, so the files can have any size.
defaults: { timeout_ms: 1h, retry: { max_attempts: 3 } }
tasks:
  - id: list
    tool: shell:exec
    arguments: { argv: [find, ., -maxdepth, 1, -name, "*.log"], cwd: $INPUT.from }

  - id: files
    foreach: ${{ sort(lines($OUTPUT[list].stdout)) }}
    max_concurrency: 4
    tasks:
      - id: extract
        tool: shell:exec
        arguments:
          env: { FROM: "$INPUT.from/$ITEM", TO: "$INPUT.to/${{ $ITEM }}.status" }
          argv:
            - sh
            - -ec
            - |
              part=$(mktemp "$TO.XXXXXX")    # a repeated attempt never shows half a file
              sed -nE 's/.*" ([0-9]{3}) [0-9-].*/\1/p' "$FROM" >"$part"
              mv "$part" "$TO"
              printf %s "$TO"
      - id: count
        tool: shell:exec
        output: json
        arguments:
          argv:
            - awk
            - '$1 >= 500 { n++ } END { printf "{\"requests\": %d, \"errors\": %d}", NR, n }'
            - $OUTPUT[extract].stdout
    output: $OUTPUT[count].json
    aggregate:
      files: $GROUP.total
      requests: ${{ sum($RESULTS.map(r, r.requests)) }}
      errors: ${{ sum($RESULTS.map(r, r.errors)) }}

  - id: load
    tool: shell:exec
    arguments: { argv: [tee, "$INPUT.to/summary.json"], stdin: "${{ text($OUTPUT[files]) }}" }
output: $OUTPUT[files].errors errors in $OUTPUT[files].requests requests of $OUTPUT[files].files files
