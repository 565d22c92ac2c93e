using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Do something with a schedule. Answered with <see cref="ScheduleShown"/>; a trigger with <see cref="Submitted"/>.</summary>
public sealed record ScheduleCommand(string Namespace, string Name, ScheduleAction Action) : Command
{
    /// <summary>Bytes of definition and input together. Each version that was saved stays on the disk.</summary>
    public const int DocumentBytesMax = 1024 * 1024;

    /// <summary>The language level of <see cref="CountsForOverlap"/>.</summary>
    internal const int CountingLevel = 3;

    /// <summary>The second half of every schedule's ID.</summary>
    internal const ulong Content = 0x7363_6865_6475_6c65;

    /// <summary>Under which its cells stand. No idempotency key has a line end, so no workflow shares the place.</summary>
    public WorkflowId Id => new(WorkflowId.PlaceOf(Namespace, $"schedule\n{Name}"), Content);

    /// <summary>What is saved.</summary>
    public ScheduleTiming Timing { get; init; } = new("");

    /// <summary>What is saved: canonical bytes.</summary>
    public ReadOnlyMemory<byte> Definition { get; init; }

    /// <summary>What is saved: canonical JSON, or empty.</summary>
    public ReadOnlyMemory<byte> Input { get; init; }

    /// <summary>Of a backfill.</summary>
    public TickRange Range { get; init; }

    /// <summary>Of a trigger: the same ID starts one run.</summary>
    public string RequestId { get; init; } = "";

    /// <summary>Of a trigger: until its run has ended, ticks treat it as they treat the last run.</summary>
    public bool CountsForOverlap { get; init; }
}

/// <summary>What a <see cref="ScheduleCommand"/> does.</summary>
public enum ScheduleAction : byte
{
    /// <summary>Changes nothing.</summary>
    Get,

    /// <summary>Saves it, unless another has its name.</summary>
    Create,

    /// <summary>Saves it in any case.</summary>
    Replace,

    /// <summary>Its ticks have no runs.</summary>
    Pause,

    /// <summary>It goes on with the next tick.</summary>
    Resume,

    /// <summary>Its runs stay.</summary>
    Delete,

    /// <summary>Starts a run now.</summary>
    Trigger,

    /// <summary>Runs past ticks, in place of an earlier backfill.</summary>
    Backfill,
}

/// <summary>A schedule, null once it is deleted, and how durable that is.</summary>
public sealed record ScheduleShown(ScheduleView? View, AckLevel Acked) : Reply;
