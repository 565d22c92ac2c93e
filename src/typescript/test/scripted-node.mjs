// A node on the loopback interface whose methods a test supplies.
import { once } from 'node:events';
import { createServer } from 'node:http2';
import { create } from '@bufbuild/protobuf';
import { ConnectError, encodeBinaryHeader } from '@connectrpc/connect';
import { connectNodeAdapter } from '@connectrpc/connect-node';
import { Schedules } from '../dist/generated/swim/v1/schedules_pb.js';
import { Workers } from '../dist/generated/swim/v1/workers_pb.js';
import { ErrorSchema, Workflows } from '../dist/generated/swim/v1/workflows_pb.js';
import { Swim } from '../dist/index.js';

export function rejection(status, code, retryable) {
  const trailer = encodeBinaryHeader(create(ErrorSchema, { code, message: `Scripted ${code}.`, retryable }), ErrorSchema);
  return new ConnectError(code, status, { 'swim-error-bin': trailer });
}

export async function start(context, methods, options = {}) {
  const routes = (router) => router.service(Workflows, methods).service(Schedules, methods).service(Workers, methods);
  const server = createServer(connectNodeAdapter({ routes }));
  const sessions = [];
  await once(server.on('session', (session) => sessions.push(session)).listen(0, '127.0.0.1'), 'listening');
  const warnings = [];
  const logger = { info() {}, warn: (text) => warnings.push(text), error() {} };
  const swim = new Swim({ servers: `127.0.0.1:${server.address().port}`, token: '', logger, ...options });
  context.after(() => {
    swim.close();
    server.close();
  });
  return { swim, sessions, warnings };
}
