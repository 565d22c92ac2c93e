using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// A workflow's labels, pause state and parent, which views and lists include. Each label has the form <c>name=value</c>.
/// </summary>
internal sealed record RunFacts(IReadOnlyList<string> Labels, bool IsPaused, WorkflowId? Parent)
{
    /// <summary>The reason why a successful workflow has no output although its document defines one. It is empty otherwise.</summary>
    public string OutputError { get; init; } = "";

    /// <summary>The progress of the rollback, or null unless one of the workflow's sagas must roll back.</summary>
    public RollbackView? Rollback { get; init; }

    /// <summary>
    /// Used only between nodes, which encode a list of schedules as a list of workflows. This property then carries the schedule.
    /// </summary>
    public ScheduleView? Schedule { get; init; }
}

/// <summary>Filters for a list of workflows.</summary>
/// <param name="Labels">
/// The labels that a workflow must all have. Each is either <c>name=value</c>, or a name that matches any value.
/// </param>
/// <param name="Error">The code of a task's error, or part of its message, ignoring case. An empty string matches every workflow.</param>
/// <param name="SinceUnixMs">Includes only workflows that were submitted at or after this time.</param>
/// <param name="UntilUnixMs">Includes only workflows that were submitted before this time. Zero means no upper bound.</param>
/// <param name="WithChildren">True to include child workflows.</param>
/// <param name="OnlyPaused">True to include only paused workflows.</param>
internal sealed record RunSearch(
    IReadOnlyList<string> Labels, string Error = "", long SinceUnixMs = 0, long UntilUnixMs = 0, bool WithChildren = false,
    bool OnlyPaused = false)
{
    /// <summary>
    /// Used only between nodes, which encode a <see cref="ListSchedulesCommand"/> as a search for workflows with this flag.
    /// </summary>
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
