using Grpc.Core;
using Swim.V1;

namespace Swim.Client.Keys;

/// <summary>
/// Tracks the job keys in a batch for which a submission has failed transiently. <c>BatchSender</c> doesn't send later entries with those
/// keys, so that each key's entries stay in order when the batch is submitted again.
/// </summary>
internal sealed class BlockedKeys
{
    private readonly Dictionary<(string Namespace, string Key), SwimException> _failures = [];

    public void RecordResult(ISubmitRequest request, SwimException? failure)
    {
        if (failure is { Retryable: true, Code: not CallIds.Ahead } or { Status: StatusCode.DeadlineExceeded })
            _failures.TryAdd(KeyOrder.KeyOf(request), failure);
    }

    public SwimException? FailureOf(ISubmitRequest request) => _failures.GetValueOrDefault(KeyOrder.KeyOf(request));
}
