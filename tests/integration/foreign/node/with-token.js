// grpc-js against a node with --tls on. Usage: with-token.js PORT ROOT_FILE TOKEN_FILE
import { readFileSync } from 'node:fs';
import grpc from '@grpc/grpc-js';
import { check, services, unary } from './harness.js';

const [port, rootFile, tokenFile] = process.argv.slice(2);
const root = grpc.credentials.createSsl(readFileSync(rootFile));
const metadata = new grpc.Metadata();
metadata.set('authorization', `Bearer ${readFileSync(tokenFile, 'utf8').trim()}`);

async function expect(name, host, credentials, options, words) {
  const client = new services.Cluster(`${host}:${port}`, credentials, { 'grpc.enable_http_proxy': 0 });
  const said = await unary(client, 'GetStatus', {}, options).then((status) => `tls ${status.tls}`, (refusal) => refusal.message);
  client.close();
  check(said.includes(words), `FAILED grpc-js ${name}: ${said}`);
  console.log(`ok: grpc-js: ${name}`);
}

for (const host of ['localhost', '127.0.0.1']) await expect(`by TLS at ${host}`, host, root, { metadata }, 'tls on');
await expect('without a token', 'localhost', root, {}, "UNAUTHENTICATED: This needs a token in the header 'authorization: Bearer");
await expect('in the clear', '127.0.0.1', grpc.credentials.createInsecure(), {}, 'UNAUTHENTICATED: This node takes only TLS. Get a token');
