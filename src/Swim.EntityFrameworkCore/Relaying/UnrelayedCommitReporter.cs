using Microsoft.Extensions.Logging;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// Reports commits of outbox rows to databases that this application doesn't relay. It can't tell whether another program relays them, so a
/// report expires after an hour, and the next such commit raises it again.
/// </summary>
internal sealed class UnrelayedCommitReporter(
    RelayDirectory directory, OutboxSetup setup, List<OutboxSetup> allSetups, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan ReportLifetime = TimeSpan.FromHours(1);

    private readonly Dictionary<string, (DateTimeOffset At, string? Text)> _reports = [];
    private volatile string? _problem;

    public string? Problem => _problem;

    /// <summary>
    /// Returns the unreported commits for this type of context. Commits of a context that has no relay at all are assigned to the first
    /// registered context.
    /// </summary>
    public List<KeyValuePair<string, Type>> Pending() =>
        [.. directory.Unrelayed
            .Where(commit => (allSetups.Find(candidate => candidate.Context.IsAssignableFrom(commit.Value)) ?? allSetups[0]) == setup)];

    public void Report(List<KeyValuePair<string, Type>> commits)
    {
        var now = time.GetUtcNow();
        foreach (var (database, report) in _reports)
        {
            if (now - report.At >= ReportLifetime || directory.Contains(database)) _reports.Remove(database);
        }

        foreach (var (database, context) in commits)
        {
            directory.Unrelayed.TryRemove(database, out _);
            if (directory.Contains(database) || _reports.ContainsKey(database)) continue;
            OutboxLog.NotRelayed(log, context.Name, database, Advice(context));
            var text = $"{context.Name} has saved work in {database}, which this program does not relay. {Advice(context)}";
            // A context without its own relay only gets a log entry and isn't unhealthy, because that is how a program leaves relaying to
            // another program.
            _reports[database] = (now, setup.Context.IsAssignableFrom(context) ? text : null);
        }

        _problem = _reports.Values.Select(static report => report.Text).FirstOrDefault(static text => text is not null);
    }

    private static string Advice(Type context) =>
        $"Unless another program does, it never runs. Call AddOutbox<{context.Name}>(), with UseTenants if there are several databases.";
}
