// The entry point of the thread that keeps a worker's stream. No application code runs here, so nothing delays its heartbeats.
import { workerData } from 'node:worker_threads';
import { Credentials } from '../../transport/credentials.js';
import type { FromStream, ThreadData, ToStream } from '../messages.js';
import { StartGate } from '../start-gate.js';
import { Link } from './link.js';
import { WorkerState } from './state.js';

const { port, servers, credentials, hello, drainTimeoutMs, gateCells } = workerData as ThreadData;

// The assignments that arrive together cross to the application's thread together.
const unposted: FromStream[] = [];
const post = (message: FromStream) => {
  if (unposted.push(message) === 1) process.nextTick(() => { port.postMessage(unposted.splice(0)); });
};
const state = new WorkerState(hello, drainTimeoutMs, new StartGate(gateCells), post);

// The results of those assignments are processed together, so that they share a message to the node.
const received: ToStream[] = [];
port.on('message', (message: ToStream) => {
  if (received.push(message) > 1) return;
  state.waitForMoreMessages();
  setImmediate(() => { for (const each of received.splice(0)) state.onApplicationMessage(each); });
});

void new Link(servers, new Credentials(credentials), state, post).run();
