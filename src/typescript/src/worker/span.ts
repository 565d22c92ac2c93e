import { endSpan, providers, remoteContext, SPAN_KEY, SPAN_KIND_CONSUMER } from '../util/open-telemetry.js';
import type { Outcome } from './messages.js';
import type { Task } from './task.js';

/** Runs an attempt in a span that continues the submitter's trace, if the application uses OpenTelemetry. */
export function inSpan(task: Task, hasSensitiveValues: boolean, run: () => Promise<Outcome>): Promise<Outcome> {
  const { trace, context } = providers() ?? {};
  if (!trace) return run();
  const attributes = {
    'messaging.system': 'swim',
    'messaging.operation.name': 'process',
    'messaging.operation.type': 'process',
    'messaging.destination.name': task.tool.split(':')[0],
    'messaging.message.id': task.workflowId,
    'swim.workflow.id': task.workflowId,
    'swim.task.id': task.taskId,
    'swim.attempt': task.attempt,
  };

  // The active context is that of the code which started the worker, so the span must not descend from it.
  const parent = remoteContext(task);
  const span = trace.getTracer('Swim').startSpan(task.tool, { kind: SPAN_KIND_CONSUMER, attributes }, parent);
  return (context ? context.with(parent.setValue(SPAN_KEY, span), run) : run()).then((outcome) => {
    const failure = outcome.case === 'failure' && !outcome.value.snooze ? outcome.value : undefined;
    endSpan(span, failure && { code: failure.code ?? '', message: hasSensitiveValues ? undefined : failure.message });
    return outcome;
  });
}
