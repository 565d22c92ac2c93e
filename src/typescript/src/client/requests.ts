// Builds the requests that start work. Each gets its key and call ID here, before the first try, so that repeating it on another node after
// a lost response can't start the work twice. Unset options stay unset, because the cluster has the defaults.
import { create } from '@bufbuild/protobuf';
import {
  AckLevel, EnqueueJobRequestSchema, IfKeyExists, SubmitWorkflowRequestSchema, type EnqueueJobRequest, type SubmitWorkflowRequest,
} from '../generated/swim/v1/workflows_pb.js';
import { checkOptions, isRecord, rule } from '../util/checks.js';
import { currentJob, inheritHeaders } from '../util/current-job.js';
import { toInt64 } from '../util/duration.js';
import { toArgumentsJson, toDocument, toJson } from '../util/json.js';
import { SENSITIVE_HEADER } from '../util/sensitive.js';
import type { Handler } from '../worker/handler.js';
import { newCallId, newKey } from './call-ids.js';
import { ENQUEUE, handlerOrName, SUBMIT } from './option-checks.js';
import type { EnqueueOptions, StartOptions, SubmitOptions } from './options.js';

const KEY_RULES = {
  once: IfKeyExists.ONCE,
  skipWhileOpen: IfKeyExists.SKIP_WHILE_OPEN,
  skipUntilStarted: IfKeyExists.SKIP_UNTIL_STARTED,
  replace: IfKeyExists.REPLACE,
};
const ACK_LEVELS = { hinted: AckLevel.HINTED, local: AckLevel.LOCAL, k: AckLevel.K, all: AckLevel.ALL };

const checkDocument = rule('YAML, JSON or an object', (value) =>
  typeof value === 'string' || isRecord(value) || value instanceof Uint8Array);

export function jobRequest(handler: Handler | string, args: unknown, options: EnqueueOptions, namespace: string): EnqueueJobRequest {
  handlerOrName(handler, 'The handler of a job');
  checkOptions('enqueue', options, ENQUEUE);
  const declared = typeof handler === 'string' ? {} : handler.options;
  const common = commonFields(options, namespace);
  // Adding properties to a spread object is several times slower than this.
  return create(EnqueueJobRequestSchema, Object.assign(common, {
    headers: withSensitive(common.headers, declared.sensitive ?? []),
    handler: nameOf(handler),
    argumentsJson: toArgumentsJson(args, typeof handler !== 'string'),
    aliases: [...(declared.aliases ?? [])],
    consistency: options.consistency ?? (declared.needsMajority ? 'majority' : undefined),
    key: options.key ?? newKey(),
    keyIsGenerated: options.key === undefined,
    delayMs: toInt64(options.delay),
    atUnixMs: options.at && BigInt(options.at.getTime()),
    priority: options.priority,
    attempts: options.attempts,
    timeoutMs: toInt64(options.timeout),
    backoffMs: toInt64(options.backoff),
    maxBackoffMs: toInt64(options.maxBackoff),
    concurrencyKey: options.concurrencyKey,
  }));
}

export function workflowRequest(document: string | object, options: SubmitOptions, namespace: string): SubmitWorkflowRequest {
  checkDocument(document, 'The document of a workflow');
  checkOptions('submit', options, SUBMIT);
  if (typeof document === 'string' && /^[^\n{:]*\.(ya?ml|json)$/i.test(document)) {
    throw new TypeError(`submit takes the content of a document, but '${document}' looks like a path. Read the file first.`);
  }
  return create(SubmitWorkflowRequestSchema, {
    ...commonFields(options, namespace),
    document: toDocument(document),
    format: isRecord(document) ? 'json' : undefined,
    documents: { ...options.documents },
    inputJson: options.input === undefined ? undefined : toJson(options.input),
    consistency: options.consistency,
    idempotencyKey: options.key ?? newKey(),
    keyIsCustom: options.key !== undefined && !hasKeyRule(options),
  });
}

function commonFields(options: StartOptions, namespace: string) {
  const hasKey = options.key !== undefined;
  if (hasKeyRule(options) && !hasKey) throw new TypeError("The option 'ifKeyExists' needs the option 'key'.");
  const target = options.namespace ?? namespace;
  const caller = currentJob();
  return {
    namespace: target,
    // This lets a full node admit the job, and a cancellation by key reach a job that re-enqueues itself under that key.
    enqueuedBy: caller?.namespace === (target || 'default') ? caller.workflowId : undefined,
    ifKeyExists: options.ifKeyExists && KEY_RULES[options.ifKeyExists],
    callId: hasKey ? newCallId() : undefined,
    callIsNew: hasKey,
    maxDelayMs: toInt64(options.maxDelay),
    after: typeof options.after === 'object' ? options.after.id : options.after,
    evenIfFailed: options.evenIfFailed,
    evenIfCancelled: options.evenIfCancelled,
    headers: inheritHeaders(options.headers),
    labels: { ...options.labels },
    failureHandler: options.failureHandler && nameOf(options.failureHandler),
    ack: options.ack && ACK_LEVELS[options.ack],
  };
}

// The header masks a job even before a worker has declared its handler.
function withSensitive(headers: Record<string, string>, paths: readonly string[]): Record<string, string> {
  return paths.length === 0 ? headers : { ...headers, [SENSITIVE_HEADER]: [headers[SENSITIVE_HEADER], ...paths].filter(Boolean).join(',') };
}

function hasKeyRule({ ifKeyExists = 'once' }: StartOptions): boolean {
  return ifKeyExists !== 'once';
}

function nameOf(handler: Handler | string): string {
  return typeof handler === 'string' ? handler : handler.name;
}
