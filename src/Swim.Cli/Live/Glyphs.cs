using Swim.V1;

namespace Swim.Cli.Live;

/// <summary>
/// The symbols with which live output is drawn, in a Unicode and an ASCII set. State symbols are one column wide, and tree branches are
/// three.
/// </summary>
public sealed record Glyphs
{
    private const int SpinMs = 100;

    /// <summary>The symbols for terminals that support Unicode.</summary>
    public static readonly Glyphs Unicode = new()
    {
        Spinner = "⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏",
        Pending = "○",
        Claimed = "◌",
        RetryWait = "↻",
        Succeeded = "✓",
        Failed = "✗",
        Cancelled = "⊘",
        Skipped = "»",
        Partial = "◐",
        Fork = "├─ ",
        Last = "└─ ",
        Bar = "│  ",
        After = "←",
        Ellipsis = "…",
        Full = '█',
        Empty = '░',
    };

    /// <summary>The symbols for all other terminals.</summary>
    public static readonly Glyphs Ascii = new()
    {
        Spinner = "|/-\\",
        Pending = ".",
        Claimed = "o",
        RetryWait = "~",
        Succeeded = "+",
        Failed = "x",
        Cancelled = "/",
        Skipped = ">",
        Partial = "%",
        Fork = "|- ",
        Last = "`- ",
        Bar = "|  ",
        After = "<-",
        Ellipsis = "~",
        Full = '#',
        Empty = '.',
    };

    /// <summary>Returns the symbols that the terminal supports.</summary>
    public static Glyphs Of(Screen screen) => screen.IsUnicode ? Unicode : Ascii;

    /// <summary>The frames of the spinner animation, one character each.</summary>
    public required string Spinner { get; init; }

    /// <summary>A task that is waiting for its dependencies.</summary>
    public required string Pending { get; init; }

    /// <summary>A task that is assigned to a node but hasn't started.</summary>
    public required string Claimed { get; init; }

    /// <summary>A task that failed and will be retried.</summary>
    public required string RetryWait { get; init; }

    /// <summary>A task or workflow that succeeded.</summary>
    public required string Succeeded { get; init; }

    /// <summary>A task or workflow that failed permanently.</summary>
    public required string Failed { get; init; }

    /// <summary>A task or workflow that was cancelled.</summary>
    public required string Cancelled { get; init; }

    /// <summary>A task that didn't run because a dependency didn't succeed.</summary>
    public required string Skipped { get; init; }

    /// <summary>A workflow that partially succeeded.</summary>
    public required string Partial { get; init; }

    /// <summary>A tree branch that has more siblings below it.</summary>
    public required string Fork { get; init; }

    /// <summary>The last tree branch among its siblings.</summary>
    public required string Last { get; init; }

    /// <summary>The vertical line that continues an outer branch past nested rows.</summary>
    public required string Bar { get; init; }

    /// <summary>The arrow before the list of a task's additional dependencies.</summary>
    public required string After { get; init; }

    /// <summary>The marker for truncated text.</summary>
    public required string Ellipsis { get; init; }

    /// <summary>The completed part of a progress bar.</summary>
    public required char Full { get; init; }

    /// <summary>The remaining part of a progress bar.</summary>
    public required char Empty { get; init; }

    /// <summary>Returns the spinner's frame for a point in time. The spinner advances every 100 ms.</summary>
    public string SpinnerAt(long unixMs) => Spinner[(int)(Math.Max(0, unixMs) / SpinMs % Spinner.Length)].ToString();

    /// <summary>Returns the symbol and color for a task's state.</summary>
    public (string Symbol, Tint Tint) Of(TaskState state, long nowUnixMs) => state switch
    {
        TaskState.Claimed => (Claimed, Tint.Busy),
        TaskState.Running => (SpinnerAt(nowUnixMs), Tint.Busy),
        TaskState.RetryWait => (RetryWait, Tint.Warn),
        TaskState.Succeeded => (Succeeded, Tint.Good),
        TaskState.Failed => (Failed, Tint.Bad),
        TaskState.Cancelled => (Cancelled, Tint.Warn),
        TaskState.Skipped => (Skipped, Tint.Dim),
        _ => (Pending, Tint.Dim),
    };

    /// <summary>Returns the symbol and color for a workflow's state.</summary>
    public (string Symbol, Tint Tint) Of(WorkflowState state, long nowUnixMs) => state switch
    {
        WorkflowState.Succeeded => (Succeeded, Tint.Good),
        WorkflowState.Partial => (Partial, Tint.Warn),
        WorkflowState.Failed => (Failed, Tint.Bad),
        WorkflowState.Cancelled => (Cancelled, Tint.Warn),
        _ => (SpinnerAt(nowUnixMs), Tint.Busy),
    };
}
