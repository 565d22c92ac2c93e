using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>What is shown of a workflow from language level 2 on. Each label is <c>name=value</c>.</summary>
public sealed record RunFacts(IReadOnlyList<string> Labels, bool IsPaused, WorkflowId? Parent)
{
    /// <summary>Why a workflow that succeeded has no output although its document defines one; else empty.</summary>
    public string OutputError { get; init; } = "";

    /// <summary>Null unless a saga of it is due.</summary>
    public RollbackView? Rollback { get; init; }

    /// <summary>Only on the wire, where a list of schedules has the bytes of a list of workflows.</summary>
    public ScheduleView? Schedule { get; init; }
}

/// <summary>Further conditions of a list, which need language level 2 of all members.</summary>
/// <param name="Labels">Each must be there: <c>name=value</c>, or a name with any value.</param>
/// <param name="Error">The code of a task's error, or a part of its message, in any letter case; empty for any.</param>
/// <param name="SinceUnixMs">Submitted then or later.</param>
/// <param name="UntilUnixMs">Submitted before; 0 for any time.</param>
/// <param name="WithChildren">Child workflows too.</param>
/// <param name="OnlyPaused">Only those that are paused.</param>
public sealed record RunSearch(
    IReadOnlyList<string> Labels, string Error = "", long SinceUnixMs = 0, long UntilUnixMs = 0, bool WithChildren = false,
    bool OnlyPaused = false)
{
    /// <summary>Only on the wire, where a <see cref="ListSchedulesCommand"/> has the bytes of a search.</summary>
    public bool IsOfSchedules { get; init; }

    internal static RunSearch Read(ref MessagePackReader reader) => reader.ReadFields(7, static (ref from) =>
        new RunSearch(
            from.ReadTexts(), from.ReadText(), from.ReadInt64(), from.ReadInt64(), from.ReadBoolean(), from.ReadBoolean())
        {
            IsOfSchedules = from.ReadBoolean(),
        });

    internal void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(7);
        writer.WriteTexts(Labels);
        writer.Write(Error);
        writer.Write(SinceUnixMs);
        writer.Write(UntilUnixMs);
        writer.Write(WithChildren);
        writer.Write(OnlyPaused);
        writer.Write(IsOfSchedules);
    }
}
