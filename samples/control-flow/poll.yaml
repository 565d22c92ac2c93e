# yaml-language-server: $schema=../../docs/workflow.schema.json
name: order an export and wait for it
# Input: "api", the address of the service. The nodes need the secret api-token.
timeout: 1h
defaults: { retry: { max_attempts: 5 } }
tasks:
  - id: order    # all attempts send the same Idempotency-Key
    tool: http:post
    arguments:
      url: $INPUT.api/exports
      headers: { Authorization: "Bearer $SECRET[api-token]" }
      body: { table: customers }

  - id: status
    tool: http:get
    arguments:
      url: $INPUT.api/exports/$OUTPUT[order].json.id
      headers: { Authorization: "Bearer $SECRET[api-token]" }
    until: $OUTPUT[status].json.state != 'running'
    every: 100ms    # ask a real service less often

  - id: refused
    when: $OUTPUT[status].json.state != 'done'
    tool: flow:fail
    arguments: { code: EXPORT_FAILED, message: "The export ended as $OUTPUT[status].json.state" }
output: exported $OUTPUT[status].json.rows rows
