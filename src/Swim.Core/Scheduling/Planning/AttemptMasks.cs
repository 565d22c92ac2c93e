using System.Text;
using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Masks the free text that an attempt reports, before it is stored or logged. It runs on the owner that receives the report, because an
/// executor doesn't know the arguments of an attempt that a worker has brought from another node.
/// </summary>
internal static class AttemptMasks
{
    // Larger arguments aren't examined, and the text is withheld. Progress has the lower limit, because it can arrive fifty times a second.
    private const int ArgumentBytesMax = 1 << 20;
    private const int ProgressArgumentBytesMax = 64 << 10;

    /// <summary>Masks the error, the program's output and the log that arrive with an outcome.</summary>
    public static AttemptEnded Hide(WorkflowCells cells, AttemptEnded ended)
    {
        var outcome = ended.Outcome;
        var hasSucceeded = outcome.Kind == AttemptOutcomeKind.Succeeded;
        if ((hasSucceeded && ended.Notes is null) || Of(cells, ended.Attempt, ArgumentBytesMax) is not { } mask) return ended;
        if (outcome.Kind == AttemptOutcomeKind.Failed)
            outcome = outcome with { Failure = outcome.Failure with { Message = mask.HideInText(outcome.Failure.Message) } };

        // The output of an unsuccessful attempt is a program's tail, or else an unfinished result.
        if (!hasSucceeded && OutputTail.Decode(outcome.Output) is { } tail)
            outcome = outcome with { Output = new OutputTail(Hide(mask, tail.StandardOutput), Hide(mask, tail.StandardError)).Encode() };
        else if (!DecisionAnswer.IsEncodedIn(outcome.Output) && !ReturnedWorkflow.IsEncodedIn(outcome.Output))
            mask = mask.WithValuesIn(outcome.Output.Span);
        return ended with { Outcome = outcome, Notes = ended.Notes is { } notes ? Hide(mask, notes) : null };
    }

    public static AttemptNotes Hide(WorkflowCells cells, AttemptNotes notes) =>
        notes.Entries.Count > 0 && Of(cells, notes.Attempt, ArgumentBytesMax) is { } mask ? Hide(mask, notes) : notes;

    /// <summary>Masks a progress message. It is withheld if it may quote a value that only the result will identify.</summary>
    public static TaskProgress Hide(WorkflowCells cells, AttemptId attempt, TaskProgress progress) =>
        progress.Message.Length > 0 && Of(cells, attempt, ProgressArgumentBytesMax) is { } mask
            ? progress with { Message = MayLogResult(cells, attempt) ? SensitiveRemnants.Withheld : mask.HideInText(progress.Message) }
            : progress;

    public static List<LogEntry> Hide(SensitiveMask mask, IEnumerable<LogEntry> entries) =>
        [.. entries.Select(entry => entry with { Text = mask.HideInText(entry.Text) })];

    /// <summary>Returns a mask that knows the sensitive values of a result, or null if the result has none.</summary>
    public static SensitiveMask? OfResult(WorkflowCells cells, ReadOnlyMemory<byte> output) =>
        SensitiveMask.Of(RunMasks.PathsOf(cells), output.Span) is { HasValues: true } mask ? mask : null;

    /// <summary>
    /// Returns true if the task's result may have marked members. Its log may then contain a value that only the result will identify.
    /// </summary>
    public static bool MayLogResult(WorkflowCells cells, AttemptId attempt)
    {
        var task = cells.Definition!.Tasks[attempt.Task];
        if (task.IsReplayed || RunMasks.PathsOf(cells) is not { Length: > 0 } paths) return false;

        // A program's log is its output, which becomes a result with any members if the task has `output: json`.
        if (task.Tool == ToolCatalog.Shell)
            return ArgumentsOf(cells, attempt, ArgumentBytesMax) is not { } arguments || arguments.Span.IndexOf("\"output\":"u8) >= 0;

        // A handler can only say that its result has none of its own marks, and a header or another handler may add more.
        var marks = cells.OwningBucket!.Resources.Marks?.Current ?? DeclaredMarks.Empty;
        return marks.MayHaveMarkedResult(task.Tool) || SensitivePaths.Split(paths).Except(SensitivePaths.Split(marks.Of(task.Tool))).Any();
    }

    private static SensitiveMask? Of(WorkflowCells cells, AttemptId attempt, int bytesMax)
    {
        if (RunMasks.PathsOf(cells) is not { Length: > 0 } paths) return null;
        if (ArgumentsOf(cells, attempt, bytesMax) is not { } arguments) return SensitiveMask.Everything;
        var task = cells.Definition!.Tasks[attempt.Task];
        if (task.Tool == ToolCatalog.Shell && MarksOutput(SensitiveMask.Of(paths, [])!)) return SensitiveMask.Everything;

        // A job has few values, and a workflow method sees more than its arguments.
        var mask = task.IsReplayed || (task.Id == JobConventions.TaskId && cells.Lineage is null)
            ? RunMasks.OfAllValues(cells)!.WithValuesIn(arguments.Span)
            : RunMasks.OfStep(cells, paths, arguments.Span);

        // Any argument of a step may be a copy of a value that the mask doesn't know.
        return task.Id == JobConventions.TaskId ? mask : mask.WithPossibleCopies(arguments.Span);
    }

    // A program's log and error message are made of its output.
    private static bool MarksOutput(SensitiveMask mask) => mask.Marks("stdout") || mask.Marks("stderr") || mask.Marks("json");

    private static ReadOnlyMemory<byte>? ArgumentsOf(WorkflowCells cells, AttemptId attempt, int bytesMax)
    {
        var arguments = CallArguments.ForDisplay(cells, cells.Definition!.Tasks[attempt.Task], attempt.Generation, attempt.Attempt);
        if (arguments is not { Failure: null, Json: var json } || json.Length > bytesMax) return null;
        return json;
    }

    private static AttemptNotes Hide(SensitiveMask mask, AttemptNotes notes) => notes with { Entries = Hide(mask, notes.Entries) };

    // Invalid bytes grow when they are decoded, so the result is clipped.
    private static ReadOnlyMemory<byte> Hide(SensitiveMask mask, ReadOnlyMemory<byte> stream)
    {
        var text = Encoding.UTF8.GetString(stream.Span);
        var hidden = mask.HideInText(text);
        return hidden == text ? stream : Encoding.UTF8.GetBytes(CellPayloads.Clip(hidden, OutputTail.BytesMax));
    }
}
