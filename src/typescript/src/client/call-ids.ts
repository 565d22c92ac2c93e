import { randomFillSync } from 'node:crypto';
import { rejectionOf } from '../transport/failure.js';
import { shared } from '../util/shared.js';

// Nodes accept no call from further ahead, so IDs follow a clock that has been set back by more than this.
const AHEAD_MAX_US = 500_000;

/** How often a request is repeated with a call ID that a node has offered. */
export const REPLACEMENTS_MAX = 3;

const latest = shared('callIds', () => ({ us: 0 }));

// Generating random bytes has a high cost per call, so they are generated in advance.
const random = Buffer.alloc(4_096);
let used = random.length;

/** A request that has a call ID, which orders the calls with one key even if they arrive late or twice. */
export interface Ordered {
  callId: string;
  callIsNew: boolean;
}

/** Returns 32 random hexadecimal digits, for use as a key or an event ID. */
export function newKey(): string {
  return randomHex(16);
}

/** Returns 16 hexadecimal digits of Unix microseconds, which increase within the process, followed by 16 random digits. */
export function newCallId(): string {
  const nowUs = Date.now() * 1_000;
  latest.us = latest.us >= nowUs && latest.us < nowUs + AHEAD_MAX_US ? latest.us + 1 : nowUs;
  return latest.us.toString(16).padStart(16, '0') + randomHex(8);
}

function randomHex(bytes: number): string {
  if (used + bytes > random.length) {
    randomFillSync(random);
    used = 0;
  }
  return random.toString('hex', used, (used += bytes));
}

/** If a node has rejected the request's call ID and offered another, puts that ID in the request and returns true. */
export function acceptOfferedId(request: Ordered, error: unknown): boolean {
  const rejection = rejectionOf(error)?.error;
  if (rejection?.code !== 'CALL_OUT_OF_ORDER' || rejection.callId === undefined) return false;
  request.callId = rejection.callId;
  request.callIsNew = false;
  return true;
}

/** Sends a request, and repeats it if a node offers another call ID. */
export async function sendInOrder<T>(request: Ordered, send: () => Promise<T>): Promise<T> {
  for (let replacements = 0; ; replacements++) {
    try {
      return await send();
    } catch (error) {
      if (replacements === REPLACEMENTS_MAX || !acceptOfferedId(request, error)) throw error;
    }
  }
}
