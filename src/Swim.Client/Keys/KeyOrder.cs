using Swim.Client.Jobs;
using Swim.V1;

namespace Swim.Client.Keys;

/// <summary>Splits a batch so that the calls with one key are sent one after another. A node serves a batch in any order.</summary>
internal static class KeyOrder
{
    /// <summary>
    /// Returns the positions of the requests, round by round. Only the keys of requests that <paramref name="needsOrder"/> take more than
    /// one round. Their requests go by <paramref name="rank"/>, and then by position.
    /// </summary>
    public static List<List<int>> RoundsOf(
        IReadOnlyList<SubmitWorkflowRequest> requests, Func<SubmitWorkflowRequest, bool> needsOrder,
        Func<SubmitWorkflowRequest, string>? rank = null)
    {
        var positions = Enumerable.Range(0, requests.Count).ToList();
        var keys = requests.Where(needsOrder).Select(KeyOf).ToHashSet();
        if (keys.Count == 0) return [positions];
        var rounds = new int[requests.Count];
        foreach (var same in positions.Where(at => keys.Contains(KeyOf(requests[at]))).GroupBy(at => KeyOf(requests[at])))
        {
            foreach (var (round, at) in same.OrderBy(at => rank?.Invoke(requests[at]), StringComparer.Ordinal).Index()) rounds[at] = round;
        }

        return [.. positions.GroupBy(at => rounds[at]).OrderBy(static round => round.Key).Select(static round => round.ToList())];
    }

    public static (string Namespace, string Key) KeyOf(SubmitWorkflowRequest request) =>
        (request.Namespace.Length == 0 ? DeclaredSchedules.DefaultNamespace : request.Namespace, request.IdempotencyKey);
}
