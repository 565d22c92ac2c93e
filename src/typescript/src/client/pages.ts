import { create } from '@bufbuild/protobuf';
import { Code, type CallOptions } from '@connectrpc/connect';
import { ErrorSchema } from '../generated/swim/v1/workflows_pb.js';
import type { Api } from '../transport/endpoint.js';
import type { Failover } from '../transport/failover.js';
import { fromNodeError } from '../transport/failure.js';

const INCOMPLETE = "The list would be incomplete, because some nodes didn't respond. Start the missing nodes, and try again.";

/** Reads all pages of a list. An incomplete page counts as a failure of the node, so it is requested again, and never returned. */
export async function* pagesOf<Page extends { nextPageToken: string; incomplete: boolean }>(
  failover: Failover, read: (api: Api, pageToken: string, options: CallOptions) => Promise<Page>, signal: AbortSignal | undefined,
): AsyncGenerator<Page, void> {
  let pageToken = '';
  do {
    const page = await failover.call(async (api, options) => {
      const candidate = await read(api, pageToken, options);
      if (!candidate.incomplete) return candidate;
      throw fromNodeError(Code.Unavailable, create(ErrorSchema, { code: 'NO_REPLICA_REACHABLE', message: INCOMPLETE, retryable: true }));
    }, signal);
    yield page;
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
}
