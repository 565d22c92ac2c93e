"""Enqueues any number of jobs in as few calls as possible."""

import time
from collections.abc import Iterator

from ._durations import backoff
from ._errors import SwimError
from ._failover import Caller
from ._grpc import error_of
from ._messages import EnqueueJobsRequest, Message
from ._requests import has_key_rule

# How often a request is repeated with a call ID that a node has offered.
REPLACEMENTS_MAX = 3

_JOBS_MAX = 1_000
_BYTES_MAX = 3 << 20

# A node answers when its slowest job is stored, and gives up on a job after this many seconds.
_JOB_TIMEOUT = 5.0

# The gRPC statuses DEADLINE_EXCEEDED and UNAVAILABLE.
_UNAVAILABLE_STATUSES = (4, 14)


def accept_call_id(request: Message, error: SwimError) -> bool:
    """If the node has offered another call ID, puts it in the request and returns True."""
    if error.code != "CALL_OUT_OF_ORDER" or not error._call_id:
        return False
    request.call_id, request.call_is_new = error._call_id, False
    return True


def result_of(answer: Message) -> Message | SwimError:
    """Returns the response or the error in a node's answer to one job of a batch."""
    return error_of(answer.error, answer.status in _UNAVAILABLE_STATUSES) if answer.HasField("error") else answer.submitted


async def enqueue_all(caller: Caller, requests: list[Message]) -> list[Message | SwimError]:
    """Returns the response or the error for each request."""
    results: dict[int, Message | SwimError] = {}
    # After a transient failure, later jobs with the same key aren't sent. Repeating the failed job would otherwise replace them.
    blocked: dict[tuple[str, str], SwimError] = {}
    outage: SwimError | None = None
    retry_time = caller.timeout
    for chunk in _chunks_of(requests):
        for index in chunk:
            if error := outage or blocked.get(_key_of(requests[index])):
                results[index] = error
        try:
            # Once the retries of a chunk have used up the time limit, later chunks get none.
            if not await _send(caller, {index: requests[index] for index in chunk if index not in results}, results, retry_time):
                retry_time = 0
        except SwimError as failure:
            results.update({index: failure for index in chunk if index not in results})
            outage = failure if failure.retryable else None
        for index in chunk:
            if isinstance(result := results[index], SwimError) and result.retryable:
                blocked[_key_of(requests[index])] = result
    return [results[index] for index in range(len(requests))]


async def _send(caller: Caller, pending: dict[int, Message], results: dict[int, Message | SwimError], retry_time: float) -> bool:
    """Returns False if a job still had a transient failure when the time was up."""
    deadline = time.monotonic() + retry_time
    round_number, is_in_time = 0, True
    while pending:
        round_number += 1
        response = await caller.call("EnqueueJobs", EnqueueJobsRequest(jobs=pending.values()), wait=_JOB_TIMEOUT)
        pause = 0.0
        for (index, request), answer in zip(list(pending.items()), response.answers, strict=True):
            result = result_of(answer)
            error = result if isinstance(result, SwimError) else None
            is_offered = error is not None and accept_call_id(request, error)
            if is_offered and round_number <= REPLACEMENTS_MAX:
                continue
            if error and (is_offered or (error.retryable and error._is_server_specific)):
                delay = max(error.retry_after, backoff(round_number, 0.1, 2))
                if time.monotonic() + delay < deadline:
                    pause = max(pause, delay)
                    continue
                is_in_time = False
            results[index] = result
            del pending[index]
        if pause:
            await caller.sleep(pause)
    return is_in_time


def _chunks_of(requests: list[Message]) -> Iterator[list[int]]:
    """A reusable key appears only once in a chunk, so that retrying part of the chunk can't reorder the key's jobs."""
    chunk: list[int] = []
    keys: set[tuple[str, str]] = set()
    size = 0
    for index, request in enumerate(requests):
        if chunk and (len(chunk) == _JOBS_MAX or size + request.ByteSize() > _BYTES_MAX or _key_of(request) in keys):
            yield chunk
            chunk, keys, size = [], set(), 0
        chunk.append(index)
        size += request.ByteSize()
        if has_key_rule(request):
            keys.add(_key_of(request))
    if chunk:
        yield chunk


def _key_of(request: Message) -> tuple[str, str]:
    return request.namespace, request.key
