import { availableParallelism } from 'node:os';
import { create } from '@bufbuild/protobuf';
import {
  WorkerHelloSchema, WorkerPoolSchema, WorkerTaskSchema, type WorkerHello, type WorkerPool, type WorkerTask,
} from '../generated/swim/v1/workers_pb.js';
import { checkOptions, count, duration, flag, record, rule, texts, type Checks } from '../util/checks.js';
import { toInt64 } from '../util/duration.js';
import { UNMARKED_RESULT } from '../util/sensitive.js';
import { isHandler, type Handler } from './handler.js';
import type { PoolOptions, WorkerOptions } from './options.js';

const WORKER: Checks<WorkerOptions> = {
  slots: count, totalSlots: count, pools: record, capabilities: texts, drainTimeout: duration, handleSignals: flag,
  middleware: rule('an array of functions', (value) => Array.isArray(value) && value.every((item) => typeof item === 'function')),
};
const POOL: Checks<PoolOptions> = { slots: count, exemptFromTotal: flag };

const checkHandlers = rule(
  'an array of at least one handler, each created with handler(name, fn)',
  (value) => Array.isArray(value) && value.length > 0 && value.every(isHandler),
);

/** Indexes handlers by their names and aliases. */
export function indexHandlers(handlers: readonly Handler[]): Map<string, Handler> {
  checkHandlers(handlers, 'The first argument of worker');
  const byName = new Map<string, Handler>();
  for (const handler of handlers) {
    for (const name of [handler.name, ...(handler.options.aliases ?? [])]) {
      if (byName.has(name)) throw new TypeError(`The worker has two handlers with the name '${name}'. Rename or remove one.`);
      byName.set(name, handler);
    }
  }
  return byName;
}

/** Creates the message that describes a worker, without its ID and attempts. The node validates the limits. */
export function createHello(handlers: ReadonlyMap<string, Handler>, options: WorkerOptions): WorkerHello {
  checkOptions('worker', options, WORKER);
  const slots = options.slots ?? Math.max(16, 4 * availableParallelism());
  const pools = new Map<string, WorkerPool>();
  for (const [name, handler] of handlers) {
    const [poolName = '', taskName = ''] = name.split(':');
    const pool = pools.get(poolName) ?? create(WorkerPoolSchema, { name: poolName, slots });
    pool.tasks.push(taskOf(taskName, handler, name === handler.name ? '' : handler.name));
    pools.set(poolName, pool);
  }

  for (const [name, poolOptions] of Object.entries(options.pools ?? {})) {
    const pool = pools.get(name);
    if (!pool) throw new TypeError(`The option 'pools' has '${name}', but the worker's pools are ${[...pools.keys()].join(', ')}.`);
    checkOptions(`pools.${name}`, poolOptions, POOL);
    pool.slots = poolOptions.slots ?? slots;
    pool.exemptFromTotal = poolOptions.exemptFromTotal ?? false;
  }
  const { capabilities = [], totalSlots } = options;
  return create(WorkerHelloSchema, { pools: [...pools.values()], capabilities: [...capabilities], totalSlots, acceptsBatches: true });
}

function taskOf(name: string, { options }: Handler, aliasOf: string): WorkerTask {
  const { concurrency, concurrencyBy, rate, rateBy, fairnessBy, group, circuitBreaker, breakAfter, needsMajority } = options;
  const { sensitive = [], sensitiveResult = true } = options;
  return create(WorkerTaskSchema, {
    name,
    attempts: options.attempts,
    timeoutMs: toInt64(options.timeout),
    heartbeatTimeoutMs: toInt64(options.heartbeatTimeout),
    inputSchemaJson: options.inputSchema && JSON.stringify(options.inputSchema),
    sensitive: sensitive.length === 0 || sensitiveResult ? [...sensitive] : [...sensitive, UNMARKED_RESULT],
    limits: {
      enforce: true,
      concurrency, concurrencyBy, rate, rateBy, fairnessBy, group, aliasOf, circuitBreaker, breakAfter, needsMajority,
      breakForMs: toInt64(options.breakFor),
      argumentFormJson: argumentFormOf([concurrencyBy, rateBy, fairnessBy]),
    },
  });
}

// A handler gets its arguments as they were sent, so a name in another letter case is another argument.
function argumentFormOf(sources: readonly (string | undefined)[]): string {
  const used = [...new Set(sources)].filter((by): by is string => by !== undefined && !/^($|header:)/i.test(by));
  const members = used.filter((by) => by !== '*').map((by) => ({ names: by.split('|'), case_sensitive: true }));
  return used.length === 0 ? '' : JSON.stringify({ wrappers: ['swim-value'], members, others: {} });
}
