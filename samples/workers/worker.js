// The shop's tasks as a worker in JavaScript: node worker.js HOST:PORT [HOST:PORT ...]
const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const grpc = require('@grpc/grpc-js');
const protos = require('@grpc/proto-loader').loadSync(`${__dirname}/../../protos/swim/v1/workers.proto`, { longs: String });
const { Workers } = grpc.loadPackageDefinition(protos).swim.v1;

const handlers = {
  async charge({ card, amount }, { idempotencyKey, say, signal }) {
    say({ log: { text: `Charging ${amount}` } });
    if (card === 'declined') throw Object.assign(new Error('The card was declined.'), { code: 'CARD_DECLINED', permanent: true });
    say({ progress: { fraction: 0.5, message: 'waiting for the bank' } });
    const ledger = process.env.LEDGER ?? 'ledger', entry = `${ledger}/${idempotencyKey}.charge`;
    fs.mkdirSync(ledger, { recursive: true });
    if (!fs.existsSync(entry)) fs.writeFileSync(entry, `${amount} charged by process ${process.pid}\n`);
    while (fs.existsSync(`${ledger}/hold`)) await sleep(100, null, { signal });
    return `receipt-${idempotencyKey}`;
  },
  reserve: (parcel) => parcel,
  ship: ({ item }) => `parcel-${item}`,
  mail: ({ to, tracking }) => `To ${to}: ${tracking} is on its way.`,
};

const pool = { name: 'shop', slots: 8, tasks: Object.keys(handlers).map((name) => ({ name, attempts: 5, timeoutMs: 600_000 })) };
const workerId = process.env.SWIM_WORKER_ID || `node-${crypto.randomUUID().slice(0, 8)}`;
const servers = process.argv.length > 2 ? process.argv.slice(2) : [process.env.SWIM_WORKER_NODE || '127.0.0.1:7400'];
const attempts = new Map(); // by token, until the node releases them
let stream, leaseOfAll, stopping;
process.on('SIGTERM', () => (stopping = true));

async function run(token, task) {
  const attempt = { stop: new AbortController() }, { signal } = attempt.stop;
  const say = (kind) => stream?.write({ token, ...kind });
  attempts.set(token, attempt);
  try {
    const output = await handlers[task.tool.split(':')[1]](JSON.parse(task.argumentsJson), { ...task, say, signal });
    attempt.end = { outputJson: JSON.stringify(output ?? null) };
    if (attempt.end.outputJson.length > 2 << 20) throw { code: 'RESULT_TOO_LARGE', message: 'An output can have 2 MiB.', permanent: true };
  } catch ({ code, name, message, permanent }) {
    attempt.end = signal.aborted ? { stopped: true } : { failure: { code: code ?? name, message, permanent } };
  }
  say(attempt.end);
}

function receive({ token, ping, assignment, cancel, release, leaseUntilUnixMs }) {
  if (ping) {
    if (ping.drained && !attempts.size) process.exit();
    stream?.write(stopping && !ping.drained ? { drain: true } : { heartbeat: true });
    clearTimeout(leaseOfAll);
    leaseOfAll = setTimeout(() => attempts.forEach(({ stop }) => stop.abort()), Number(ping.leaseMs));
  }
  if (assignment) run(token, assignment);
  const attempt = attempts.get(token), until = leaseUntilUnixMs ?? assignment?.leaseUntilUnixMs;
  if (attempt && until) {
    clearTimeout(attempt.lease);
    attempt.lease = setTimeout(() => attempt.stop.abort(), until - Date.now());
  }
  if (cancel || release) attempt?.stop.abort();
  if (release) attempts.delete(token);
}

function connect(turn) {
  if (stopping && !attempts.size) process.exit();
  const server = servers[turn % servers.length], options = { 'grpc.enable_http_proxy': 0, 'grpc.use_local_subchannel_pool': 1 };
  const client = new Workers(server, grpc.credentials.createInsecure(), options);
  const call = (stream = client.connect()), silence = setTimeout(() => call.cancel(), 4000);
  call.write({ hello: { workerId, pools: [pool], tokens: [...attempts.keys()] } });
  for (const [token, { end }] of attempts) if (end) call.write({ token, ...end });
  call.on('data', () => silence.refresh()).on('data', receive);
  call.on('error', (error) => console.error(server, error.details));
  call.on('status', () => {
    stream = null;
    clearTimeout(silence);
    client.close();
    setTimeout(connect, 200, turn + 1);
  });
}

connect(0);
