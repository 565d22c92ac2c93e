import { checkOptions, count, duration, flag, isRecord, rule, text, texts, type Checks } from '../util/checks.js';
import type { Duration } from '../util/duration.js';
import type { ArgumentsCheck } from '../util/json-types.js';
import type { ChildWorkflow } from './child-workflow.js';
import type { JobContext } from './context.js';

type Run<Args, Result> = (args: Args, job: JobContext) => Result | ChildWorkflow<Result> | PromiseLike<Result | ChildWorkflow<Result>>;

/**
 * The code of a handler. Its arguments come from JSON, so the compiler rejects types that can't arrive, such as `Date`, `Map` or a class
 * with methods. Arguments aren't checked against their type at run time.
 */
export type HandlerFunction<Args, Result> = Run<Args, Result> & ArgumentsCheck<Args>;

/** A named function that workers can run. The same object gives `enqueue` the types of the arguments and the result. */
export interface Handler<Args = never, Result = unknown> {
  /** The name, as `pool:task`. */
  readonly name: string;

  /** The settings and limits. */
  readonly options: Readonly<HandlerOptions>;

  /** The function, which a unit test can call directly. */
  readonly run: Run<Args, Result>;
}

/** The settings and limits of a handler. Limits apply to every caller, across all workers, and separately in each namespace. */
export interface HandlerOptions {
  /** The maximum number of attempts, unless the job specifies it. */
  attempts?: number | undefined;

  /** The time limit of each attempt, unless the job specifies it. */
  timeout?: Duration | undefined;

  /** How long an attempt can run without reporting progress or saving a checkpoint. */
  heartbeatTimeout?: Duration | undefined;

  /** The number of attempts that can run at the same time. */
  concurrency?: number | undefined;

  /** What has a separate concurrency limit for each of its values: an argument's name, `header:NAME`, or `*` for all arguments together. */
  concurrencyBy?: string | undefined;

  /** The number of attempts that can start in a period, such as `'100/min'` or `'5/10s'`. */
  rate?: string | undefined;

  /** What has a separate rate limit for each of its values, in the format of `concurrencyBy`. */
  rateBy?: string | undefined;

  /** What takes turns for slots and limits, in the format of `concurrencyBy`. */
  fairnessBy?: string | undefined;

  /** The name under which several handlers share their concurrency and rate limits. */
  group?: string | undefined;

  /** The name of the handler's circuit breaker. */
  circuitBreaker?: string | undefined;

  /** The number of consecutive failures that open the circuit breaker. */
  breakAfter?: number | undefined;

  /** How long the circuit breaker initially stays open. */
  breakFor?: Duration | undefined;

  /** Whether jobs must run only on the side of a network partition that has a majority. */
  needsMajority?: boolean | undefined;

  /** The members of the arguments and the result to mask, such as `'token'` or `'cards.number'`, or `'*'` for all of them. */
  sensitive?: readonly string[] | undefined;

  /**
   * Whether the result can have a member that `sensitive` lists. Unless this is `false`, progress messages are withheld, and an attempt's
   * log appears only when the attempt ends.
   */
  sensitiveResult?: boolean | undefined;

  /** The handler's earlier names, as `pool:task`, so that jobs which were stored under those names still run. */
  aliases?: readonly string[] | undefined;

  /**
   * A JSON Schema against which nodes validate the arguments, at submission and before each attempt. The worker fails to start if the
   * schema has a rule that nodes don't support, such as `if` or `contains`.
   */
  inputSchema?: object | undefined;
}

const checkName = rule(
  "POOL:TASK, such as 'mail:send', where each part has 1 to 64 letters, digits, '_', '-' and '.'",
  (value) => typeof value === 'string' && /^[\w.-]{1,64}:[\w.-]{1,64}$/.test(value),
);
const checkFunction = rule('a function', (value) => typeof value === 'function');

// A validator, such as a Zod schema, would be written as JSON that has no rules.
const checkSchema = rule(
  'a JSON Schema as plain data, such as the result of z.toJSONSchema(schema)',
  (value) => isRecord(value) && !['parse', 'validate', '~run'].some((method) => typeof value[method] === 'function'),
);

const CHECKS: Checks<HandlerOptions> = {
  attempts: count,
  timeout: duration,
  heartbeatTimeout: duration,
  concurrency: count,
  concurrencyBy: text,
  rate: rule("a string such as '10/s'", (value) => typeof value === 'string' && value !== ''),
  rateBy: text,
  fairnessBy: text,
  group: text,
  circuitBreaker: text,
  breakAfter: count,
  breakFor: duration,
  needsMajority: flag,
  sensitive: rule(
    "an array of names, such as ['token']",
    (value) => Array.isArray(value) && value.every((item) => typeof item === 'string' && item.trim() !== ''),
  ),
  sensitiveResult: flag,
  aliases: texts,
  inputSchema: checkSchema,
};

// Arguments without a type annotation have the type `any`, as the result of JSON.parse does, so that JavaScript can destructure them.
/* eslint-disable @typescript-eslint/no-explicit-any */

/**
 * Defines a handler. A job can run more than once, so make the function idempotent.
 *
 * @param name The name, as `pool:task`.
 * @example
 * const send = handler('mail:send', async ({ to }: { to: string }, job) => deliver(to, job.signal));
 */
export function handler<Args = any, Result = unknown>(name: string, run: HandlerFunction<Args, Result>): Handler<Args, Result>;

/** Defines a handler with settings or limits, such as `{ attempts: 5, rate: '10/s' }`. */
export function handler<Args = any, Result = unknown>(
  name: string, options: HandlerOptions, run: HandlerFunction<Args, Result>,
): Handler<Args, Result>;

/* eslint-enable @typescript-eslint/no-explicit-any */

export function handler(name: string, ...rest: unknown[]): Handler {
  checkName(name, 'The name of a handler');
  const [options = {}, run] = (rest.length < 2 ? [{}, rest[0]] : rest) as [HandlerOptions | undefined, Handler['run']];
  checkFunction(run, `The last argument of handler('${name}')`);
  checkOptions(`handler('${name}')`, options, CHECKS);
  for (const alias of options.aliases ?? []) checkName(alias, `An alias of ${name}`);
  return Object.freeze({ name, options: Object.freeze({ ...options }), run });
}

/** @internal */
export function isHandler(value: unknown): value is Handler {
  return isRecord(value) && typeof value.name === 'string' && typeof value.run === 'function' && isRecord(value.options);
}
