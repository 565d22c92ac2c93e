import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import { createServer } from 'node:http2';
import { test } from 'node:test';
import { Code, ConnectError } from '@connectrpc/connect';
import { connectNodeAdapter } from '@connectrpc/connect-node';
import { Workflows } from '../dist/generated/swim/v1/workflows_pb.js';
import { Swim } from '../dist/index.js';
import { remoteContext, SPAN_KEY } from '../dist/util/open-telemetry.js';

const traceparentOf = (digit) => `00-${'a'.repeat(32)}-${digit.repeat(16)}-01`;

function recordSpans(t) {
  const [key, storage, spans] = [Symbol.for('opentelemetry.js.api.1'), new AsyncLocalStorage(), []];
  const startSpan = (name, { kind, attributes }, context) => {
    const parent = context.getValue(SPAN_KEY).spanContext();
    return {
      spanContext: () => ({ ...parent, spanId: 'c'.repeat(16) }),
      setAttribute: (attribute, value) => (attributes[attribute] = value),
      setStatus() {},
      end: () => spans.push({ name, kind, attributes, parent: parent.spanId }),
    };
  };
  const root = remoteContext({ traceparent: traceparentOf('b'), tracestate: '' });
  globalThis[key] = {
    trace: { getTracer: () => ({ startSpan }) },
    context: { active: () => storage.getStore() ?? root, with: (context, work) => storage.run(context, work) },
  };
  t.after(() => delete globalThis[key]);
  return spans;
}

test('work is sent in a producer span, whose trace context reaches the node', async (t) => {
  const [spans, received] = [recordSpans(t), []];
  const answering = (response) => (request, { requestHeader }) => {
    if (request.handler === 'mail:bad') throw new ConnectError('No.', Code.InvalidArgument);
    received.push(requestHeader.get('traceparent'));
    return response;
  };
  const stored = { workflowId: 'id-1' };
  const answer = { outcome: { case: 'submitted', value: stored } };
  const service = {
    enqueueJob: answering(stored), submitWorkflow: answering(stored), enqueueJobs: answering({ answers: [answer, answer] }),
  };
  const server = createServer(connectNodeAdapter({ routes: (router) => router.service(Workflows, service) })).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const swim = new Swim({ servers: [`127.0.0.1:${server.address().port}`] });
  t.after(() => {
    swim.close();
    server.close();
  });

  await swim.enqueue('mail:send');
  await swim.submit('tasks: []');
  await swim.enqueueMany([{ handler: 'mail:send' }, { handler: 'mail:send' }]);
  const error = await swim.enqueue('mail:bad').catch((rejection) => rejection);

  const common = { 'messaging.system': 'swim', 'messaging.operation.name': 'submit', 'messaging.operation.type': 'send' };
  const [pool, id] = [{ 'messaging.destination.name': 'mail' }, { 'swim.workflow.id': 'id-1', 'messaging.message.id': 'id-1' }];
  const spanOf = (name, attributes) => ({ name, kind: 3, parent: 'b'.repeat(16), attributes: { ...common, ...attributes } });
  assert.deepEqual(received, Array(3).fill(traceparentOf('c')));
  assert.deepEqual(spans, [
    spanOf('submit mail:send', { ...pool, ...id }),
    spanOf('submit', id),
    spanOf('submit mail:send', { ...pool, 'messaging.batch.message_count': 2 }),
    spanOf('submit mail:bad', { ...pool, 'error.type': error.code }),
  ]);
});
