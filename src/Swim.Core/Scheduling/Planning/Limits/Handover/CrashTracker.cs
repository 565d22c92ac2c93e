using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Scheduling;

/// <summary>
/// Tracks the processes that have recently gone down, to tell whether any has left permits that no member knows. A slow or starting member
/// may miss a farewell, and then reports a crash. That report is void if another member has the farewell, because a new owner asks that
/// member too.
/// </summary>
internal sealed class CrashTracker(TurnContext turn)
{
    // A slow member notices a departure late, and its report then lasts for another lease.
    private const int LeasesPerFarewell = 2;

    // Each table has the time until which a process matters.
    private readonly Dictionary<(NodeId Node, ulong Epoch), long> _crashes = [];

    // The farewells whose counts this node has, and those that it only knows another member to have. It vouches only for the former.
    private readonly Dictionary<(NodeId Node, ulong Epoch), long> _farewells = [];
    private readonly Dictionary<(NodeId Node, ulong Epoch), long> _reportedFarewells = [];

    /// <summary>The time until which the permits of a process may be valid whose farewell no member is known to have.</summary>
    public long UntilTicks => _crashes.Where(crash => !_farewells.ContainsKey(crash.Key) && !_reportedFarewells.ContainsKey(crash.Key))
        .Select(static crash => crash.Value).Append(long.MinValue).Max();

    public IReadOnlyList<EndedProcess> Crashes => ListOf(_crashes);

    public IReadOnlyList<EndedProcess> Farewells => ListOf(_farewells);

    public void OnCrash(NodeId node, ulong epoch) => Add(_crashes, new(node, epoch, turn.Settings.Lease));

    /// <summary>Records a farewell. It has the counts of all limits, so it passes on the farewells that its sender had.</summary>
    public void OnFarewell(NodeId node, LimitFarewell farewell)
    {
        Add(_farewells, new(node, farewell.Epoch, LeasesPerFarewell * turn.Settings.Lease));
        foreach (var process in farewell.Counts.Farewells) Add(_farewells, process);
    }

    public void Learn(LimitCounts counts)
    {
        foreach (var process in counts.Crashes) Add(_crashes, process);
        foreach (var process in counts.Farewells) Add(_reportedFarewells, process);
    }

    public void RemoveExpired()
    {
        foreach (var table in new[] { _crashes, _farewells, _reportedFarewells })
        {
            foreach (var (process, _) in table.Where(entry => entry.Value <= turn.Now.Ticks)) table.Remove(process);
        }
    }

    private void Add(Dictionary<(NodeId Node, ulong Epoch), long> table, EndedProcess process)
    {
        var key = (process.Node, process.Epoch);
        table[key] = Math.Max(table.GetValueOrDefault(key, long.MinValue), turn.Now.After(process.Left));
    }

    private List<EndedProcess> ListOf(Dictionary<(NodeId Node, ulong Epoch), long> table) =>
    [
        .. table.Where(entry => entry.Value > turn.Now.Ticks)
            .Select(entry => new EndedProcess(entry.Key.Node, entry.Key.Epoch, -turn.Now.Since(entry.Value))),
    ];
}
