// The part of OpenTelemetry's API that the package uses. Every 1.x copy of @opentelemetry/api keeps its providers in one global object, and
// finds the active span under one key. Reading those instead of importing the module needs no dependency, and also works in a bundle.

export interface Context {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): Context;
  deleteValue(key: symbol): Context;
}

interface TraceState {
  get(key: string): string | undefined;
  set(key: string, value: string): TraceState;
  unset(key: string): TraceState;
  serialize(): string;
}

export interface Span {
  spanContext(): { traceId: string; spanId: string; traceFlags: number; traceState?: TraceState };
  setAttribute(name: string, value: string): unknown;
  setStatus(status: { code: number; message?: string }): unknown;
  end(): void;
}

interface Providers {
  readonly context?: { active(): Context; with<T>(context: Context, run: () => T): T };
  readonly trace?: {
    getTracer(name: string): { startSpan(name: string, options: { kind: number; attributes: object }, context: Context): Span };
  };
}

/** A W3C trace context. Both values are empty if there is no trace. */
export interface Trace {
  readonly traceparent: string;
  readonly tracestate: string;
}

export const SPAN_KEY = Symbol.for('OpenTelemetry Context Key SPAN');
export const SPAN_KIND_PRODUCER = 3;
export const SPAN_KIND_CONSUMER = 4;

const STATUS_ERROR = 2;
const PROVIDERS_KEY = Symbol.for('opentelemetry.js.api.1');
const TRACEPARENT = /^00-(?!0{32})([\da-f]{32})-(?!0{16})([\da-f]{16})-([\da-f]{2})$/;

/** Returns the providers that the application has registered, or undefined if it doesn't use OpenTelemetry. */
export function providers(): Providers | undefined {
  return (globalThis as Record<symbol, Providers | undefined>)[PROVIDERS_KEY];
}

/** Ends a span, and marks it as failed if there is an error. The work has had its effect, so a broken span processor only warns. */
export function endSpan(span: Span, error?: { readonly code: string; readonly message: string | undefined }): void {
  try {
    if (error) {
      span.setStatus({ code: STATUS_ERROR, message: error.message });
      span.setAttribute('error.type', error.code);
    }
    span.end();
  } catch (cause) {
    process.emitWarning(`A span could not be ended: ${String(cause)}`);
  }
}

/** Returns the trace context of the active span, if there is a valid one. */
export function activeTrace(): Trace | undefined {
  const span = providers()?.context?.active().getValue(SPAN_KEY) as Span | undefined;
  if (!span) return undefined;
  const { traceId, spanId, traceFlags, traceState } = span.spanContext();
  const traceparent = `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, '0')}`;
  return TRACEPARENT.test(traceparent) ? { traceparent, tracestate: traceState?.serialize() ?? '' } : undefined;
}

/** Returns a context that has nothing but the remote parent. Without a valid parent, a span in it starts a new trace. */
export function remoteContext({ traceparent, tracestate }: Trace): Context {
  const [, traceId, spanId, flags] = TRACEPARENT.exec(traceparent) ?? [];
  if (flags === undefined) return contextOf([]);
  const traceState = traceStateOf(tracestate.split(',').map((member) => member.trim()).filter(Boolean));
  const parent = { traceId, spanId, traceFlags: parseInt(flags, 16), traceState, isRemote: true };
  return contextOf([[SPAN_KEY, { spanContext: () => parent, isRecording: () => false }]]);
}

function contextOf(entries: readonly (readonly [symbol, unknown])[]): Context {
  const without = (key: symbol) => entries.filter(([each]) => each !== key);
  return {
    getValue: (key) => entries.find(([each]) => each === key)?.[1],
    setValue: (key, value) => contextOf([[key, value], ...without(key)]),
    deleteValue: (key) => contextOf(without(key)),
  };
}

function traceStateOf(members: readonly string[]): TraceState {
  const without = (key: string) => members.filter((member) => !member.startsWith(`${key}=`));
  return {
    get: (key) => members.find((member) => member.startsWith(`${key}=`))?.slice(key.length + 1),
    set: (key, value) => traceStateOf([`${key}=${value}`, ...without(key)]),
    unset: (key) => traceStateOf(without(key)),
    serialize: () => members.join(','),
  };
}
