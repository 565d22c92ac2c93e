using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The payload of a schedule's cell, which says what the schedule (a recurring job) submits and when. <c>Name</c> is the schedule's name,
/// and <c>Workflow</c> is the name of the workflow that it submits. Only occurrences after <paramref name="SinceMs"/> count.
/// <paramref name="Tools"/> lists the workflow's tools that a caller needs permission for, and <paramref name="By"/> is the caller that
/// saved the schedule.
/// </summary>
internal sealed record StoredSchedule(
    string Name, string Workflow, ScheduleTiming Timing, long SinceMs, Blob Definition, Blob Input, IReadOnlyList<string> Tools,
    Principal By)
{
    /// <summary>The principal of a caller that saved the schedule through a node without TLS.</summary>
    public static readonly Principal Anonymous = new("", "");

    /// <summary>The headers and the failure handler of the schedule's runs, or null.</summary>
    public SubmissionOptions? Options { get; init; }

    /// <summary>Returns the stored schedule, or null if it has been deleted or its cells haven't arrived.</summary>
    public static StoredSchedule? Of(WorkflowCells? cells) =>
        cells?.Submission is not null && cells.Find(CellKind.Schedule, default) is { } cell ? CellPayloads.Read(cell, Read) : null;

    /// <summary>Reads a schedule. Returns null for the empty array that marks a deleted schedule.</summary>
    internal static StoredSchedule? Read(ref MessagePackReader reader)
    {
        if (reader.ReadArrayHeader() is var fields && fields == 0) return null;
        CellPayloads.Expect(fields >= 8);
        return new StoredSchedule(
            reader.ReadText(), reader.ReadText(), ScheduleTiming.Read(ref reader), reader.ReadCount(), Blob.Read(ref reader),
            Blob.Read(ref reader), reader.ReadTexts(), Principal.Read(ref reader))
        {
            Options = fields > 8 && reader.NextMessagePackType == MessagePackType.Array ? SubmissionOptions.Read(ref reader) : null,
        };
    }

    internal void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(Options is null ? 8 : 9);
        writer.Write(Name);
        writer.Write(Workflow);
        Timing.Write(ref writer);
        writer.Write(SinceMs);
        Definition.Write(ref writer);
        Input.Write(ref writer);
        writer.WriteTexts(Tools);
        By.Write(ref writer);
        if (Options is not null) SubmissionOptions.Write(ref writer, Options);
    }
}
