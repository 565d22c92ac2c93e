using System.Globalization;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Builds the text that users see about a workflow method's run, such as step names, progress and history lines. No text takes longer to
/// build for a longer journal.
/// </summary>
internal static class MethodRunText
{
    private const string StepPrefix = "step-";
    private const int ListedOpenStepsMax = 3;
    private const int ListedPerDecisionMax = 8;

    /// <summary>Returns a step's name, such as <c>step-3</c>, which commands accept in place of a task's name.</summary>
    public static string PathOf(int step) => FormattableString.Invariant($"{StepPrefix}{step}");

    /// <summary>Returns the path of a step from the top-level workflow.</summary>
    public static string PathOf(WorkflowCells run, int step) => run.IsStep ? $"{run.PathOf(0)}/{PathOf(step)}" : PathOf(step);

    /// <summary>Returns the run's step with this name, or null.</summary>
    public static Step? FindStep(WorkflowCells run, string path) =>
        NumberOf(path) is > 0 and var number ? run.Method?.Journal.FindStep(number) : null;

    /// <summary>Returns the number in a step's name, or 0 if the text isn't a step's name.</summary>
    public static int NumberOf(string path) =>
        path.StartsWith(StepPrefix, StringComparison.Ordinal)
        && int.TryParse(path.AsSpan(StepPrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : 0;

    /// <summary>Describes the run's progress. The fraction is always 0, because the total number of steps is unknown.</summary>
    public static TaskProgress ProgressOf(Journal journal)
    {
        var ended = $"{journal.Steps.Count - journal.OpenCount} of {journal.Steps.Count} steps ended";
        var text = journal switch
        {
            { FinalCommand: not null } => "the method has ended; waits for its last steps to stop",
            { OpenCount: 0 } => ended,
            _ => $"{ended}; waits for {JoinTruncated(journal.OpenSteps.Select(DescribeAwaited), journal.OpenCount, ListedOpenStepsMax)}",
        };
        return new TaskProgress(0, CellPayloads.Clip(text, TaskProgress.MessageBytesMax));
    }

    /// <summary>Describes what a step waits for, as a phrase that can follow "waits for".</summary>
    public static string DescribeAwaited(Step step) => step.IsWait ? DescribeWait(step.Name, step.DeadlineMs) : step.Name;

    public static string SourceSuffixOf(Step step) => step.Source.Length == 0 ? "" : $" ({step.Source})";

    /// <summary>Says why a run is blocked, and what to do. <paramref name="run"/> is null if the text is for several runs.</summary>
    public static string DescribeBlock(TaskFailure block, WorkflowId? run = null)
    {
        if (block.Code == Forks.Code) return $"{block.Code}: {block.Message}";
        var advice = MissingGrant.ToolOf(block) is { } tool
            ? MissingGrant.AdviceFor(tool, run)
            : "Nothing is lost: correct the cause, and the run continues when the workers change.";
        return $"{block.Code}: {block.Message.TrimEnd('.')}. {advice}";
    }

    /// <summary>Returns a warning for a run that has used more than half of a journal limit, and otherwise null.</summary>
    public static string? SizeWarningOf(Journal journal) => !IsLarge(journal)
        ? null
        : $"It has used {journal.Steps.Count} of {JournalLimits.StepsMax} steps and {journal.Bytes >> 20} of {JournalLimits.BytesMax >> 20} MiB "
            + "of journal, and is blocked at either limit. Use ContinueAs to continue in a new run.";

    public static bool IsLarge(Journal journal) =>
        journal.Steps.Count > JournalLimits.StepsMax / 2 || journal.Bytes > JournalLimits.BytesMax / 2;

    /// <summary>Returns the line that represents a decision in the history.</summary>
    public static string Describe(Decision decision)
    {
        var (inputs, commands) = (decision.Inputs, decision.Commands);
        var actions = commands.Count == 0
            ? "goes on waiting"
            : JoinTruncated(commands.Select(Describe), commands.Count, ListedPerDecisionMax);
        return inputs.Count == 0 ? actions : $"on {JoinTruncated(inputs.Select(Describe), inputs.Count, ListedPerDecisionMax)}: {actions}";
    }

    private static string Describe(DecisionInput input) => input.Kind switch
    {
        InputKind.Started => "its start",
        InputKind.Cancelled => input.Code,
        _ => $"{PathOf(input.Step)} ({EnumName.Lower(input.Kind)})",
    };

    public static string Describe(DecisionCommand command) => command.Kind switch
    {
        CommandKind.Call => $"calls {command.Name} as {PathOf(command.Step)}",
        CommandKind.Send => $"sends {PathOf(command.Step)} ({command.Name})",
        CommandKind.Wait => $"waits for {DescribeWait(command.Name, command.DeadlineMs)} as {PathOf(command.Step)}",
        CommandKind.Cancel => $"cancels {PathOf(command.Step)}",
        CommandKind.Unused => $"leaves {PathOf(command.Step)} unused",
        CommandKind.Status => "sets its status",
        CommandKind.Reply => $"replies to {PathOf(command.Step)}{(command.Code.Length > 0 ? $" with {command.Code}" : "")}",
        CommandKind.Continue => $"continues as {command.Name}",
        CommandKind.Return => "returns",
        CommandKind.Fail => $"fails with {command.Code}",
        _ => "ends as cancelled",
    };

    private static string DescribeWait(string name, long deadlineMs) =>
        (name.Length == 0 ? "a delay" : $"the event '{name}'") + (deadlineMs == 0 ? "" : $" until {Rfc3339Text.Format(deadlineMs)}");

    private static string JoinTruncated(IEnumerable<string> texts, int count, int limit) =>
        string.Join(", ", texts.Take(limit)) + (count > limit ? $" and {count - limit} more" : "");
}
