using Microsoft.EntityFrameworkCore;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// The statements of a relay. They use no SQL of a provider, and no cursor: a row with a lower ID may well be committed later.
/// </summary>
internal sealed class OutboxTable(DbContext db, TimeProvider time)
{
    public const int BatchMax = 100;

    /// <summary>A relay that has died holds its rows for no longer.</summary>
    public static readonly TimeSpan ClaimTime = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(10);

    public long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    private IQueryable<SwimOutboxRow> Rows => db.Set<SwimOutboxRow>().AsNoTracking().IgnoreQueryFilters();

    private IQueryable<SwimOutboxRow> InTurn => Rows.OrderBy(static row => row.DueUnixMs).ThenBy(static row => row.CreatedUnixMs);

    /// <summary>When the first row may be taken; null for an empty table.</summary>
    public async Task<long?> FirstDueAsync(CancellationToken cancel)
    {
        using var quiet = OutboxProbe.Untraced();
        if (await OutboxProbe.IsSurelyEmptyAsync(db, cancel).ConfigureAwait(false)) return null;
        return await InTurn.Select(static row => (long?)row.DueUnixMs).FirstOrDefaultAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>Takes rows that are due. The claim only saves work: it is the key that keeps a row from starting twice.</summary>
    public async Task<List<SwimOutboxRow>> ClaimAsync(CancellationToken cancel)
    {
        var (now, claim) = (NowMs, Guid.NewGuid());
        var until = now + (long)ClaimTime.TotalMilliseconds;
        var due = await InTurn.Where(row => row.DueUnixMs <= now).Select(static row => row.Id).Take(BatchMax).ToListAsync(cancel)
            .ConfigureAwait(false);
        await Rows.Where(row => due.Contains(row.Id) && row.DueUnixMs <= now)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.DueUnixMs, until).SetProperty(row => row.Claim, claim), cancel)
            .ConfigureAwait(false);
        return await InTurn.Where(row => due.Contains(row.Id) && row.Claim == claim).ToListAsync(cancel).ConfigureAwait(false);
    }

    public Task DeleteAsync(List<Guid> ids, CancellationToken cancel) =>
        ids.Count == 0 ? Task.CompletedTask : Rows.Where(row => ids.Contains(row.Id)).ExecuteDeleteAsync(cancel);

    /// <summary>The row keeps its error, and waits while others pass.</summary>
    public Task PutOffAsync(SwimOutboxRow failed, string why, CancellationToken cancel)
    {
        var waitMs = Math.Min(LongestWait.TotalMilliseconds, FirstWait.TotalMilliseconds * Math.Pow(2, failed.Failures));
        var (due, error) = (NowMs + (long)waitMs, Storable(why));
        return Rows.Where(row => row.Id == failed.Id).ExecuteUpdateAsync(
            set => set.SetProperty(row => row.DueUnixMs, due).SetProperty(row => row.Error, error)
                .SetProperty(row => row.Failures, row => row.Failures + 1),
            cancel);
    }

    public Task<OldestRow?> OldestAsync(CancellationToken cancel) => Rows.OrderBy(static row => row.CreatedUnixMs)
        .Select(static row => new OldestRow(row.Name, row.CreatedUnixMs, row.Error)).FirstOrDefaultAsync(cancel);

    // PostgreSQL refuses a text with a NUL, or with half of a surrogate pair.
    private static string Storable(string text) =>
        string.Concat(text[..Math.Min(text.Length, OutboxRegistration.ErrorLengthMax)].EnumerateRunes()).Replace('\0', ' ');
}

/// <summary>What has waited longest.</summary>
internal sealed record OldestRow(string Name, long CreatedUnixMs, string? Error);
