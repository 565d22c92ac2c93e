tasks:
  - { id: weather, tool: "mcp/stdio:get-structured-content", arguments: { location: Chicago } }
  - { id: sum, tool: "mcp/http:get-sum", arguments: { a: "$OUTPUT[weather].json.temperature", b: 6 } }
  - { id: say, tool: "mcp/sse:echo", arguments: { message: "$OUTPUT[sum].text" } }
output: "$OUTPUT[say].text"
