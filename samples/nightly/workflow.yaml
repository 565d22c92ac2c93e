name: nightly-report
timeout: 2h
tasks:
  - { id: report, tool: "builtin:echo", arguments: { value: "report for ${{ $RUN.scheduled_time }}" } }
output: $OUTPUT[report]
