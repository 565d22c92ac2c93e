using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Faults;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers;

/// <summary>
/// The language level doesn't rise while a member, up or down, is older or opts out, nor until the countdown has run after that. It
/// assumes that every machine is a member, that no command raises the level, and that no member begins to hold the level back later.
/// </summary>
internal sealed class LevelWaitsForMembersChecker(Simulator simulator) : IChecker, IObserver
{
    // A node counts the time since its previous look at the members, which may be this long ago.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    // The nodes whose latest process holds the level back.
    private readonly SortedSet<int> _holding = [];
    private TimeSpan? _releasedAt;
    private string? _violation;

    public string Name => "LevelWaitsForMembers";

    public bool IsEventual => false;

    public static bool HoldsBack(SimNode node) => node.Level < ClusterVersion.Trial || node.HoldsLevel;

    public string? FindViolation(Simulator cluster) => _violation;

    public void OnLogOpened(int node, StateKernel kernel)
    {
        if (HoldsBack(simulator.Nodes[node])) _holding.Add(node);
        else if (_holding.Remove(node)) _releasedAt = simulator.Elapsed;
    }

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key != SystemCells.KeyOfLevel(ClusterVersion.Trial)) return;
        var raise = $"at {simulator.Elapsed} n{node} raised the language level";
        if (_holding.Count > 0) _violation ??= $"{raise}, although n{_holding.Min} is older or opts out";
        else if (simulator.Elapsed - _releasedAt < ReleaseFault.Raising.UpgradeDelay - Tolerance)
            _violation ??= $"{raise}, although a member held it back until {_releasedAt}";
    }
}
