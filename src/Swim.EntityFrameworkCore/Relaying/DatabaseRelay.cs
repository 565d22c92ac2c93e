using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Hosting;
using Swim.EntityFrameworkCore.Ownership;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// The background service that submits the committed outbox rows of one database to the cluster. It deletes a row once two nodes have its
/// workflow on disk, or once the cluster has stored a later row that replaces it. Every instance of the application runs its own relay.
/// </summary>
/// <remarks>
/// Each round does the following:
/// <list type="number">
/// <item>Claims and submits the waiting rows that belong to this cluster.</item>
/// <item>Maintains the rows that remain: held rows, rows of other clusters, and announcements.</item>
/// <item>Submits one batch of held rows again, to find out whether they have been replicated.</item>
/// </list>
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "Its loop may outlive its retirement, and the source holds no timer.")]
internal sealed class DatabaseRelay(IServiceProvider services, OutboxSetup setup, string? tenant, RelayDirectory directory, ILogger log)
    : PeriodicService
{
    // A test's virtual clock doesn't run idle rounds, so a table that has rows schedules a round explicitly after this time.
    private const long MaintenanceIntervalMs = 120_000;

    private static readonly TimeSpan RoundMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan UnhealthyAge = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan IdleViewAge = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan BusyViewAge = TimeSpan.FromSeconds(1);

    private readonly SwimClient _client = services.GetRequiredService<SwimClient>().IgnoringTransactions;
    private readonly CancellationTokenSource _retired = new();
    private readonly ClusterViewCache _cluster = services.GetRequiredService<OutboxApplication>().Cluster;
    private readonly OutboxTableSummary _survey = new();
    private volatile OldestRow? _oldest;
    private volatile RowGroup? _oldestGroup;
    private volatile string? _maintenanceProblems;
    private volatile string? _lastError;
    private int _consecutiveFailures;
    private bool _hasCheckedIsolation;
    private bool _wasClusterReachable;

    // The period grows exponentially while the database is unavailable, because each failure is logged.
    public override TimeSpan Period => setup.Options.PollInterval + TimeSpan.FromSeconds((1 << Math.Min(_consecutiveFailures, 5)) - 1);

    public OutboxSetup Setup => setup;

    public TimeSpan OldestAge => _oldestGroup is { } group ? TimeSpan.FromMilliseconds(NowMs - group.OldestMs) : TimeSpan.Zero;

    /// <summary>True until the relay has registered its database in the directory, or has failed to.</summary>
    public bool IsStarting => _lastError is null && !directory.Contains(this);

    public string? CurrentProblem => Problem;

    protected override string? Problem => (_lastError, _oldest) switch
    {
        ({ } error, _) => $"The outbox of {Name} cannot be read: {error}",
        (_, { } row) when AgeOf(row) >= UnhealthyAge =>
            $"'{row.Name}' has waited in the outbox of {Name} since {CreatedAt(row):u}. {row.Error} {_maintenanceProblems}".TrimEnd(),
        (_, { Error: { } error } row) when -AgeOf(row) >= UnhealthyAge =>
            $"'{row.Name}' waits in the outbox of {Name} until {CreatedAt(row):u}. {error} {_maintenanceProblems}".TrimEnd(),
        _ => _maintenanceProblems,
    };

    private string Name => tenant is null ? setup.Context.Name : $"{setup.Context.Name} for the tenant '{tenant}'";

    private long NowMs => _client.Environment.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private bool Announces => setup.Options.AnnouncesCluster ?? _client.Environment.Nodes is not (null or ISimulatedNodes);

    private RowSender Sender => field ??= new RowSender(_client, _cluster, log);

    private HeldRowTracker Held => field ??= new HeldRowTracker(Name, log);

    private ForeignRowMonitor Foreign => field ??= new(Name, log) { AdoptsUnassignedRows = setup.Options.AdoptsUnassignedRows };

    private DuplicateClusterDetector DuplicateDetector => field ??= new DuplicateClusterDetector(setup, Name, Announces, NowMs, log);

    /// <summary>Stops the relay, because its tenant is no longer listed.</summary>
    public void Retire()
    {
        _ = _retired.CancelAsync();
        directory.Remove(this);
    }

    public override async Task RepeatAsync(CancellationToken stopping)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stopping, _retired.Token);
        await base.RepeatAsync(linked.Token).ConfigureAwait(false);
        directory.Remove(this);
    }

    public override async Task<TimeSpan?> RunAsync(CancellationToken cancel)
    {
        try
        {
            var scope = services.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                var db = RelayScopes.CreateContext(scope.ServiceProvider, setup, tenant);
                directory.Set(this, DatabaseName.Of(db));
                var nextRunDelay = await RelayAsync(db, cancel).ConfigureAwait(false);
                (_lastError, _consecutiveFailures) = (null, 0);
                return nextRunDelay;
            }
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // The database provider and the application's context can throw any exception.
            if (_lastError != exception.Message && !cancel.IsCancellationRequested) OutboxLog.Unreadable(log, Name, exception);
            (_lastError, _consecutiveFailures) = (exception.Message, _consecutiveFailures + 1);
            return null;
        }
    }

    private static DateTimeOffset CreatedAt(OldestRow row) => DateTimeOffset.UnixEpoch.AddMilliseconds(row.CreatedUnixMs);

    private TimeSpan AgeOf(OldestRow row) => _client.Environment.Time.GetUtcNow() - CreatedAt(row);

    // The check runs only once, even if it throws, so that a login that may not read the setting can still relay.
    private async Task CheckIsolationAsync(DbContext db, CancellationToken cancel)
    {
        _hasCheckedIsolation = true;
        if (await OutboxProbe.AreReadersBlockedAsync(db, cancel).ConfigureAwait(false)) OutboxLog.ReadersWait(log, Name);
    }

    /// <summary>Runs one round, and returns the delay until the next round, or null to wait for the usual period.</summary>
    private async Task<TimeSpan?> RelayAsync(DbContext db, CancellationToken cancel)
    {
        await RefreshViewAsync(IdleViewAge, cancel).ConfigureAwait(false);
        if (!_hasCheckedIsolation) await CheckIsolationAsync(db, cancel).ConfigureAwait(false);
        var table = new OutboxTable(db, _client.Environment.Time);
        var isEmpty = await table.IsEmptyAsync(cancel).ConfigureAwait(false);
        var localPrefixes = _survey.LocalPrefixes(_cluster.View);
        long? dueMs = null;
        if (!isEmpty)
        {
            dueMs = await SendWaitingAsync(table, localPrefixes, cancel).ConfigureAwait(false);
            isEmpty = dueMs is null && await table.IsEmptyAsync(cancel).ConfigureAwait(false);
        }

        var hasChanged = await MaintainAsync(table, isEmpty, cancel).ConfigureAwait(false);
        hasChanged |= await ResumeAfterOutageAsync(table, isEmpty, cancel).ConfigureAwait(false);
        hasChanged |= await SendHeldAsync(table, cancel).ConfigureAwait(false);
        if (hasChanged) _survey.Invalidate();
        if (hasChanged || _survey.LocalPrefixes(_cluster.View).Except(localPrefixes).Any()) return TimeSpan.Zero;
        var needsMaintenance = !isEmpty && (dueMs is null || _survey.Groups.Count > 1);
        dueMs = new[] { dueMs, Held.DueMs, DuplicateDetector.DueMs, _survey.DueMs, needsMaintenance
            ? NowMs + MaintenanceIntervalMs
            : null }.Min();
        return dueMs is null ? null : TimeSpan.FromMilliseconds(Math.Clamp(dueMs.Value - NowMs, 0, int.MaxValue));
    }

    // A separate cluster can be down for much longer than an embedded node, and the retry delays of its rows grow to ten minutes meanwhile.
    // Returns true if rows may have become due.
    private async Task<bool> ResumeAfterOutageAsync(OutboxTable table, bool isEmpty, CancellationToken cancel)
    {
        var view = _cluster.View;
        var resumes = view.IsCurrent && !_wasClusterReachable && !isEmpty && _client.Environment.Nodes is null;
        if (resumes) await table.EndOutageDelaysAsync(_survey.LocalPrefixes(view), cancel).ConfigureAwait(false);
        _wasClusterReachable = view.IsCurrent;
        return resumes;
    }

    private async Task<ClusterView> RefreshViewAsync(TimeSpan ageMax, CancellationToken cancel)
    {
        using var untraced = OutboxProbe.SuppressTracing();
        return await _cluster.RefreshAsync(_client, ageMax, cancel).ConfigureAwait(false);
    }

    // Returns the time at which the next row is due. A long round stops early, so that the health check stays current.
    private async Task<long?> SendWaitingAsync(OutboxTable table, List<string> localPrefixes, CancellationToken cancel)
    {
        var startedAt = Stopwatch.GetTimestamp();
        var replaced = new ReplacedRowFinder(table, localPrefixes);
        var dueMs = await table.FirstDueAsync(localPrefixes, cancel).ConfigureAwait(false);
        while (dueMs <= NowMs && Stopwatch.GetElapsedTime(startedAt) < RoundMax)
        {
            var rows = await table.ClaimAsync(localPrefixes, cancel).ConfigureAwait(false);
            rows.AddRange(await EarlierCancelFinder.ClaimAsync(table, rows, localPrefixes, cancel).ConfigureAwait(false));
            await Sender.SendWaitingAsync(table, rows, replaced, cancel).ConfigureAwait(false);
            dueMs = await table.FirstDueAsync(localPrefixes, cancel).ConfigureAwait(false);
        }

        return dueMs;
    }

    // Sends only one batch of held rows, so that they don't delay new rows. Returns true if no rows are left for the tag.
    private async Task<bool> SendHeldAsync(OutboxTable table, CancellationToken cancel)
    {
        if (Held.FindDue(NowMs) is not { } tag) return false;
        var rows = await table.ClaimHeldAsync(tag, cancel).ConfigureAwait(false);
        if (await Sender.SendHeldAsync(table, rows, cancel).ConfigureAwait(false) == 0) Held.Postpone(tag, NowMs);
        return rows.Count == 0;
    }

    // Maintains the rows that remain in the table, and returns true if it changed any.
    private async Task<bool> MaintainAsync(OutboxTable table, bool isEmpty, CancellationToken cancel)
    {
        using var untraced = OutboxProbe.SuppressTracing();
        var view = isEmpty && !DuplicateDetector.HasUnknownNodes
            ? _cluster.View
            : await RefreshViewAsync(BusyViewAge, cancel).ConfigureAwait(false);
        if (isEmpty) _survey.Clear();
        else await _survey.RefreshAsync(table, view, cancel).ConfigureAwait(false);
        Foreign.Observe(view, _survey.Groups);
        var work = _survey.Groups.FindAll(static group => group.Kind != RowKind.Announcement);
        var local = work.FindAll(group => view.OwnerOf(group.Tag) == RowOwner.ThisCluster);
        var held = local.FindAll(static group => group.Kind == RowKind.Held);
        var hasChanged = await Held.MaintainAsync(table, view, held, cancel).ConfigureAwait(false);
        hasChanged |= await Foreign.MaintainAsync(table, view, [.. work.Except(local)], cancel).ConfigureAwait(false);
        hasChanged |= await DuplicateDetector.MaintainAsync(table, view, _survey.Groups, cancel).ConfigureAwait(false);
        _oldest = _survey.Oldest;
        _oldestGroup = work.Where(group => !view.HasNode || view.OwnerOf(group.Tag) != RowOwner.OtherCluster)
            .MinBy(static group => group.OldestMs);
        var problems = string.Join(' ', new[] { DuplicateDetector.Problem, Held.Problem, Foreign.Problem }.OfType<string>());
        _maintenanceProblems = problems.Length > 0 ? problems : null;
        return hasChanged;
    }
}
