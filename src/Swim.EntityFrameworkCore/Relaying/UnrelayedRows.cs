using Microsoft.Extensions.Logging;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>
/// Reports commits to databases that the application does not relay. Nobody here can see whether another program does, so a report
/// lasts for an hour, and the next such commit repeats it.
/// </summary>
internal sealed class UnrelayedRows(RelayDirectory directory, OutboxSetup own, List<OutboxSetup> all, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan ReportTime = TimeSpan.FromHours(1);

    private readonly Dictionary<string, (DateTimeOffset At, string? Text)> _reports = [];
    private volatile string? _problem;

    public string? Problem => _problem;

    public static string Advice(Type context) =>
        $"Unless another program does, it never runs. Call AddOutbox<{context.Name}>(), with UseTenants if there are several databases.";

    /// <summary>Gives the commits of this context. Those of a context without any relay fall to the first one.</summary>
    public List<KeyValuePair<string, Type>> Pending() =>
        [.. directory.Unrelayed.Where(commit => (all.Find(setup => setup.Context.IsAssignableFrom(commit.Value)) ?? all[0]) == own)];

    public void Report(List<KeyValuePair<string, Type>> commits)
    {
        var now = time.GetUtcNow();
        foreach (var (database, report) in _reports)
        {
            if (now - report.At >= ReportTime || directory.Has(database)) _reports.Remove(database);
        }

        foreach (var (database, context) in commits)
        {
            directory.Unrelayed.TryRemove(database, out _);
            if (directory.Has(database) || _reports.ContainsKey(database)) continue;
            OutboxLog.NotRelayed(log, context.Name, database, Advice(context));
            var text = $"{context.Name} has saved work in {database}, which this program does not relay. {Advice(context)}";
            // A context without a relay of its own is how a program leaves the relaying to another.
            _reports[database] = (now, own.Context.IsAssignableFrom(context) ? text : null);
        }

        _problem = _reports.Values.Select(static report => report.Text).FirstOrDefault(static text => text is not null);
    }
}
