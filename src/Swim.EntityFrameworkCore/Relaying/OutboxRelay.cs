using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Chores;
using Swim.Client.Handlers;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// The background service that <c>AddOutbox</c> registers for one type of context. It runs a <see cref="DatabaseRelay"/> for each tenant's
/// database, or a single relay if there are no tenants, and combines their health.
/// </summary>
internal sealed class OutboxRelay<TContext> : Chore
    where TContext : DbContext
{
    // The tenants are listed no more often than this, however many commits go to an unknown database.
    private static readonly TimeSpan RefreshPause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, DatabaseRelay> _byTenant = new();
    private readonly IServiceProvider _services;
    private readonly OutboxSetup _setup;
    private readonly RelayDirectory _directory;
    private readonly UnrelayedRows _unrelayed;
    private readonly ILogger _log;
    private volatile string? _fault;

    public OutboxRelay(IServiceProvider services, OutboxApplication application, SwimClient client, ILoggerFactory loggers)
    {
        _services = services;
        _setup = services.GetServices<OutboxSetup>().First(static setup => setup.Context == typeof(TContext));
        _log = loggers.CreateLogger("Swim.Outbox");
        _directory = application.Relays;
        _directory.FoundUnrelayed += Wake;
        _unrelayed = new UnrelayedRows(_directory, _setup, [.. services.GetServices<OutboxSetup>()], client.Surroundings.Time, _log);
        services.GetService<IMeterFactory>()?.Create(AttemptTelemetry.Name).CreateObservableGauge(
            "swim.outbox.oldest",
            () => new Measurement<double>(OldestAge.TotalSeconds, KeyValuePair.Create("swim.outbox", (object?)Name)),
            "s", "How long the oldest row of the outbox has waited.");
    }

    public override TimeSpan Period => TimeSpan.FromSeconds(30);

    public override bool Polls => true;

    protected override string? Problem => _fault is { } fault
        ? $"The tenants of {Name} cannot be listed: {fault}"
        : _byTenant.Values.Select(static relay => relay.Trouble).Append(_unrelayed.Problem).OfType<string>().FirstOrDefault();

    private static string Name => typeof(TContext).Name;

    private TimeSpan OldestAge => _byTenant.Values.Select(static relay => relay.OldestAge).DefaultIfEmpty().Max();

    /// <summary>Runs one round for each database, sequentially.</summary>
    public override async Task<TimeSpan?> RunAsync(CancellationToken cancel)
    {
        var commits = _unrelayed.Pending();
        foreach (var added in await RefreshAsync(cancel).ConfigureAwait(false)) added.Woken += Wake;
        var waits = new List<TimeSpan?>();
        foreach (var (_, relay) in _byTenant.ToArray().OrderBy(static one => one.Key, StringComparer.Ordinal))
            waits.Add(await relay.RunAsync(cancel).ConfigureAwait(false));
        TryReport(commits);
        return waits.Min();
    }

    /// <summary>Runs a separate loop for each database, so that a database that hangs doesn't delay the others.</summary>
    public override async Task RepeatAsync(CancellationToken stopping)
    {
        var loops = new Dictionary<DatabaseRelay, Task>();
        await RepeatAsync(StartLoopsAsync, stopping).ConfigureAwait(false);
        await Task.WhenAll(loops.Values).ConfigureAwait(false);

        async Task<TimeSpan?> StartLoopsAsync(CancellationToken cancel)
        {
            var commits = _unrelayed.Pending();
            await RefreshAsync(cancel).ConfigureAwait(false);
            foreach (var (ended, _) in loops.Where(static loop => loop.Value.IsCompletedSuccessfully).ToList()) loops.Remove(ended);

            // An earlier round may have run out of memory before it started a relay.
            loops.EnsureCapacity(loops.Count + _byTenant.Count);
            foreach (var relay in _byTenant.Values.Where(relay => !loops.ContainsKey(relay)))
                loops[relay] = Task.Run(() => relay.RepeatAsync(cancel), CancellationToken.None);
            await Task.Delay(RefreshPause, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return cancel.IsCancellationRequested || TryReport(commits) ? null : 4 * RefreshPause;
        }
    }

    // Reports commits that no relay covers, once all relays have started. Only commits from before the tenants were listed can be expected
    // to have a relay.
    private bool TryReport(List<KeyValuePair<string, Type>> commits)
    {
        if (_fault is not null || _byTenant.Values.Any(static relay => relay.IsStarting)) return false;
        _unrelayed.Report(commits);
        return true;
    }

    // Returns the newly created relays. If the tenants can't be listed, the existing relays continue.
    private async Task<List<DatabaseRelay>> RefreshAsync(CancellationToken cancel)
    {
        if (await ListTenantsAsync(cancel).ConfigureAwait(false) is not { } tenants) return [];
        foreach (var gone in _byTenant.Keys.Except(tenants))
        {
            if (_byTenant.TryRemove(gone, out var relay)) relay.Retire();
        }

        var added = new List<DatabaseRelay>();
        foreach (var tenant in tenants.Except(_byTenant.Keys))
        {
            var relay = new DatabaseRelay(_services, _setup, _setup.Options.ListTenants is null ? null : tenant, _directory, _log);
            added.Add(_byTenant[tenant] = relay);
        }

        return added;
    }

    private async Task<List<string>?> ListTenantsAsync(CancellationToken cancel)
    {
        if (_setup.Options.ListTenants is not { } list) return [""];
        try
        {
            var scope = _services.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                using var quiet = OutboxProbe.Untraced();
                var tenants = (await list(scope.ServiceProvider, cancel).ConfigureAwait(false)).OfType<string>().ToList();
                _fault = null;
                return tenants;
            }
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // The application's callback can throw any exception.
            if (_fault != fault.Message && !cancel.IsCancellationRequested) OutboxLog.Unreadable(_log, $"the tenants of {Name}", fault);
            _fault = fault.Message;
            return null;
        }
    }
}
