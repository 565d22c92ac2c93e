namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// Finds the cancellations in the outbox that must be sent before the rows of a batch. They may be postponed, or claimed by another relay.
/// A row that overtook one would be skipped in favor of the job that is about to be cancelled.
/// </summary>
internal static class EarlierCancelFinder
{
    private const int ScannedMax = 20_000;

    /// <summary>Adds those cancellations to the batch's claim, and returns them.</summary>
    public static async Task<List<SwimOutboxRow>> ClaimAsync(
        OutboxTable table, List<SwimOutboxRow> batch, List<string> tags, CancellationToken cancel)
    {
        var calls = batch.Select(KeyedRow.Of).OfType<KeyedRow>().Where(static call => call is { IsCancel: false, IsReplacement: false })
            .ToLookup(static call => call.Key, static call => call.CallId);
        if (calls.Count == 0) return [];
        var (claimed, earlier) = (batch.Select(static row => row.Id).ToHashSet(), new List<KeyedRow>());
        var cancels = table.ScanCancels(tags, batch.Max(static row => row.CreatedUnixMs), ScannedMax);
        await foreach (var row in cancels.WithCancellation(cancel).ConfigureAwait(false))
        {
            if (KeyedRow.Of(row) is { } found && calls[found.Key].Any(call => string.CompareOrdinal(found.CallId, call) < 0))
                earlier.Add(found);
        }

        // The latest cancellation of a key covers the others.
        var ids = earlier.GroupBy(static row => row.Key).Select(static rows => rows.MaxBy(row => row.CallId, StringComparer.Ordinal)!.Id);
        return await table.TakeOverAsync([.. ids.Except(claimed)], tags, batch[0].Claim, cancel).ConfigureAwait(false);
    }
}
