using System.Globalization;

namespace Swim.Cli.Output;

/// <summary>Formats the progress that a task has reported.</summary>
internal static class ProgressText
{
    /// <summary>
    /// Returns text such as <c>40% line 4 of 10</c>, or an empty string if the task has reported nothing. A waiting task, which has neither
    /// an executor nor a child, shows only its message.
    /// </summary>
    public static string Of(V1.Task? task) => task is { Executor: "", ChildId: "", Progress: { Fraction: 0 } wait }
        ? Printable.Line(wait.Message)
        : task?.Progress is { } progress
            ? Printable.Line(string.Create(CultureInfo.InvariantCulture, $"{progress.Fraction:0%} {progress.Message}").TrimEnd())
        : "";
}
