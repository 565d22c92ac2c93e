using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.EntityFrameworkCore.Ownership;
using AckLevel = Swim.V1.AckLevel;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>Submits a batch of claimed rows, and then deletes, holds or puts off each.</summary>
internal sealed class RowSender(SwimClient client, ClusterWatch cluster, ILogger log)
{
    private static readonly TimeSpan FinishTime = TimeSpan.FromSeconds(2);

    /// <summary>Gives the number of rows that it has deleted.</summary>
    public async Task<int> SendAsync(OutboxTable table, List<SwimOutboxRow> rows, CancellationToken stopping)
    {
        if (rows.Count == 0) return 0;
        // A batch may finish during a stop. Rows that are stored and not yet held would run again on a node that starts alone.
        using var limit = new CancellationTokenSource();
        using var stop = stopping.Register(() => limit.CancelAfter(FinishTime));
        var cancel = limit.Token;
        // Once this cluster may have stored a row, no other must take it.
        var unowned = rows.Where(static row => RowTag.Of(row.Aliases) is null or { Node: RowTag.NoNode });
        if (cluster.View is { IsCurrent: true } view) await table.TagAsync(unowned, view.Tag, cancel).ConfigureAwait(false);
        var results = await new RowCalls(client, log, cancel).SendAsync(rows).ConfigureAwait(false);
        var stored = rows.FindAll(row => results[row].Acked is not null);
        var durable = stored.FindAll(row => results[row].Acked >= AckLevel.K);
        await table.DeleteAsync(durable.ConvertAll(static row => row.Id), cancel).ConfigureAwait(false);
        var held = await HoldAsync(table, [.. stored.Except(durable)], cancel).ConfigureAwait(false);
        foreach (var row in rows.Except(durable).Except(held))
        {
            var error = results[row].WhyKept;
            if (results[row].Early is { } wait)
            {
                if (row.Error is null && wait >= TimeSpan.FromMinutes(1)) OutboxLog.Kept(log, row.Name, row.Id, error);
                await table.DelayAsync(row, wait, error, cancel).ConfigureAwait(false);
                continue;
            }

            if (int.IsPow2(row.Failures + 1)) OutboxLog.Kept(log, row.Name, row.Id, error);
            await table.PutOffAsync(row, error, cancel).ConfigureAwait(false);
        }

        return durable.Count;
    }

    // Gives the rows that it could hold. The node is asked anew, since the client may just have changed to another.
    private async Task<List<SwimOutboxRow>> HoldAsync(OutboxTable table, List<SwimOutboxRow> rows, CancellationToken cancel)
    {
        if (rows.Count == 0) return [];
        var view = await cluster.RenewAsync(client, TimeSpan.Zero, cancel).ConfigureAwait(false);
        var tag = RowTag.Of(rows[0].Aliases) is { Kind: RowKind.Held } earlier ? earlier : view.Tag with { Kind = RowKind.Held };
        var held = rows.FindAll(row => view.HasNode && table.HasRoom(row, tag));
        await table.HoldAsync(held, tag, cancel).ConfigureAwait(false);
        return held;
    }
}
