namespace Swim.Simulation.Time;

/// <summary>
/// The lifetime of one process of a simulated node. Scheduled events refer to it, so that they are dropped after a crash and postponed
/// during a pause.
/// </summary>
internal sealed class ProcessLife
{
    /// <summary>True once the process has ended.</summary>
    public bool IsOver { get; set; }

    /// <summary>The virtual time until which the process is suspended, as if by SIGSTOP.</summary>
    public long ResumesAtTicks { get; set; }
}
