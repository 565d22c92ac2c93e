namespace Swim.Simulation.Faults;

/// <summary>A worker is killed, or its stream goes silent. It connects again after <paramref name="Away"/>.</summary>
internal sealed record WorkerFault(int Worker, bool IsKilled, TimeSpan Away) : Fault
{
    /// <inheritdoc/>
    internal override void Inject(Simulator cluster)
    {
        cluster.Evidence.Disruptions.OnWorkerFault(IsKilled, Away);
        if (IsKilled) cluster.Workers[Worker].Crash(Away);
        else cluster.Workers[Worker].Cut(Away);
    }
}
