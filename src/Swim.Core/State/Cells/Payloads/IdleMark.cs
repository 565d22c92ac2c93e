using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// The payload of a cell with which a planner states that it has nothing to do for a run until a certain time, unless a cell changes. Any
/// owner whose cells match the mark can move the run to a history file, where it is dormant. See docs/internals/dormant-runs.md.
/// </summary>
/// <param name="Fingerprint">The result of <see cref="FingerprintOf"/> for the run and its children, as the planner saw them.</param>
/// <param name="WakeMs">The earliest deadline in Unix milliseconds, or <see cref="Never"/>.</param>
/// <param name="Need">What the task that follows the deadline needs, or null if no such task is known.</param>
/// <param name="Priority">That task's priority.</param>
/// <param name="KeyHash">A hash of that task's limits, fairness key, circuit breaker and affinity.</param>
/// <param name="Backlog">The number of tasks that count toward the namespace's limit on queued tasks.</param>
internal sealed record IdleMark(ulong Fingerprint, long WakeMs, TaskNeed? Need, Priority Priority, uint KeyHash, int Backlog)
{
    /// <summary>The wake-up time of a run that waits only for an event.</summary>
    public const long Never = Packed.CountMax;

    private const int Fields = 6;

    /// <summary>Returns a hash of all cells except the mark itself. It doesn't depend on their order.</summary>
    public static ulong FingerprintOf(IEnumerable<Cell> cells)
    {
        var sum = 0UL;
        foreach (var cell in cells)
        {
            if (cell.Key.Kind != CellKind.Idle) sum = unchecked(sum + cell.Digest);
        }

        return sum;
    }

    /// <summary>Returns the latest mark of a top-level workflow, which may be outdated, or null.</summary>
    public static IdleMark? Of(WorkflowCells root) => root.Find(CellKind.Idle, default) is { } cell ? CellPayloads.Read(cell, Read) : null;

    public static IdleMark Read(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= Fields);
        return new IdleMark(
            reader.ReadUInt64(), reader.ReadCount(), reader.ReadOptional(ReadNeed),
            reader.ReadOneOf(Priority.Critical, Priority.Background), reader.ReadUInt32(), reader.ReadIndex());
    }

    public static TaskNeed ReadNeed(ref MessagePackReader reader)
    {
        reader.ExpectFields(2);
        return new TaskNeed(reader.ReadText(), reader.ReadText());
    }

    public static void WriteNeed(ref MessagePackWriter writer, TaskNeed need)
    {
        writer.WriteArrayHeader(2);
        writer.Write(need.Tool);
        writer.Write(need.Capabilities);
    }

    public byte[] Encode() => CellPayloads.Write(this, static (ref writer, mark) =>
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(mark.Fingerprint);
        writer.Write(mark.WakeMs);
        writer.WriteOptional(mark.Need, WriteNeed);
        writer.Write((byte)mark.Priority);
        writer.Write(mark.KeyHash);
        writer.Write(mark.Backlog);
    });
}
