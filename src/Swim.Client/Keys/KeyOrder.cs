using Swim.Client.Jobs;
using Swim.V1;

namespace Swim.Client.Keys;

/// <summary>
/// Splits a batch into rounds, so that requests with the same job key are sent one after another. A node processes the entries of one batch
/// call in any order.
/// </summary>
internal static class KeyOrder
{
    /// <summary>
    /// Returns the indexes of the requests for each round. A key is spread over several rounds only if one of its requests satisfies
    /// <paramref name="needsOrder"/>. Its requests are then ordered by <paramref name="rank"/>, and then by index.
    /// </summary>
    public static List<List<int>> RoundsOf<T>(IReadOnlyList<T> requests, Func<T, bool> needsOrder, Func<T, string>? rank = null)
        where T : class, ISubmitRequest
    {
        var positions = Enumerable.Range(0, requests.Count).ToList();
        var keys = requests.Where(needsOrder).Select(static request => KeyOf(request)).ToHashSet();
        if (keys.Count == 0) return [positions];
        var roundByIndex = new int[requests.Count];
        foreach (var sameKey in positions.Where(index => keys.Contains(KeyOf(requests[index]))).GroupBy(index => KeyOf(requests[index])))
        {
            foreach (var (round, index) in sameKey.OrderBy(index => rank?.Invoke(requests[index]), StringComparer.Ordinal).Index())
                roundByIndex[index] = round;
        }

        return [.. positions.GroupBy(index => roundByIndex[index]).OrderBy(static round => round.Key)
            .Select(static round => round.ToList())];
    }

    public static (string Namespace, string Key) KeyOf(ISubmitRequest request) =>
        (request.Namespace.Length == 0 ? DeclaredSchedules.DefaultNamespace : request.Namespace, request.IdempotencyKey);
}
