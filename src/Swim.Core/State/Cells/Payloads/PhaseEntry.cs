using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Records that a workflow has entered a phase, such as cancelling or rolling back, in one of its generations. A new generation begins when
/// a finished workflow is reopened, for example by a manual retry. The generation, phase and cause are stored in the cell's subkey.
/// <paramref name="SupersededBy"/> is the workflow that superseded this one, or zero.
/// </summary>
internal sealed record PhaseEntry(int Generation, WorkflowPhase Phase, StopCause Cause, WorkflowId SupersededBy = default)
{
    /// <summary>The highest generation that can be decoded. A workflow at this generation isn't reopened again.</summary>
    public const int GenerationMax = int.MaxValue - 1;

    public HlcTimestamp Timestamp { get; private init; }

    /// <summary>For a child that was reopened, the parent's generation at that time.</summary>
    public int ParentGeneration { get; init; }

    public Subkey Key => new((ulong)Generation, (ulong)Phase, (ulong)Cause);

    /// <summary>
    /// The entry with the greatest rank determines the workflow's phase. A rollback ranks first, and its generation (<c>A</c>) is ignored.
    /// A retry on the other side of a partition therefore can't, for example, ship an order that was refunded.
    /// </summary>
    public (int Priority, Subkey Key) Rank => Phase == WorkflowPhase.RollingBack ? (1, Key with { A = 0 }) : (0, Key);

    public static PhaseEntry Read(Cell cell, ref MessagePackReader reader)
    {
        var (generation, phase, cause) = cell.Key.Subkey;
        CellPayloads.Expect(reader.ReadArrayHeader() >= 2 && generation <= GenerationMax && (phase | cause) <= byte.MaxValue);
        return new PhaseEntry((int)generation, (WorkflowPhase)phase, (StopCause)cause, reader.ReadId())
        {
            ParentGeneration = reader.ReadIndex(),
            Timestamp = cell.Timestamp,
        };
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(2);
        writer.WriteId(SupersededBy);
        writer.Write(ParentGeneration);
    });
}

/// <summary>Specifies why the tasks of a workflow are stopped.</summary>
internal enum StopCause : byte
{
    None = 0,

    /// <summary>The parent uses another child instead, or a later submission with the same job key has replaced the workflow.</summary>
    Superseded = 1,

    Timeout = 2,

    /// <summary>The workflow's completion rule is met, so the remaining tasks aren't needed.</summary>
    NotNeeded = 3,

    Cancelled = 4,

    /// <summary>A task of a saga has failed.</summary>
    Failed = 5,

    /// <summary>The workflow was cancelled without compensating its effects.</summary>
    KeepEffects = 6,

    /// <summary>A user requested a rollback.</summary>
    RolledBack = 7,

    /// <summary>The workflow is a continuation, and its parent was cancelled.</summary>
    ParentCancelled = 8,

    /// <summary>The workflow is a continuation, and its parent can no longer succeed. It finishes as FAILED.</summary>
    ParentGone = 9,
}
