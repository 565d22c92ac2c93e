// The messages between the application's thread, which runs the handlers, and the thread that keeps the stream to a node.
import type { MessagePort } from 'node:worker_threads';
import type { MessageInitShape } from '@bufbuild/protobuf';
import type { WorkerHello, WorkerMessageSchema } from '../generated/swim/v1/workers_pb.js';
import type { Logger } from '../logger.js';
import type { Address } from '../transport/address.js';
import type { CredentialSources } from '../transport/credentials.js';
import type { StartGate } from './start-gate.js';
import type { Task } from './task.js';

export type OutgoingMessage = MessageInitShape<typeof WorkerMessageSchema>;
type Kind<Case> = Extract<NonNullable<OutgoingMessage['kind']>, { case: Case }>;

/** The final message of an attempt. */
export type Outcome = Kind<'outputJson' | 'workflow' | 'failure' | 'stopped'> & {
  readonly unfinished?: { readonly outputJson: string; readonly checkpointAdvanced: boolean };
  readonly notStarted?: true;
};

/** What a running attempt can tell the node. */
export type Update = Kind<'progress' | 'checkpointJson' | 'extendMs' | 'log'>;

/** Why an attempt must stop. */
export interface StopReason {
  readonly code: string;
  readonly message: string;
}

export interface ThreadData {
  readonly port: MessagePort;
  readonly servers: readonly Address[];
  readonly credentials: CredentialSources;
  readonly hello: WorkerHello;
  readonly drainTimeoutMs: number;
  readonly gateCells: StartGate['cells'];
}

export type ToStream =
  | { readonly type: 'update'; readonly token: string; readonly update: Update }
  | { readonly type: 'end'; readonly token: string; readonly outcome: Outcome }
  | { readonly type: 'turn' }
  | { readonly type: 'drain' };

export type FromStream =
  | { readonly type: 'run'; readonly token: string; readonly task: Task; readonly ticket: bigint }
  | { readonly type: 'stop'; readonly token: string; readonly reason: StopReason }
  | { readonly type: 'log'; readonly level: keyof Logger; readonly message: string }
  | { readonly type: 'probe' }
  | { readonly type: 'connected' }
  | { readonly type: 'rejected'; readonly code: string; readonly message: string }
  | { readonly type: 'finished' };
