using System.Globalization;

namespace Swim.Cli.Output;

/// <summary>How far a task says that it is.</summary>
internal static class ProgressText
{
    /// <summary>Such as <c>40% line 4 of 10</c>; empty where it has said nothing.</summary>
    public static string Of(V1.Task? task) => task is { Executor: "", ChildId: "", Progress: { Fraction: 0 } wait }
        ? Printable.Line(wait.Message)
        : task?.Progress is { } progress
            ? Printable.Line(string.Create(CultureInfo.InvariantCulture, $"{progress.Fraction:0%} {progress.Message}").TrimEnd())
        : "";
}
