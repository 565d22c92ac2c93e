import { currentJob } from '../util/current-job.js';
import { activeTrace } from '../util/open-telemetry.js';

/** Returns the headers with which a call continues the active span, or else the trace of the running job. */
export function traceHeaders(): Record<string, string> {
  const { traceparent = '', tracestate = '' } = activeTrace() ?? currentJob() ?? {};
  // A trace context may come from any web request, and a character that HTTP/2 forbids must not make the call fail.
  return Object.fromEntries(Object.entries({ traceparent, tracestate }).filter(([, value]) => /^[ -~]+$/.test(value)));
}
