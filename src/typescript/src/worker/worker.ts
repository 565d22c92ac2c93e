import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { setImmediate } from 'node:timers';
import { fileURLToPath } from 'node:url';
import { MessageChannel, receiveMessageOnPort, Worker as Thread, type MessagePort } from 'node:worker_threads';
import { SwimError } from '../errors.js';
import type { WorkerHello } from '../generated/swim/v1/workers_pb.js';
import { variable, type Settings } from '../settings.js';
import { toMilliseconds } from '../util/duration.js';
import { renew } from '../util/renew.js';
import { shared } from '../util/shared.js';
import { Attempt } from './attempt.js';
import type { Handler } from './handler.js';
import { createHello, indexHandlers } from './hello.js';
import type { FromStream, ThreadData, ToStream } from './messages.js';
import type { Middleware } from './middleware.js';
import type { WorkerOptions } from './options.js';
import { stopOnSignals } from './signals.js';
import { StartGate } from './start-gate.js';
import type { Task } from './task.js';

// Only one worker of a process can use the ID that an elastic pool has assigned.
const elasticPool = shared('elasticPool', () => ({ isIdTaken: false }));

/**
 * Runs handlers for a cluster. Create one with `swim.worker`. Handlers run on the thread that starts the worker. The connection has a
 * thread of its own, so a handler that blocks the event loop doesn't lose its lease. After 3 seconds of that, the worker hands back the
 * jobs that it hasn't started, and takes no more until the event loop runs again.
 */
export class Worker {
  /** The ID under which `swim workers` lists this worker. */
  readonly id: string;

  readonly #settings: Settings;
  readonly #handlers: ReadonlyMap<string, Handler>;
  readonly #middleware: readonly Middleware[];
  readonly #hello: WorkerHello;
  readonly #drainTimeoutMs: number;
  readonly #handlesSignals: boolean;
  readonly #inbox: FromStream[] = [];
  readonly #gate = new StartGate();
  #attempts = new Map<string, Attempt>();
  #port: MessagePort | undefined;
  #thread: Thread | undefined;
  #started: Promise<this> | undefined;
  #starting: { resolve(): void; reject(error: unknown): void } | undefined;
  #exited = Promise.resolve();
  #isStopping = false;

  /** @internal */
  constructor(settings: Settings, handlers: readonly Handler[], options: WorkerOptions) {
    this.#settings = settings;
    this.#handlers = indexHandlers(handlers);
    this.#hello = createHello(this.#handlers, options);
    this.#middleware = [...(options.middleware ?? [])];
    this.#drainTimeoutMs = toMilliseconds(options.drainTimeout ?? '8s', 'drainTimeout');
    this.#handlesSignals = options.handleSignals ?? true;
    const poolId = elasticPool.isIdTaken ? undefined : variable('SWIM_WORKER_ID')?.value;
    elasticPool.isIdTaken = true;
    this.id = this.#hello.workerId = poolId ?? `${hostname().slice(0, 64)}-${process.pid}-${randomBytes(3).toString('hex')}`;
  }

  /**
   * Starts the worker, and resolves when a node has accepted it. The worker then keeps the process alive until it is stopped.
   *
   * While no node is reachable, the worker logs warnings and keeps trying. The call rejects with a {@link SwimError} if the nodes reject
   * the worker, for example because a limit is invalid or its token lacks a `serve=POOL` grant.
   */
  start(): Promise<this> {
    if (this.#isStopping) return Promise.reject(new Error('A worker cannot start again after it has stopped. Create a new one.'));
    return this.#started ??= new Promise((resolve, reject) => {
      this.#starting = { resolve: () => { resolve(this); }, reject };
      this.#startThread();
    });
  }

  /**
   * Stops the worker gracefully. It takes no new jobs, and waits for running jobs for up to `drainTimeout`. It then aborts their signals,
   * and waits for up to 5 more seconds. Interrupted jobs run again elsewhere, and don't count as failed.
   */
  stop(): Promise<void> {
    if (!this.#isStopping) this.#send({ type: 'drain' });
    this.#isStopping = true;
    return this.#exited;
  }

  #startThread(): void {
    const file = fileURLToPath(new URL('stream/main.js', import.meta.url));
    if (!existsSync(file)) throw new Error(`The worker cannot find ${file}. If you use a bundler, mark swim-orchestrator as external.`);
    const { port1: port, port2 } = new MessageChannel();
    const { workerServers: servers, credentials } = this.#settings;
    const workerData: ThreadData = {
      port: port2, servers, credentials: credentials.sources, hello: this.#hello, drainTimeoutMs: this.#drainTimeoutMs,
      gateCells: this.#gate.cells,
    };

    // The application's flags, such as a TypeScript loader or --input-type, aren't meant for this thread.
    const thread = (this.#thread = new Thread(file, { workerData, transferList: [port2], execArgv: [], name: 'swim-worker' }));
    this.#port = port.on('message', (messages: FromStream[]) => { this.#receiveAll(messages); });
    const ignoreSignals = this.#handlesSignals ? stopOnSignals(() => this.stop()) : undefined;
    thread.on('error', (error) => {
      // A process that stayed alive without its worker would look healthy while it runs nothing.
      if (!this.#starting) throw error;
      this.#starting.reject(error);
    });
    this.#exited = new Promise((resolve) => thread.once('exit', () => {
      this.#poll();
      port.close();
      this.#isStopping = true;
      for (const attempt of this.#attempts.values()) attempt.stop({ code: 'SHUTDOWN', message: 'The worker has stopped.' });
      ignoreSignals?.();
      this.#starting?.resolve();
      resolve();
    }));
  }

  // An abort listener or a logger may poll, and the inbox keeps the messages in order even then.
  #receiveAll(messages: readonly FromStream[]): void {
    for (const message of messages) this.#inbox.push(message);
    for (let next; (next = this.#inbox.shift());) this.#receive(next);
    // This comes after the turns in which the new attempts start.
    setImmediate(() => { this.#gate.endSeries(); });
  }

  #receive(message: FromStream): void {
    switch (message.type) {
      case 'run':
        this.#accept(message.token, message.task, message.ticket);
        break;
      case 'probe':
        // A handler that blocks the thread can receive this message by polling.
        setImmediate(() => { this.#send({ type: 'turn' }); });
        break;
      case 'stop':
        this.#attempts.get(message.token)?.stop(message.reason);
        break;
      case 'log':
        this.#settings.logger[message.level](message.message);
        break;
      case 'connected':
        this.#starting?.resolve();
        this.#starting = undefined;
        break;
      case 'rejected':
        this.#starting?.reject(new SwimError(message.code, message.message));
        break;
      case 'finished':
        void this.#thread?.terminate();
        break;
    }
  }

  #accept(token: string, task: Task, ticket: bigint): void {
    const attempt = new Attempt(task, {
      logger: this.#settings.logger,
      isStopping: () => this.#isStopping,
      send: (update) => { this.#send({ type: 'update', token, update }); },
      poll: () => { this.#poll(); },
    });
    this.#attempts = renew(this.#attempts, ticket).set(token, attempt);

    // A node can assign a token again after it has released it.
    const forget = () => this.#attempts.get(token) === attempt && this.#attempts.delete(token);
    const start = () => void attempt.run(this.#handlers.get(task.tool), this.#middleware).then((outcome) => {
      if (forget()) this.#send({ type: 'end', token, outcome });
    });

    // The handler starts in its own turn of the event loop, because another handler may be polling. That also lets a finished handler
    // report its result before the next one blocks the thread.
    setImmediate(() => {
      if (!this.#gate.tryStart(ticket, start)) forget();
    });
  }

  #poll(): void {
    for (let next; this.#port && (next = receiveMessageOnPort(this.#port));) this.#receiveAll(next.message as FromStream[]);
  }

  #send(message: ToStream): void {
    this.#port?.postMessage(message);
  }
}
