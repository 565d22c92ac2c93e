using Swim.Node.Web.Screens;

namespace Swim.Node.Web.Actions;

/// <summary>Asks before an action, or tells where it has failed.</summary>
/// <param name="Action">What is to be done.</param>
/// <param name="Lines">All that it is done to. The form sends these, and never a filter, which may match others by then.</param>
internal sealed record Dialog(PageAction Action, IReadOnlyList<DialogLine> Lines)
{
    /// <summary>Further lines are only counted, which keeps the page small.</summary>
    public const int ShownMax = 1_000;

    /// <summary>What will happen.</summary>
    public string Effect { get; init; } = Action.Effect;

    /// <summary>What else to know.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Null while it asks. Afterwards, how often it has worked; the lines are then those that failed.</summary>
    public int? Done { get; init; }

    /// <summary>How many of the lines are runs that a bulk action has left out, because they are outdated or no longer waiting.</summary>
    public int Skipped { get; init; }

    /// <summary>True where a cancel would start undos.</summary>
    public bool HasUndos { get; init; }

    /// <summary>The input of the run, for whoever approves or rejects it. It is empty in all other dialogs.</summary>
    public string InputJson { get; init; } = "";

    /// <summary>The rate limit that the user typed, if the dialog is shown again because the request was invalid.</summary>
    public string? TypedRate { get; init; }

    /// <summary>Of the whole page, where it differs from that of the screen.</summary>
    public int? Status { get; init; }

    public string Counted(int count) => Texts.Count(count, Action switch
    {
        { IsForSchedule: true } => "schedule",
        { IsForPool: true } => Lines.Any(static line => line.Target.Id.Contains(':', StringComparison.Ordinal)) ? "handler" : "pool",
        { IsForEvent: true } => "answer",
        _ => Action == PageAction.RemoveMember ? "member" : "run",
    });
}

/// <summary>A target, its name and state, and what of it is touched or why that has failed.</summary>
internal sealed record DialogLine(Target Target, string Name, Look? Look, string Detail)
{
    /// <summary>The input of a run in one line.</summary>
    public string Arguments { get; init; } = "";

    public string Key { get; init; } = "";
}
