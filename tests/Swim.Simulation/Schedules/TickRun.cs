using Swim.Core.Primitives;

namespace Swim.Simulation.Schedules;

/// <summary>A run of a schedule from when a node first stored it. <paramref name="Cause"/> names its tick or trigger.</summary>
internal sealed record TickRun(WorkflowId Id, string Cause, long? Tick, ScheduleEdit Version, long BegunMs)
{
    /// <summary>The trigger that started it, if that counts for the overlap policy; else null.</summary>
    public ScheduleEdit? CountingTrigger { get; init; }

    /// <summary>True where ticks may wait for it, pass over it or cancel it.</summary>
    public bool Counts => Tick is not null || CountingTrigger is not null;

    /// <summary>When a node was last seen to hold it open.</summary>
    public long OpenUntilMs { get; set; } = BegunMs;

    /// <summary>True once any node has seen its end.</summary>
    public bool HasEnded { get; set; }

    public bool IsCancelled { get; set; }

    public bool IsCollected { get; set; }

    public override string ToString() => $"the run for {Tick?.ToString(provider: null) ?? Cause}, begun at {BegunMs},";
}
