namespace Swim.Simulation.Faults;

/// <summary>Every pod is replaced, so many times over.</summary>
internal sealed record RolloutFault(int Times) : Fault
{
    internal override void Inject(Simulator cluster) => cluster.Deployment!.RollOut(Times);
}

/// <summary>All pods are stopped at once, and their successors start within so long.</summary>
internal sealed record DeletePodsFault(TimeSpan StartWithin) : Fault
{
    internal override void Inject(Simulator cluster)
    {
        var starts = cluster.Draw("successors");
        cluster.Deployment!.DeleteAll(() => starts.Between(TimeSpan.Zero, StartWithin));
    }
}

/// <summary>One pod more is started.</summary>
internal sealed record AddPodFault : Fault
{
    internal override void Inject(Simulator cluster) => cluster.Deployment!.Add();
}

/// <summary>The oldest pod is lost with its machine, and replaced. The platform drops it <paramref name="ListedFor"/> later.</summary>
internal sealed record LosePodFault(TimeSpan ListedFor) : Fault
{
    internal override void Inject(Simulator cluster) => cluster.Deployment!.Lose(ListedFor);
}

/// <summary>The machines with even numbers and those with odd ones do not hear each other until the heal, whenever they start.</summary>
internal sealed record SplitPodsFault : Fault
{
    internal override void Inject(Simulator cluster)
    {
        var sides = cluster.Nodes.ToLookup(static node => node.Index % 2, static node => node.Index);
        cluster.Network.Cuts.Cut([.. sides[0]], [.. sides[1]]);
        cluster.Network.Cuts.Cut([.. sides[1]], [.. sides[0]]);
    }
}
