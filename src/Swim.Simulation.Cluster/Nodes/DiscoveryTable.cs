namespace Swim.Simulation.Nodes;

/// <summary>
/// The simulated database table in which ephemeral members register for discovery. Reading the table and renewing a registration happen in
/// one atomic step.
/// </summary>
internal sealed class DiscoveryTable
{
    /// <summary>The time between renewals. It is a third of a real node's, so that registrations expire within a short run.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    /// <summary>The registrations, by node index.</summary>
    public SortedDictionary<int, (TimeSpan RenewedAt, bool IsFlagged)> Rows { get; } = [];

    /// <summary>The indexes of the nodes that can't reach the database.</summary>
    public SortedSet<int> CutOff { get; } = [];

    public bool IsFlagged(int node) => Rows.GetValueOrDefault(node).IsFlagged;
}
