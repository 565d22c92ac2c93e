using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Query;
using Swim.Client;
using Swim.EntityFrameworkCore.Ownership;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// The queries and updates that an outbox relay runs against the outbox table. They use no provider-specific SQL. They also keep no cursor,
/// because a row with a lower ID can be committed later.
/// </summary>
/// <remarks>
/// A relay claims a row by setting its <c>Claim</c> and moving its due time ahead. A held row is the second copy of a workflow that only
/// one node has stored. A tag (<c>RowTag</c>) at the start of <c>Aliases</c> identifies the row's cluster and node.
/// </remarks>
internal sealed class OutboxTable(DbContext db, TimeProvider time)
{
    public const int BatchMax = 100;

    // A held row's due time is set this far ahead, so that the query for new rows doesn't find it.
    private const long HoldMs = 24 * 3_600_000;
    private const string HeldReason = "Its workflow is not on two disks of the cluster yet, so this row is the second copy.";

    /// <summary>How long a claim lasts, which limits how long a crashed relay blocks its rows.</summary>
    public static readonly TimeSpan ClaimDuration = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan FirstRetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromMinutes(10);

    public long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    private IQueryable<SwimOutboxRow> Rows => db.Set<SwimOutboxRow>().AsNoTracking().IgnoreQueryFilters();

    public async Task<bool> IsEmptyAsync(CancellationToken cancel)
    {
        using var untraced = OutboxProbe.SuppressTracing();
        return await OutboxProbe.IsEmptyAsync(db, cancel).ConfigureAwait(false) ?? !await Rows.AnyAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns the earliest due time among the rows that have no tag or one of these tags, or null if no row is due within hours.
    /// </summary>
    public async Task<long?> FirstDueAsync(List<string> tags, CancellationToken cancel)
    {
        using var untraced = OutboxProbe.SuppressTracing();
        var horizon = NowMs + (HoldMs / 4);
        return await InDueOrder(WaitingWithTags(tags).Where(row => row.DueUnixMs < horizon)).Select(static row => (long?)row.DueUnixMs)
            .FirstOrDefaultAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// Claims a batch of due rows. The claim only avoids duplicate work; the idempotency key is what prevents a row from running twice.
    /// </summary>
    public Task<List<SwimOutboxRow>> ClaimAsync(List<string> tags, CancellationToken cancel)
    {
        var now = NowMs;
        return ClaimAsync(WaitingWithTags(tags).Where(row => row.DueUnixMs <= now), cancel);
    }

    /// <summary>Claims a batch of held rows. They keep their tag, so they are still held if this relay crashes.</summary>
    public Task<List<SwimOutboxRow>> ClaimHeldAsync(RowTag tag, CancellationToken cancel) => ClaimAsync(Unclaimed(tag), cancel);

    /// <summary>Streams the ID, name, request and creation time of waiting rows, including rows that are claimed or postponed.</summary>
    public IAsyncEnumerable<SwimOutboxRow> ScanWaiting(List<string> tags, int countMax) => Scan(WaitingWithTags(tags), countMax);

    /// <summary>Does the same for the cancellations that were created by <paramref name="untilMs"/>, or have been claimed before.</summary>
    /// <remarks>A new row is due at time 0, so the index lets the query skip a backlog of later rows.</remarks>
    public IAsyncEnumerable<SwimOutboxRow> ScanCancels(List<string> tags, long untilMs, int countMax) => Scan(
        WaitingWithTags(tags).Where(
            row => row.Name == CancelRows.Name && (row.DueUnixMs > 0 || (row.DueUnixMs == 0 && row.CreatedUnixMs <= untilMs))),
        countMax);

    /// <summary>
    /// Adds waiting rows to a claim, even if they aren't due or another relay has claimed them. Returns those that exist.
    /// </summary>
    public async Task<List<SwimOutboxRow>> TakeOverAsync(List<Guid> ids, List<string> tags, Guid claim, CancellationToken cancel)
    {
        if (ids.Count == 0) return [];
        var until = NowMs + (long)ClaimDuration.TotalMilliseconds;
        var rows = WaitingWithTags(tags).Where(row => ids.Contains(row.Id));
        await rows.ExecuteUpdateAsync(set => set.SetProperty(row => row.DueUnixMs, until).SetProperty(row => row.Claim, claim), cancel)
            .ConfigureAwait(false);
        return await rows.Where(row => row.Claim == claim).ToListAsync(cancel).ConfigureAwait(false);
    }

    public bool CanTag(SwimOutboxRow row, RowTag tag) => tag.TryApplyTo(row.Aliases, db) is not null;

    /// <summary>Sets the tag of claimed rows, skipping rows in which it doesn't fit.</summary>
    public async Task TagAsync(IEnumerable<SwimOutboxRow> rows, RowTag tag, CancellationToken cancel)
    {
        foreach (var sameAliases in rows.Where(row => CanTag(row, tag)).GroupBy(row => tag.TryApplyTo(row.Aliases, db)!))
        {
            await StillClaimed(sameAliases).ExecuteUpdateAsync(set => set.SetProperty(row => row.Aliases, sameAliases.Key), cancel)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Marks claimed rows as held. The tag must fit in all of them.</summary>
    public async Task HoldAsync(IEnumerable<SwimOutboxRow> rows, RowTag tag, CancellationToken cancel)
    {
        var due = NowMs + HoldMs;
        foreach (var sameAliases in rows.GroupBy(row => tag.TryApplyTo(row.Aliases, db)!))
        {
            await StillClaimed(sameAliases).ExecuteUpdateAsync(
                set => set.SetProperty(row => row.Aliases, sameAliases.Key).SetProperty(row => row.DueUnixMs, due)
                    .SetProperty(row => row.Claim, Guid.Empty).SetProperty(row => row.Error, HeldReason),
                cancel).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Records that the held rows with this tag aren't abandoned. Renewing one row is enough to show that, so the other rows are written
    /// only twice a day.
    /// </summary>
    public async Task<int> RenewAsync(RowTag tag, CancellationToken cancel)
    {
        var due = NowMs + HoldMs;
        var renewBefore = due - (HoldMs / 2);
        var first = await InDueOrder(Unclaimed(tag)).Select(static row => row.Id).FirstOrDefaultAsync(cancel).ConfigureAwait(false);
        return await UpdateAndCountAsync(
            Unclaimed(tag).Where(row => row.Id == first || row.DueUnixMs < renewBefore),
            set => set.SetProperty(row => row.DueUnixMs, due).SetProperty(row => row.Claim, Guid.Empty), cancel).ConfigureAwait(false);
    }

    /// <summary>Replaces or removes the tag of the rows that were created and due by <c>untilMs</c>, and makes them due now.</summary>
    public Task<int> AdoptAsync(RowTag from, RowTag? to, long untilMs, CancellationToken cancel)
    {
        var now = NowMs;
        var oldTag = $"{from}";
        var newTag = $"{to}";
        return UpdateAndCountAsync(
            WithTag(from).Where(row => row.CreatedUnixMs <= untilMs && row.DueUnixMs <= untilMs),
            set => set.SetProperty(row => row.Aliases, row => row.Aliases.Replace(oldTag, newTag)).SetProperty(row => row.DueUnixMs, now),
            cancel);
    }

    /// <summary>Replaces the tag of the held rows that are cancellations, and makes them due now.</summary>
    public Task<int> ReleaseCancelsAsync(RowTag held, RowTag to, CancellationToken cancel)
    {
        var now = NowMs;
        var newTag = $"{to}";
        var cancels = Unclaimed(held).Where(static row => row.Name == CancelRows.Name);
        return UpdateAndCountAsync(
            cancels, set => set.SetProperty(row => row.Aliases, newTag).SetProperty(row => row.DueUnixMs, now), cancel);
    }

    /// <summary>Inserts a row that announces this cluster to other relays until <c>untilMs</c>.</summary>
    public async Task AnnounceAsync(RowTag tag, long untilMs, CancellationToken cancel)
    {
        if (tag.TryApplyTo("", db) is not { } aliases) return;
        db.Add(new SwimOutboxRow
        {
            Id = Guid.NewGuid(),
            Name = "swim:announcement",
            Aliases = aliases,
            // These bytes aren't a valid request, so no relay can submit the row.
            Request = [0xFF],
            CreatedUnixMs = NowMs,
            DueUnixMs = untilMs + HoldMs,
        });
        await db.SaveChangesAsync(cancel).ConfigureAwait(false);
    }

    // The rows are deleted by primary key, because on some databases a searching DELETE would wait for the application's open transactions.
    public async Task WithdrawAsync(RowTag announcement, CancellationToken cancel)
    {
        var ids = await WithTag(announcement).Select(static row => row.Id).ToListAsync(cancel).ConfigureAwait(false);
        await DeleteAsync(ids, cancel).ConfigureAwait(false);
    }

    public Task<List<RowGroup>> GroupAsync(CancellationToken cancel) => Rows
        .GroupBy(static row => row.Aliases.Substring(0, RowTag.Length))
        .Select(static rows => new RowGroup(
            rows.Key, rows.Count(), rows.Min(row => row.CreatedUnixMs), rows.Max(row => row.CreatedUnixMs),
            rows.Min(row => row.DueUnixMs > row.CreatedUnixMs ? row.DueUnixMs : row.CreatedUnixMs),
            rows.Max(row => row.Claim == Guid.Empty ? row.DueUnixMs - HoldMs : row.DueUnixMs)))
        .ToListAsync(cancel);

    public Task DeleteAsync(List<Guid> ids, CancellationToken cancel) =>
        ids.Count == 0 ? Task.CompletedTask : Rows.Where(row => ids.Contains(row.Id)).ExecuteDeleteAsync(cancel);

    /// <summary>Records a failed submission, and postpones the row with exponential backoff so that other rows aren't blocked.</summary>
    public Task RecordFailureAsync(SwimOutboxRow failed, string reason, CancellationToken cancel)
    {
        var waitMs = Math.Min(MaxRetryDelay.TotalMilliseconds, FirstRetryDelay.TotalMilliseconds * Math.Pow(2, failed.Failures));
        var (due, error) = (NowMs + (long)waitMs, SanitizeError(reason));
        return Rows.Where(row => row.Id == failed.Id && row.Claim != Guid.Empty).ExecuteUpdateAsync(
            set => set.SetProperty(row => row.DueUnixMs, due).SetProperty(row => row.Error, error)
                .SetProperty(row => row.Failures, row => row.Failures + 1),
            cancel);
    }

    /// <summary>Makes the rows due that are in a long retry delay because no node responded.</summary>
    public Task EndOutageDelaysAsync(List<string> tags, CancellationToken cancel)
    {
        // A row that is due sooner than this may be claimed by another relay.
        var (now, claimEnd) = (NowMs, NowMs + (long)ClaimDuration.TotalMilliseconds);
        const string Unreachable = $"{CallFailure.Unreachable}:%", Timeout = $"{CallFailure.Timeout}:%", TlsFailed = "TLS_FAILED:%";
        return WaitingWithTags(tags).Where(row => row.DueUnixMs > claimEnd)
            .Where(static row => EF.Functions.Like(row.Error, Unreachable) || EF.Functions.Like(row.Error, Timeout)
                || EF.Functions.Like(row.Error, TlsFailed))
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.DueUnixMs, now), cancel);
    }

    /// <summary>Postpones a row that was submitted too early, without counting a failure.</summary>
    public Task DelayAsync(SwimOutboxRow early, TimeSpan wait, string reason, CancellationToken cancel)
    {
        var due = NowMs + (long)Math.Max(wait.TotalMilliseconds, FirstRetryDelay.TotalMilliseconds);
        var error = SanitizeError(reason);
        return StillClaimed([early])
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.DueUnixMs, due).SetProperty(row => row.Error, error), cancel);
    }

    public Task<OldestRow?> OldestAsync(List<string> tags, CancellationToken cancel) =>
        WaitingWithTags(tags).OrderBy(static row => row.CreatedUnixMs)
        .Select(static row => new OldestRow(row.Name, row.CreatedUnixMs, row.Error)).FirstOrDefaultAsync(cancel);

    // PostgreSQL rejects a string that contains a NUL character or an unpaired surrogate.
    private static string SanitizeError(string text) =>
        string.Concat(text[..Math.Min(text.Length, OutboxRegistration.ErrorLengthMax)].EnumerateRunes()).Replace('\0', ' ');

    private static IQueryable<SwimOutboxRow> InDueOrder(IQueryable<SwimOutboxRow> rows) =>
        rows.OrderBy(static row => row.DueUnixMs).ThenBy(static row => row.CreatedUnixMs);

    private static IAsyncEnumerable<SwimOutboxRow> Scan(IQueryable<SwimOutboxRow> rows, int countMax) => InDueOrder(rows).Take(countMax)
        .Select(static row => new SwimOutboxRow { Id = row.Id, Name = row.Name, Request = row.Request, CreatedUnixMs = row.CreatedUnixMs })
        .AsAsyncEnumerable();

    private IQueryable<SwimOutboxRow> WaitingWithTags(List<string> tags) => Rows.Where(
        row => row.Aliases == null || !EF.Functions.Like(row.Aliases, "@%") || tags.Contains(row.Aliases.Substring(0, RowTag.Length)));

    private IQueryable<SwimOutboxRow> WithTag(RowTag tag)
    {
        var pattern = $"{tag}%";
        return Rows.Where(row => EF.Functions.Like(row.Aliases, pattern));
    }

    private IQueryable<SwimOutboxRow> Unclaimed(RowTag held)
    {
        var now = NowMs;
        return WithTag(held).Where(row => row.Claim == Guid.Empty || row.DueUnixMs <= now);
    }

    private IQueryable<SwimOutboxRow> StillClaimed(IEnumerable<SwimOutboxRow> batch)
    {
        var rows = batch.ToList();
        var ids = rows.ConvertAll(static row => row.Id);
        var claim = rows[0].Claim;
        return Rows.Where(row => ids.Contains(row.Id) && row.Claim == claim);
    }

    // SQL Server reports -1 under NOCOUNT. The rows are counted first, because they no longer match the query after the update.
    private static async Task<int> UpdateAndCountAsync(
        IQueryable<SwimOutboxRow> rows, Action<UpdateSettersBuilder<SwimOutboxRow>> setters, CancellationToken cancel)
    {
        var expected = await rows.CountAsync(cancel).ConfigureAwait(false);
        if (expected == 0) return 0;
        var changed = await rows.ExecuteUpdateAsync(setters, cancel).ConfigureAwait(false);
        return changed < 0 ? expected : changed;
    }

    private async Task<List<SwimOutboxRow>> ClaimAsync(IQueryable<SwimOutboxRow> available, CancellationToken cancel)
    {
        var claim = Guid.NewGuid();
        var until = NowMs + (long)ClaimDuration.TotalMilliseconds;
        var ids = await InDueOrder(available).Select(static row => row.Id).Take(BatchMax).ToListAsync(cancel).ConfigureAwait(false);
        if (ids.Count == 0) return [];
        await available.Where(row => ids.Contains(row.Id))
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.DueUnixMs, until).SetProperty(row => row.Claim, claim), cancel)
            .ConfigureAwait(false);
        return await InDueOrder(Rows.Where(row => ids.Contains(row.Id) && row.Claim == claim)).ToListAsync(cancel).ConfigureAwait(false);
    }
}

/// <summary>The waiting outbox row that was created first, for the health check.</summary>
internal sealed record OldestRow(string Name, long CreatedUnixMs, string? Error);
