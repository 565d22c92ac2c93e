name: order
tasks:
  - { id: charge, tool: "shop:charge", arguments: { card: "$INPUT.card", amount: "$INPUT.amount" } }
  - { id: reserve, tool: "shop:reserve", arguments: { item: "$INPUT.item" } }
  - { id: ship, tool: "shop:ship", depends_on: [charge], arguments: { item: "$OUTPUT[reserve].item" } }
  - { id: mail, tool: "shop:mail", arguments: { to: "$INPUT.email", tracking: "$OUTPUT[ship]" } }
output: { receipt: "$OUTPUT[charge]", mail: "$OUTPUT[mail]" }
