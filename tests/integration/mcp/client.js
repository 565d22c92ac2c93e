// The MCP project's client against swim mcp: node client.js COMMAND ARGS...
import assert from 'node:assert/strict';
import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { StdioClientTransport } from '@modelcontextprotocol/sdk/client/stdio.js';

const [command, ...args] = process.argv.slice(2);
const client = new Client({ name: 'test', version: '1' });
const call = async (name, given) => (await client.callTool({ name, arguments: given })).structuredContent;
await client.connect(new StdioClientTransport({ command, args, env: process.env }));

assert.equal((await client.listTools()).tools.length, 8);
const { groups } = await call('list_workers', { pool: 'mcp/stdio' });
assert.deepEqual(JSON.parse(groups[0].input_schemas.echo).required, ['message']);
const document = 'tasks: [{ id: t, tool: "mcp/stdio:echo", arguments: { message: $INPUT.word } }]';
const { workflow_id: id } = await call('submit_workflow', { document, input: { word: 'grün' } });
const { tasks } = await call('get_workflow', { id, wait: true });
assert.equal(JSON.parse(tasks[0].output_json).text, 'Echo: grün');
await client.close();
