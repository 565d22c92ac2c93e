// The package eventsource, which does as browsers do, against a node that has not joined its cluster yet. Usage: node events.js LATE-HTTP FIRST-HTTP FIRST-GRPC SEED-PORT.
// The late node's only seed is SEED-PORT of this machine, where nobody is until this program leads it to the first node. Exits 0 only if every case held.
import net from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { EventSource } from 'eventsource';
import { check, run, same } from './harness.js';

const [late, first, grpc, seed] = process.argv.slice(2);
const DOCUMENT = 'tasks: [{ id: a, tool: "builtin:delay", arguments: { ms: 500, value: 42 } }]\noutput: "$OUTPUT[a]"';

async function until(holds, what) {
  for (let i = 0; i < 600; i++) {
    if (await holds()) return;
    await pause(100);
  }
  throw new Error(`not within a minute: ${what}`);
}

/** Follows a workflow at the late node, and keeps what comes. */
function follow(id) {
  const source = new EventSource(`http://${late}/v1/workflows/${id}/watch`);
  const told = { source, answers: 0, state: undefined };
  source.onopen = () => { told.answers++; };
  for (const name of ['snapshot', 'delta']) source.addEventListener(name, event => { told.state = JSON.parse(event.data)[name].state; });
  return told;
}

const failed = await run('eventsource', {
  async 'watch: a page that asks a node too early is served once the node is ready'() {
    const answer = await fetch(`http://${first}/v1/workflows`, { method: 'POST', headers: { 'Content-Type': 'application/yaml' }, body: DOCUMENT });
    const { workflow_id } = await answer.json();
    await until(() => fetch(`http://${late}/livez`).then(live => live.ok, () => false), 'the late node answers');
    same((await fetch(`http://${late}/v1/workflows/${workflow_id}/watch`)).status, 503, 'what others than pages get');
    const told = follow(workflow_id);
    await until(() => told.answers >= 2, 'it asks again');
    same([told.source.readyState === told.source.CLOSED, told.state], [false, undefined], 'it waits');
    const [host, port] = grpc.split(':');
    net.createServer(near => {
      const far = net.connect(Number(port), host);
      for (const socket of [near, far]) socket.on('error', () => { near.destroy(); far.destroy(); });
      near.pipe(far).pipe(near);
    }).listen(Number(seed), '127.0.0.1').unref();
    await until(() => told.state === 'WORKFLOW_STATE_SUCCEEDED', 'it is told the end');
    await until(() => told.source.readyState === told.source.CLOSED, 'it does not come again');
  },

  async 'watch: a workflow that is not there ends it for good'() {
    const told = follow('0'.repeat(32));
    await until(() => told.source.readyState === told.source.CLOSED, 'it gives up');
    check(told.answers === 0, 'it was never served');
  },
}, 120_000);
process.exit(failed === 0 ? 0 : 1);
