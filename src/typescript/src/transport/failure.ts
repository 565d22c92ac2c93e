import { Code, ConnectError, decodeBinaryHeader } from '@connectrpc/connect';
import { SwimError } from '../errors.js';
import { ErrorSchema, type Error as NodeError } from '../generated/swim/v1/workflows_pb.js';
import { messageOf } from '../util/text.js';
import type { Address } from './address.js';

const OVERLOADED = ['BUSY', 'QUEUE_FULL', 'RATE_LIMITED'];

// A node also rejects unsupported features of a document as unimplemented. For an unknown service or method, it keeps gRPC's own text.
const UNKNOWN_METHOD = ['Service is unimplemented.', 'Method is unimplemented.'];

/** What a node has said about a failed call, beyond what applications need. */
export interface Rejection {
  readonly status: Code;
  readonly error?: NodeError;
}

const rejections = new WeakMap<SwimError, Rejection>();

/** Returns the node's response, or undefined if the error didn't come from a node. */
export function rejectionOf(error: unknown): Rejection | undefined {
  return error instanceof SwimError ? rejections.get(error) : undefined;
}

/** Returns true if another node might succeed, because this one is unreachable, unavailable, overloaded or too slow. */
export function isNodeSpecific(error: SwimError): boolean {
  const status = rejectionOf(error)?.status ?? Code.Unavailable;
  return status === Code.Unavailable || status === Code.DeadlineExceeded || OVERLOADED.includes(error.code);
}

/** Returns true if the failure may pass by itself. A server that has presented the wrong certificate will present it again. */
export function isTransient(error: SwimError): boolean {
  return error.retryable && error.code !== 'TLS_FAILED';
}

export function hasCode(error: unknown, ...codes: string[]): boolean {
  return error instanceof SwimError && codes.includes(error.code);
}

/** Returns null if the nodes have confirmed that what the call asks for doesn't exist. Too few responses remain an error. */
export async function unlessMissing<T>(call: Promise<T>): Promise<T | null> {
  try {
    return await call;
  } catch (error) {
    if (rejectionOf(error)?.status === Code.NotFound) return null;
    throw error;
  }
}

/** Returns how long the node has asked the caller to wait. */
export function retryAfterMs(error: SwimError): number {
  return Number(rejectionOf(error)?.error?.retryAfterMs ?? 0);
}

export function fromNodeError(status: Code, error: NodeError): SwimError {
  const converted = new SwimError(error.code, error.message, { retryable: error.retryable, holder: error.holder });
  rejections.set(converted, { status, error });
  return converted;
}

export function unreachable({ text }: Pick<Address, 'text'>, cause: unknown): SwimError {
  const reason = cause instanceof ConnectError ? cause.rawMessage : messageOf(cause);
  const advice = 'Start a node there, or set SWIM_SERVER to the gRPC address of one.';
  return new SwimError('UNREACHABLE', `No node responds at ${text} (${reason}). ${advice}`, { retryable: true, cause });
}

export function timedOut({ text }: Address): SwimError {
  return new SwimError('TIMEOUT', `${text} did not respond in time.`, { retryable: true });
}

/** Converts whatever a call to a node has thrown. */
export function describeFailure(thrown: unknown, address: Address): SwimError {
  if (thrown instanceof SwimError) return thrown;
  if (!(thrown instanceof ConnectError)) return unreachable(address, thrown);
  const { code: status, metadata, rawMessage } = thrown;
  const error = decodeError(metadata.get('swim-error-bin'));
  if (error && !UNKNOWN_METHOD.includes(rawMessage)) return fromNodeError(status, error);
  if (status === Code.DeadlineExceeded) return timedOut(address);

  // Connect also derives a status from a broken connection. Only a status that the server has sent is in the metadata.
  if (!metadata.has('grpc-status') || status === Code.Canceled) return unreachable(address, thrown);
  const [name, message] =
    status === Code.Unimplemented
      ? ['MEMBER_TOO_OLD', "The server doesn't support this call. Check that it is a node's gRPC port, and upgrade nodes before clients."]
      : [Code[status].replace(/\B[A-Z]/g, '_$&').toUpperCase(), rawMessage];
  const converted = new SwimError(name, `${address.text}: ${message}`, { retryable: status === Code.Unavailable });
  rejections.set(converted, { status });
  return converted;
}

function decodeError(trailer: string | null): NodeError | undefined {
  try {
    return trailer === null ? undefined : decodeBinaryHeader(trailer, ErrorSchema);
  } catch {
    return undefined; // The gRPC status still shows the kind of failure.
  }
}
