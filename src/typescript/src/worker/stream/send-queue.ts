import type { WorkerHello } from '../../generated/swim/v1/workers_pb.js';
import type { OutgoingMessage } from '../messages.js';
import type { Outbox, Output } from './outbox.js';

// A message takes no more results once it has this length, which keeps it far below a node's limit.
const OUTPUTS_LENGTH_MAX = 64 << 10;

/** Orders the messages of one stream. It takes a message from its outbox only when the stream can send it, so the message is up to date. */
export class SendQueue {
  /** Whether the node can read several results in one message. */
  supportsOutputs = false;

  readonly #flags = new Set<'drain' | 'heartbeat'>();
  #outboxes = new Set<Outbox>();
  #wake: (() => void) | undefined;
  #isAccepted = false;
  #isStalled = false;
  #isClosed = false;

  /** Queues a heartbeat. Before the first one, only the hello is sent, because log entries would be lost if the node rejects the stream. */
  heartbeat(isStalled: boolean): void {
    this.#isStalled = isStalled;
    this.#isAccepted = true;
    this.#flags.add('heartbeat');
    this.#wake?.();
  }

  drain(): void {
    this.#flags.add('drain');
    this.#wake?.();
  }

  add(outbox: Outbox): void {
    this.#outboxes.add(outbox);
    this.#wake?.();
  }

  remove(outbox: Outbox): void {
    this.#outboxes.delete(outbox);
  }

  close(): void {
    this.#isClosed = true;
    this.#wake?.();
  }

  async* messages(hello: WorkerHello): AsyncGenerator<OutgoingMessage> {
    yield { kind: { case: 'hello', value: hello } };
    while (!this.#isClosed) {
      const message = this.#isAccepted ? this.#take() : undefined;
      if (message) yield message;
      else await new Promise<void>((resolve) => (this.#wake = resolve));
    }
  }

  // Heartbeats go first, and attempts take turns, so that neither waits behind many large results or log entries.
  #take(): OutgoingMessage | undefined {
    for (const flag of this.#flags) {
      this.#flags.delete(flag);
      return { kind: { case: flag, value: true }, stalled: flag === 'heartbeat' && this.#isStalled };
    }
    for (const outbox of this.#outboxes) {
      this.#outboxes.delete(outbox);
      const output = this.supportsOutputs ? outbox.takeOutput() : undefined;
      if (output) return this.#joinOutputs(output);
      const message = outbox.take();
      if (!message) continue;
      this.#outboxes.add(outbox);
      return message;
    }
    // The set is empty. A new one is cheaper to use, as `renew` explains.
    this.#outboxes = new Set();
    return undefined;
  }

  #joinOutputs(first: Output): OutgoingMessage {
    const outputs = [first];
    let length = lengthOf(first);
    for (const outbox of this.#outboxes) {
      if (length >= OUTPUTS_LENGTH_MAX) break;
      const output = outbox.takeOutput();
      if (!output) continue;
      this.#outboxes.delete(outbox);
      outputs.push(output);
      length += lengthOf(output);
    }
    if (outputs.length > 1) return { kind: { case: 'outputs', value: { outputs } } };
    return { token: first.token, kind: { case: 'outputJson', value: first.outputJson } };
  }
}

function lengthOf({ token, outputJson }: Output): number {
  return token.length + outputJson.length;
}
