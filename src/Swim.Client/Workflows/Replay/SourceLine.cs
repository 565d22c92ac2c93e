using System.Diagnostics;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Represents a location in the application's source code, for the messages about a workflow method. If <c>Line</c> is 0,
/// <paramref name="File"/> is a description, such as a method's name.
/// </summary>
internal readonly record struct SourceLine(string File, int Line)
{
    /// <summary>Returns the innermost stack frame in the application's code, or null if the application has no debug symbols.</summary>
    public static SourceLine? Of(StackTrace stack) =>
        Array.Find(stack.GetFrames(), IsOfApplication) is { } frame ? new(frame.GetFileName()!, frame.GetFileLineNumber()) : null;

    // Both path separators are handled, because the code may have been compiled on another operating system.
    public override string ToString() => Line > 0 ? $"{File.AsSpan(File.AsSpan().LastIndexOfAny('/', '\\') + 1)}:{Line}" : File;

    private static bool IsOfApplication(StackFrame frame) =>
        frame.GetFileName() is not null && frame.GetMethod()?.Module != typeof(SourceLine).Module;
}
