# yaml-language-server: $schema=../../docs/workflow.schema.json
name: copy rows in parts
# Input: "rows", how many there are, and "to", a folder.
# The end of each part is stored. After a crash the job goes on with the part that was running.
tasks:
  - id: part
    foreach: ${{ range(($INPUT.rows + 999) / 1000) }}
    max_concurrency: 1
    retry: { max_attempts: 3 }
    tool: shell:exec
    arguments:
      cwd: $INPUT.to
      env:
        FIRST: ${{ $ITEM * 1000 + 1 }}
        LAST: ${{ min($ITEM * 1000 + 1000, $INPUT.rows) }}
      argv:
        - sh
        - -ec
        - |
          echo "$FIRST" >>started
          sleep 0.1
          seq "$FIRST" "$LAST" >"rows-$FIRST"    # a part may run twice: replace, do not append

  - id: count
    depends_on: [part]
    tool: shell:exec
    arguments: { argv: [sh, -c, "cat rows-* | wc -l"], cwd: $INPUT.to }
output: copied ${{ number($OUTPUT[count].stdout) }} rows
