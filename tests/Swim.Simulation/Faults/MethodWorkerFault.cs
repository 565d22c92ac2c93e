namespace Swim.Simulation.Faults;

/// <summary>A worker of workflow methods is killed, or its stream goes silent. It connects again after <paramref name="Away"/>.</summary>
internal sealed record MethodWorkerFault(int Worker, bool IsKilled, TimeSpan Away) : Fault
{
    internal override Fault? Within(int nodes) => Worker <= nodes ? this : null;

    internal override void Inject(Simulator cluster)
    {
        cluster.Evidence.Disruptions.OnWorkerFault(IsKilled, Away);
        if (IsKilled) cluster.MethodWorkers[Worker].Crash(Away);
        else cluster.MethodWorkers[Worker].Cut(Away);
    }
}
