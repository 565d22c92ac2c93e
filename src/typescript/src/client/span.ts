import { SwimError } from '../errors.js';
import { endSpan, providers, SPAN_KEY, SPAN_KIND_PRODUCER } from '../util/open-telemetry.js';

/**
 * Sends work in a span that becomes the parent of its attempts, if the application uses OpenTelemetry. The span matches that of the .NET
 * client.
 *
 * @param handlers The handler of each job. A document has none.
 * @param send Sends the work, and returns its job, or the jobs of a batch.
 */
export async function inSubmissionSpan<T extends { id: string } | readonly unknown[]>(
  handlers: readonly string[], send: () => Promise<T>,
): Promise<T> {
  const { trace, context } = providers() ?? {};
  if (!trace || !context) return await send();
  const name = new Set(handlers).size === 1 ? handlers[0] : undefined;
  const attributes = {
    'messaging.system': 'swim',
    'messaging.operation.name': 'submit',
    'messaging.operation.type': 'send',
    ...(name !== undefined && { 'messaging.destination.name': name.split(':')[0] }),
    ...(handlers.length > 1 && { 'messaging.batch.message_count': handlers.length }),
  };
  const [spanName, parent] = [name === undefined ? 'submit' : `submit ${name}`, context.active()];
  const span = trace.getTracer('Swim').startSpan(spanName, { kind: SPAN_KIND_PRODUCER, attributes }, parent);
  try {
    const sent = await context.with(parent.setValue(SPAN_KEY, span), send);
    if ('id' in sent) {
      span.setAttribute('swim.workflow.id', sent.id);
      span.setAttribute('messaging.message.id', sent.id);
    }
    endSpan(span);
    return sent;
  } catch (error) {
    endSpan(span, error instanceof SwimError ? error : undefined);
    throw error;
  }
}
