using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Chores;
using Swim.EntityFrameworkCore.Ownership;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// The background service that submits the committed outbox rows of one database to the cluster. It deletes a row once two nodes have its
/// workflow on disk, and never discards a row for another reason. Every instance of the application runs its own relay.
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
    : Chore
{
    // A test's virtual clock doesn't run idle rounds, so a table that has rows schedules a round explicitly after this time.
    private const long TendingMs = 120_000;

    private static readonly TimeSpan RoundMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan IdleViewAge = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan BusyViewAge = TimeSpan.FromSeconds(1);

    private readonly SwimClient _client = services.GetRequiredService<SwimClient>();
    private readonly CancellationTokenSource _retired = new();
    private readonly ClusterWatch _cluster = services.GetRequiredService<OutboxApplication>().Cluster;
    private readonly TableSurvey _survey = new();
    private volatile OldestRow? _oldest;
    private volatile RowGroup? _oldestGroup;
    private volatile string? _findings;
    private volatile string? _fault;
    private int _faults;
    private bool _hasCheckedIsolation;

    // The period grows exponentially while the database is unavailable, because each failure is logged.
    public override TimeSpan Period => setup.Options.PollInterval + TimeSpan.FromSeconds((1 << Math.Min(_faults, 5)) - 1);

    public TimeSpan OldestAge => _oldestGroup is { } group ? TimeSpan.FromMilliseconds(NowMs - group.OldestMs) : TimeSpan.Zero;

    /// <summary>True until the relay has registered its database in the directory, or has failed to.</summary>
    public bool IsStarting => _fault is null && !directory.Has(this);

    public string? Trouble => Problem;

    protected override string? Problem => (_fault, _oldest) switch
    {
        ({ } fault, _) => $"The outbox of {Name} cannot be read: {fault}",
        (_, { } row) when AgeOf(row) >= AgeMax =>
            $"'{row.Name}' has waited in the outbox of {Name} since {SinceOf(row):u}. {row.Error} {_findings}".TrimEnd(),
        (_, { Error: { } error } row) when -AgeOf(row) >= AgeMax =>
            $"'{row.Name}' waits in the outbox of {Name} until {SinceOf(row):u}. {error} {_findings}".TrimEnd(),
        _ => _findings,
    };

    private string Name => tenant is null ? setup.Context.Name : $"{setup.Context.Name} for the tenant '{tenant}'";

    private long NowMs => _client.Surroundings.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private bool Announces => setup.Options.AnnouncesCluster ?? _client.Surroundings.Nodes is not (null or ISimulatedNodes);

    private RowSender Sender => field ??= new RowSender(_client, _cluster, log);

    private HeldRows Held => field ??= new HeldRows(Name, log);

    private ForeignRows Foreign => field ??= new(Name, log) { AdoptsUnassignedRows = setup.Options.AdoptsUnassignedRows };

    private SecondCluster Second => field ??= new SecondCluster(setup, Name, Announces, NowMs, log);

    /// <summary>Stops the relay, because its tenant is no longer listed.</summary>
    public void Retire()
    {
        _ = _retired.CancelAsync();
        directory.Remove(this);
    }

    public override async Task RepeatAsync(CancellationToken stopping)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping, _retired.Token);
        await base.RepeatAsync(over.Token).ConfigureAwait(false);
        directory.Remove(this);
    }

    public override async Task<TimeSpan?> RunAsync(CancellationToken cancel)
    {
        try
        {
            var scope = services.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                var db = RelayScopes.ContextIn(scope.ServiceProvider, setup, tenant);
                directory.Set(this, DatabaseName.Of(db));
                var again = await RelayAsync(db, cancel).ConfigureAwait(false);
                (_fault, _faults) = (null, 0);
                return again;
            }
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // The database provider and the application's context can throw any exception.
            if (_fault != fault.Message && !cancel.IsCancellationRequested) OutboxLog.Unreadable(log, Name, fault);
            (_fault, _faults) = (fault.Message, _faults + 1);
            return null;
        }
    }

    private static DateTimeOffset SinceOf(OldestRow row) => DateTimeOffset.UnixEpoch.AddMilliseconds(row.CreatedUnixMs);

    private TimeSpan AgeOf(OldestRow row) => _client.Surroundings.Time.GetUtcNow() - SinceOf(row);

    // The check runs only once, even if it throws, so that a login that may not read the setting can still relay.
    private async Task CheckIsolationAsync(DbContext db, CancellationToken cancel)
    {
        _hasCheckedIsolation = true;
        if (await OutboxProbe.DoReadersWaitAsync(db, cancel).ConfigureAwait(false)) OutboxLog.ReadersWait(log, Name);
    }

    /// <summary>Runs one round, and returns the delay until the next round, or null to wait for the usual period.</summary>
    private async Task<TimeSpan?> RelayAsync(DbContext db, CancellationToken cancel)
    {
        await LookAsync(IdleViewAge, cancel).ConfigureAwait(false);
        if (!_hasCheckedIsolation) await CheckIsolationAsync(db, cancel).ConfigureAwait(false);
        var table = new OutboxTable(db, _client.Surroundings.Time);
        var isEmpty = await table.IsEmptyAsync(cancel).ConfigureAwait(false);
        var tags = _survey.OwnPrefixes(_cluster.View);
        long? due = null;
        if (!isEmpty)
        {
            due = await SendWaitingAsync(table, tags, cancel).ConfigureAwait(false);
            isEmpty = due is null && await table.IsEmptyAsync(cancel).ConfigureAwait(false);
        }

        var hasChanged = await TendAsync(table, isEmpty, cancel).ConfigureAwait(false);
        hasChanged |= await SendHeldAsync(table, cancel).ConfigureAwait(false);
        if (hasChanged) _survey.Invalidate();
        if (hasChanged || _survey.OwnPrefixes(_cluster.View).Except(tags).Any()) return TimeSpan.Zero;
        var needsTending = !isEmpty && (due is null || _survey.Groups.Count > 1);
        due = new[] { due, Held.DueMs, Second.DueMs, _survey.DueMs, needsTending ? NowMs + TendingMs : null }.Min();
        return due is null ? null : TimeSpan.FromMilliseconds(Math.Clamp(due.Value - NowMs, 0, int.MaxValue));
    }

    private async Task<ClusterView> LookAsync(TimeSpan ageMax, CancellationToken cancel)
    {
        using var quiet = OutboxProbe.Untraced();
        return await _cluster.RenewAsync(_client, ageMax, cancel).ConfigureAwait(false);
    }

    // Returns the time at which the next row is due. A long round stops early, so that the health check stays current.
    private async Task<long?> SendWaitingAsync(OutboxTable table, List<string> tags, CancellationToken cancel)
    {
        var begun = Stopwatch.GetTimestamp();
        var due = await table.FirstDueAsync(tags, cancel).ConfigureAwait(false);
        while (due <= NowMs && Stopwatch.GetElapsedTime(begun) < RoundMax)
        {
            var rows = await table.ClaimAsync(tags, cancel).ConfigureAwait(false);
            await Sender.SendAsync(table, rows, cancel).ConfigureAwait(false);
            due = await table.FirstDueAsync(tags, cancel).ConfigureAwait(false);
        }

        return due;
    }

    // Sends only one batch of held rows, so that they don't delay new rows. Returns true if no rows are left for the tag.
    private async Task<bool> SendHeldAsync(OutboxTable table, CancellationToken cancel)
    {
        if (Held.DueAt(NowMs) is not { } tag) return false;
        var rows = await table.ClaimHeldAsync(tag, cancel).ConfigureAwait(false);
        if (await Sender.SendAsync(table, rows, cancel).ConfigureAwait(false) == 0) Held.PutOff(tag, NowMs);
        return rows.Count == 0;
    }

    // Maintains the rows that remain in the table, and returns true if it changed any.
    private async Task<bool> TendAsync(OutboxTable table, bool isEmpty, CancellationToken cancel)
    {
        using var quiet = OutboxProbe.Untraced();
        var view = isEmpty && !Second.HasSuspects ? _cluster.View : await LookAsync(BusyViewAge, cancel).ConfigureAwait(false);
        if (isEmpty) _survey.Clear();
        else await _survey.RenewAsync(table, view, cancel).ConfigureAwait(false);
        Foreign.Observe(view, _survey.Groups);
        var work = _survey.Groups.FindAll(static group => group.Kind != RowKind.Announcement);
        var own = work.FindAll(group => view.OwnerOf(group.Tag) == RowOwner.ThisCluster);
        var held = own.FindAll(static group => group.Kind == RowKind.Held);
        var hasChanged = await Held.TendAsync(table, view, held, cancel).ConfigureAwait(false);
        hasChanged |= await Foreign.TendAsync(table, view, [.. work.Except(own)], cancel).ConfigureAwait(false);
        hasChanged |= await Second.TendAsync(table, view, _survey.Groups, cancel).ConfigureAwait(false);
        _oldest = _survey.Oldest;
        _oldestGroup = work.Where(group => !view.HasNode || view.OwnerOf(group.Tag) != RowOwner.OtherCluster)
            .MinBy(static group => group.OldestMs);
        var findings = string.Join(' ', new[] { Second.Problem, Held.Problem, Foreign.Problem }.OfType<string>());
        _findings = findings.Length > 0 ? findings : null;
        return hasChanged;
    }
}
