using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers.Links;

/// <summary>Reads what a node believes about the cluster's links.</summary>
internal static class LinkViews
{
    /// <summary>Returns the report that the node announces, which is empty while it is down.</summary>
    public static LinkReport OwnReport(this SimNode node) =>
        node.Members?.Members.GetValueOrDefault(node.Id)?.Meta.Links ?? LinkReport.None;

    /// <summary>Returns true if the node has left its work to the others, and so reports that it isn't ready.</summary>
    public static bool IsDemoted(this SimNode node) => node.Replica?.Placement?.IsDemoted == true;

    /// <summary>Returns true if either node treats the other as down because one of them is cut off.</summary>
    public static bool IsSeparatedFrom(this SimNode node, SimNode other) =>
        ConnectivityOf(node)?.Separates(node.Id, other.Id) == true || ConnectivityOf(other)?.Separates(node.Id, other.Id) == true;

    private static Connectivity? ConnectivityOf(SimNode node) => node.Replica?.Placement?.Connectivity;
}
