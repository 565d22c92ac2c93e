# yaml-language-server: $schema=../../docs/workflow.schema.json
name: 500 jobs, 20 at a time
tasks:
  - id: job
    foreach: ${{ range(500) }}
    max_concurrency: 20
    complete: { tolerate: 1% }    # five jobs may fail; their results are null
    retry: { max_attempts: 3 }    # for each job
    tool: builtin:delay           # put your own tool here
    arguments: { ms: 5, value: "${{ $ITEM * $ITEM }}" }
    aggregate: $GROUP.succeeded jobs done, sum ${{ sum($RESULTS.filter(r, r != null)) }}
output: $OUTPUT[job]
