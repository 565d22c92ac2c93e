using System.Globalization;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Output;

/// <summary>
/// Prints the captured standard output and standard error of task attempts that produced no result, to help diagnose the failure.
/// </summary>
internal static class AttemptsText
{
    private const int TasksShownMax = 5, LinesShownMax = 20;

    /// <summary>
    /// Writes the last lines of the latest attempt of each failed task. If many tasks failed, only the first few are shown.
    /// </summary>
    public static void WriteFailedTaskOutput(TextWriter writer, Workflow workflow)
    {
        var failed = workflow.Tasks
            .Where(static task => task.State == TaskState.Failed && task.Attempts.FirstOrDefault() is { } last && HasOutput(last)).ToList();
        foreach (var task in failed.Take(TasksShownMax)) WriteStreams(writer, task.Id, task.Attempts[0], LinesShownMax);
        if (failed.Count <= TasksShownMax) return;
        var command = Printable.Line($"swim get {workflow.WorkflowId}{ShellText.NamespaceOption(workflow.Namespace)} --task TASK");
        writer.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"{failed.Count - TasksShownMax} more failed tasks have output: {command}"));
    }

    /// <summary>Writes all retained output of all attempts of one task, oldest attempt first.</summary>
    public static void WriteAll(TextWriter writer, V1.Task task)
    {
        foreach (var attempt in task.Attempts.Where(HasOutput).Reverse())
            WriteStreams(writer, string.Create(CultureInfo.InvariantCulture, $"attempt {attempt.Attempt}"), attempt, int.MaxValue);
        if (task.DroppedAttempts == 0) return;
        var dropped = task.DroppedAttempts == 1 ? "attempt 2" : FormattableString.Invariant($"attempts 2 to {task.DroppedAttempts + 1}");
        writer.WriteLine($"The errors and logs of {dropped} were dropped.");
    }

    private static bool HasOutput(TaskAttempt attempt) => attempt.Stdout.Length > 0 || attempt.Stderr.Length > 0;

    private static void WriteStreams(TextWriter writer, string label, TaskAttempt attempt, int linesMax)
    {
        WriteStream(writer, $"{label}, stdout:", attempt.Stdout, linesMax);
        WriteStream(writer, $"{label}, stderr:", attempt.Stderr, linesMax);
    }

    private static void WriteStream(TextWriter writer, string title, string text, int linesMax)
    {
        if (text.Length == 0) return;
        var lines = Printable.Lines(text.TrimEnd('\n')).Split('\n');
        writer.WriteLine(Printable.Line(title));
        if (lines.Length > linesMax) writer.WriteLine("  ...");
        foreach (var line in lines.TakeLast(linesMax)) writer.WriteLine($"  {line}");
    }
}
