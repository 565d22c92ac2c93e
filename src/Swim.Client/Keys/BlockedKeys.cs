using Grpc.Core;
using Swim.V1;

namespace Swim.Client.Keys;

/// <summary>The keys of a batch for which a call has failed in a way that may pass. Their later calls are not sent.</summary>
internal sealed class BlockedKeys
{
    private readonly Dictionary<(string Namespace, string Key), SwimException> _failures = [];

    public void Note(SubmitWorkflowRequest request, SwimException? failure)
    {
        if (failure is { Retryable: true, Code: not CallIds.Ahead } or { Status: StatusCode.DeadlineExceeded })
            _failures.TryAdd(KeyOrder.KeyOf(request), failure);
    }

    public SwimException? FailureOf(SubmitWorkflowRequest request) => _failures.GetValueOrDefault(KeyOrder.KeyOf(request));
}
