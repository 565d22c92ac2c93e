namespace Swim.Simulation.Faults;

/// <summary>The time itself steps forward, as when all machines have slept.</summary>
internal sealed record ClockStepFault(TimeSpan By) : Fault
{
    internal override void Inject(Simulator cluster) => cluster.StepClocks(By);
}

/// <summary>The clocks of these machines are so far ahead from now on, beside any <see cref="ClockFault"/>. Zero corrects them.</summary>
internal sealed record WrongClocksFault(IReadOnlyList<int> Nodes, TimeSpan Ahead) : Fault
{
    internal override TimeSpan Skew => Ahead.Duration();

    internal override Fault? Within(int nodes) => this with { Nodes = [.. Nodes.Where(node => node < nodes)] };

    internal override void Inject(Simulator cluster)
    {
        foreach (var node in Nodes) cluster.Nodes[node].ClockStep = cluster.TotalClockStep + Ahead;
    }
}
