// Builds the requests that start work. Each gets its key and call ID here, before the first try, so that repeating it on another node after
// a lost response can't start the work twice. Unset options stay unset, because the cluster has the defaults.
import { create } from '@bufbuild/protobuf';
import {
  AckLevel, IfKeyExists, SubmitWorkflowRequestSchema, type EnqueueJobRequest, type SubmitWorkflowRequest,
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
  // With `create`, a spread or `Object.assign`, V8 stores this many properties in a hash table, which is slower and five times as large.
  return {
    $typeName: 'swim.v1.EnqueueJobRequest',
    namespace: common.namespace,
    enqueuedBy: common.enqueuedBy,
    ifKeyExists: common.ifKeyExists,
    callId: common.callId,
    callIsNew: common.callIsNew,
    maxDelayMs: common.maxDelayMs,
    after: common.after,
    evenIfFailed: common.evenIfFailed,
    evenIfCancelled: common.evenIfCancelled,
    labels: common.labels,
    failureHandler: common.failureHandler,
    ack: common.ack,
    headers: withSensitive(common.headers, declared.sensitive ?? []),
    handler: nameOf(handler),
    argumentsJson: toArgumentsJson(args, typeof handler !== 'string'),
    aliases: [...(declared.aliases ?? [])],
    consistency: options.consistency ?? (declared.needsMajority ? 'majority' : typeof handler === 'string' ? '' : 'any'),
    key: options.key ?? newKey(),
    keyIsGenerated: options.key === undefined,
    delayMs: toInt64(options.delay) ?? 0n,
    atUnixMs: options.at ? BigInt(options.at.getTime()) : 0n,
    priority: options.priority ?? '',
    attempts: options.attempts ?? 0,
    timeoutMs: toInt64(options.timeout) ?? 0n,
    backoffMs: toInt64(options.backoff),
    maxBackoffMs: toInt64(options.maxBackoff),
    concurrencyKey: options.concurrencyKey ?? '',
    waitMs: 0,
    traceparent: '',
    tracestate: '',
    suggestKey: false,
  };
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
    enqueuedBy: caller?.namespace === (target || 'default') ? caller.workflowId : '',
    ifKeyExists: options.ifKeyExists ? KEY_RULES[options.ifKeyExists] : IfKeyExists.UNSPECIFIED,
    callId: hasKey ? newCallId() : '',
    callIsNew: hasKey,
    maxDelayMs: toInt64(options.maxDelay) ?? 0n,
    after: typeof options.after === 'object' ? options.after.id : options.after ?? '',
    evenIfFailed: options.evenIfFailed ?? false,
    evenIfCancelled: options.evenIfCancelled ?? false,
    headers: inheritHeaders(options.headers),
    labels: { ...options.labels },
    failureHandler: nameOf(options.failureHandler ?? ''),
    ack: options.ack ? ACK_LEVELS[options.ack] : AckLevel.UNSPECIFIED,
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
