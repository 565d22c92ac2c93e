import { currentJob } from '../util/current-job.js';
import { activeTrace, type Trace } from '../util/open-telemetry.js';

/** The headers that carry a W3C trace context. */
export type TraceHeaders = Partial<Trace>;

/** Returns the headers with which a call continues the active span, or else the trace of the running job. */
export function traceHeaders(): TraceHeaders {
  const { traceparent = '', tracestate = '' } = activeTrace() ?? currentJob() ?? {};
  if (traceparent === '') return {};
  // A trace context may come from any web request, and a character that HTTP/2 forbids must not make the call fail.
  return Object.fromEntries(Object.entries({ traceparent, tracestate }).filter(([, value]) => /^[ -~]+$/.test(value)));
}
