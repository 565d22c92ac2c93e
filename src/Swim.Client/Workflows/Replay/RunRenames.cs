using Swim.Client.Values;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Handles the renamed members in the values that one workflow method instance receives. A new value with such a member blocks the run. A
/// replayed value can't, because the run may have acted on the member's default value already, and correcting the code would then break its
/// replay. So <c>WorkflowRunner</c> replays the run once more, with the stored value in place of the default. If that trial departs from
/// the journal, the run has acted on the default, and continues. Otherwise, it is blocked before it can do so.
/// </summary>
internal sealed class RunRenames
{
    /// <summary>Gets the members that a replay has met and no trial has cleared yet, each with the reason to block the run.</summary>
    public OrderedDictionary<UnreadMember, BlockReason> Unsettled => field ??= [];

    /// <summary>Gets or sets the member that this instance reads under its new name, or null unless the instance is a trial.</summary>
    public UnreadMember? OnTrial { get; set; }

    /// <summary>Returns the JSON to deserialize. <paramref name="what"/> describes the value.</summary>
    /// <exception cref="System.Text.Json.JsonException">The value is new.</exception>
    public string Accept(Renames renames, string stored, bool isReplay, string what)
    {
        if (!isReplay) throw renames.ToException();
        if (OnTrial is { } tried) return renames.WithNewName(tried);
        foreach (var member in renames.Members) Unsettled.TryAdd(member, BlockReason.Renamed(what, member));
        return stored;
    }

    /// <summary>Leaves a replayed member of an entity's private state to a trial. Returns false if it has no new name to try.</summary>
    public bool TryDefer(UnreadMember member, string what)
    {
        if (member.Unfilled is null) return false;
        if (OnTrial is null) Unsettled.TryAdd(member, BlockReason.Renamed(what, member));
        return true;
    }
}
