using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.EntityFrameworkCore.Ownership;
using AckLevel = Swim.V1.AckLevel;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// Submits a batch of claimed outbox rows, and updates the table with the results. A row is deleted if its workflow is replicated, held as
/// the second copy if only one node has stored it, and postponed if the submission failed.
/// </summary>
internal sealed class RowSender(SwimClient client, ClusterViewCache cluster, ILogger log)
{
    private static readonly TimeSpan ShutdownGrace = TimeSpan.FromSeconds(2);

    /// <summary>Sends the rows, and returns the number of rows that were deleted.</summary>
    public async Task<int> SendAsync(OutboxTable table, List<SwimOutboxRow> rows, CancellationToken stopping)
    {
        if (rows.Count == 0) return 0;
        // The batch gets a grace period during shutdown. A row that is stored but not yet marked as held would run again on a node that
        // starts alone.
        using var graceSource = new CancellationTokenSource();
        using var registration = stopping.Register(() => graceSource.CancelAfter(ShutdownGrace));
        var cancel = graceSource.Token;
        // The rows are tagged first, because no other cluster may take a row that this cluster might have stored.
        var unassigned = rows.Where(static row => RowTag.Parse(row.Aliases) is null or { Node: RowTag.NoNode });
        if (cluster.View is { IsCurrent: true } view) await table.TagAsync(unassigned, view.Tag, cancel).ConfigureAwait(false);
        var results = await new RowBatchSubmitter(client, log, cancel).SendAsync(rows).ConfigureAwait(false);
        var stored = rows.FindAll(row => results[row].Acked is not null);
        var durable = stored.FindAll(row => results[row].Acked >= AckLevel.K);
        await table.DeleteAsync(durable.ConvertAll(static row => row.Id), cancel).ConfigureAwait(false);
        var held = await HoldAsync(table, [.. stored.Except(durable)], cancel).ConfigureAwait(false);
        foreach (var row in rows.Except(durable).Except(held))
        {
            var error = results[row].ReasonKept;
            if (results[row].RetryAfter is { } wait)
            {
                if (row.Error is null && wait >= TimeSpan.FromMinutes(1)) OutboxLog.Kept(log, row.Name, row.Id, error);
                await table.DelayAsync(row, wait, error, cancel).ConfigureAwait(false);
                continue;
            }

            if (int.IsPow2(row.Failures + 1)) OutboxLog.Kept(log, row.Name, row.Id, error);
            await table.RecordFailureAsync(row, error, cancel).ConfigureAwait(false);
        }

        return durable.Count;
    }

    // Returns the rows that could be marked as held. The view is refreshed first, because the client may have just switched to another
    // node.
    private async Task<List<SwimOutboxRow>> HoldAsync(OutboxTable table, List<SwimOutboxRow> rows, CancellationToken cancel)
    {
        if (rows.Count == 0) return [];
        var view = await cluster.RefreshAsync(client, TimeSpan.Zero, cancel).ConfigureAwait(false);
        var tag = RowTag.Parse(rows[0].Aliases) is { Kind: RowKind.Held } existingTag ? existingTag : view.Tag with { Kind = RowKind.Held };
        var held = rows.FindAll(row => view.HasNode && table.CanTag(row, tag));
        await table.HoldAsync(held, tag, cancel).ConfigureAwait(false);
        return held;
    }
}
