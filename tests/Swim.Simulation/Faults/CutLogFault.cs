using Swim.Core.State;
using Swim.Simulation.Disk;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Faults;

/// <summary>
/// A lone node is moved, and the newest file of its log is copied in part or not at all. If the node refuses to start, its operator
/// copies the directory again. So nothing may be lost.
/// </summary>
internal sealed record CutLogFault(int Node, bool IsMissing) : Fault
{
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster)
    {
        if (cluster.Nodes[Node] is not { IsUp: true } node) return;
        node.Crash(losesPower: true);
        var whole = node.Disk.Save();
        var newest = Segment.NameOf(Segment.ListFirstPositions(node.Disk)[^1]);
        var files = whole.Files.ToDictionary();
        if (IsMissing) files.Remove(newest);
        else files[newest] = files[newest][..cluster.Draw("cut of the log").Next(files[newest].Length + 1)];
        node.Disk.Load(new SimDiskImage([.. files]), static _ => false);
        if (Starts(node)) return;
        node.Disk.Load(whole, static _ => false);
        cluster.StartNode(Node, TimeSpan.FromSeconds(1));
    }

    private static bool Starts(SimNode node)
    {
        try
        {
            node.Start();
            return node.IsUp;
        }
        catch (CorruptLogException)
        {
            return false;
        }
    }
}
