namespace Swim.Client;

/// <summary>Orders a bulk retry of many workflows, for the CLI and the dashboard.</summary>
internal static class BulkOrder
{
    // The first digits of a workflow ID identify its bucket, the unit of storage. The jobs of one job key share a bucket, and so do a job
    // and its continuations.
    private const int BucketDigits = 3;

    /// <summary>
    /// Splits a list into groups that can be retried in parallel. Each group must be retried in order, oldest first, so that the newest
    /// job of a key runs last and a continuation finds its parent open.
    /// </summary>
    public static IEnumerable<IEnumerable<T>> RetryGroups<T>(IEnumerable<T> newestFirst, Func<T, string> idOf) =>
        newestFirst.Reverse().GroupBy(item => string.Concat(idOf(item).Take(BucketDigits)), StringComparer.OrdinalIgnoreCase);
}
