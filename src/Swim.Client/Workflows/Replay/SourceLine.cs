using System.Diagnostics;

namespace Swim.Client.Workflows.Replay;

/// <summary>A place in the application's code. Without a line, <paramref name="File"/> is the name of a method.</summary>
internal readonly record struct SourceLine(string File, int Line)
{
    /// <summary>Returns the innermost place outside of the libraries, or null if the application has no symbols.</summary>
    public static SourceLine? Of(StackTrace stack) =>
        Array.Find(stack.GetFrames(), IsOfApplication) is { } frame ? new(frame.GetFileName()!, frame.GetFileLineNumber()) : null;

    // The code may have been compiled on another operating system.
    public override string ToString() => Line > 0 ? $"{File.AsSpan(File.AsSpan().LastIndexOfAny('/', '\\') + 1)}:{Line}" : File;

    private static bool IsOfApplication(StackFrame frame) =>
        frame.GetFileName() is not null && frame.GetMethod()?.Module != typeof(SourceLine).Module;
}
