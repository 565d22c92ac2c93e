using MessagePack;
using Swim.Core.Clocks;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// A phase within a generation of a workflow, with its cause. <paramref name="By"/> is the workflow that superseded it, or zero.
/// </summary>
internal sealed record PhaseEntry(int Generation, WorkflowPhase Phase, StopCause Cause, WorkflowId By = default)
{
    /// <summary>The highest generation that decodes. It is never raised.</summary>
    public const int GenerationMax = int.MaxValue - 1;

    public HlcTimestamp Timestamp { get; private init; }

    /// <summary>Of a child that was reopened: the generation of its parent then.</summary>
    public int Outer { get; init; }

    public Subkey Key => new((ulong)Generation, (ulong)Phase, (ulong)Cause);

    /// <summary>The greatest counts. No retry on the other side of a partition may ship an order that was refunded.</summary>
    public (int Round, Subkey Key) Rank => Phase == WorkflowPhase.RollingBack ? (1, Key with { A = 0 }) : (0, Key);

    public static PhaseEntry Read(Cell cell, ref MessagePackReader reader)
    {
        var (generation, phase, cause) = cell.Key.Subkey;
        CellPayloads.Expect(reader.ReadArrayHeader() >= 2 && generation <= GenerationMax && (phase | cause) <= byte.MaxValue);
        return new PhaseEntry((int)generation, (WorkflowPhase)phase, (StopCause)cause, reader.ReadId())
        {
            Outer = reader.ReadIndex(),
            Timestamp = cell.Timestamp,
        };
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(2);
        writer.WriteId(By);
        writer.Write(Outer);
    });
}

/// <summary>Why the tasks of a workflow are stopped.</summary>
internal enum StopCause : byte
{
    None = 0,

    /// <summary>Its parent follows another child, or a later call with its key has replaced it.</summary>
    Superseded = 1,

    Timeout = 2,

    /// <summary>Its completion rule is met.</summary>
    NotNeeded = 3,

    Cancelled = 4,

    /// <summary>A task of a saga has failed.</summary>
    Failed = 5,

    /// <summary>A cancel after which nothing is undone.</summary>
    KeepEffects = 6,

    /// <summary>Somebody asked for a rollback.</summary>
    RolledBack = 7,

    /// <summary>It is a continuation, and its parent was cancelled.</summary>
    ParentCancelled = 8,

    /// <summary>It is a continuation, and its parent can no longer succeed. It ends as FAILED.</summary>
    ParentGone = 9,
}
