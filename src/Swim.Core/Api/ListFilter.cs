using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>The list criteria that many workflows have in common. Workflows of one kind can be accepted or excluded together.</summary>
internal readonly record struct RunKind(string Namespace, string Name, WorkflowState State, bool IsChild);

/// <summary>
/// Evaluates the filters of a <c>ListCommand</c>. Workflows in memory and rows in history files use the same methods, so that a list
/// doesn't depend on where a workflow is stored.
/// </summary>
internal static class ListFilter
{
    public static bool Matches(this ListCommand list, in RunKind kind) =>
        kind.Namespace == list.Namespace
        // Child workflows are only listed by ID, in a list of merges, or on request. `MergedSinceUnixMs` is negative unless merges are
        // listed.
        && (!kind.IsChild || list.IdPrefix.Length > 0 || list.MergedSinceUnixMs >= 0 || list.Search?.WithChildren == true)
        && list.Matches(kind.State)
        && kind.Name.StartsWith(list.NamePrefix, StringComparison.Ordinal)
        && (list.Focus is not { } focus || kind.Name.Contains(focus.NamePart, StringComparison.OrdinalIgnoreCase));

    // `States` and `Activities` are bit masks, in which 0 matches everything.
    public static bool Matches(this ListCommand list, WorkflowState state) => list.States == 0 || (list.States & (1 << (int)state)) != 0;

    public static bool Matches(this ListCommand list, RunActivity activity) =>
        list.Activities == 0 || (activity != RunActivity.None && (list.Activities & (1 << (int)activity)) != 0);

    /// <summary>
    /// Matches the key filter. If the key isn't known, as in the rows of older history files, the key's hash in the workflow ID is compared
    /// instead.
    /// </summary>
    public static bool MatchesKey(this ListCommand list, WorkflowId id, string key) =>
        list.Key.Length == 0 || key == list.Key || (key.Length == 0 && id.Place == WorkflowId.PlaceOf(list.Namespace, list.Key));

    /// <summary>
    /// Matches the ID prefix and the end of the time range. The start of the range isn't checked, because scans go from newest to oldest
    /// and stop there.
    /// </summary>
    public static bool Matches(this ListCommand list, ListPlace position) =>
        (list.Search is not { UntilUnixMs: not 0 and var until } || position.Created.PhysicalMs < until)
        && (list.IdPrefix.Length == 0 || position.Id.ToString().StartsWith(list.IdPrefix, StringComparison.Ordinal));

    public static bool Matches(this RunSearch search, RunFacts? facts) =>
        (!search.OnlyPaused || facts?.IsPaused == true) && HasAllLabels(facts?.Labels ?? [], search.Labels);

    public static bool Matches(this RunFocus focus, RunFailure? failure) =>
        (focus.FailedTool.Length == 0 || failure?.Tool == focus.FailedTool)
        && (focus.FailedCode.Length == 0 || failure?.Code == focus.FailedCode);

    /// <summary>Returns true for the search that finds the successful workflows whose effects need an operator.</summary>
    public static bool IsForStrayEffects(this RunSearch search) =>
        search.Error.Equals(RollbackView.StrayCode, StringComparison.OrdinalIgnoreCase);

    public static bool MatchesError(this RunSearch search, string code, string message) =>
        code.Equals(search.Error, StringComparison.OrdinalIgnoreCase) || message.Contains(search.Error, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Returns the range of placement hashes (first halves of workflow IDs) that start with the prefix. Returns null if the prefix is too
    /// short to identify a bucket, or isn't hexadecimal.
    /// </summary>
    public static (ulong First, ulong Last)? PlacesOf(string idPrefix)
    {
        const int PlaceDigits = 16;
        if (idPrefix.Length < Buckets.Bits / 4) return null;
        var digits = idPrefix[..Math.Min(idPrefix.Length, PlaceDigits)];
        return WorkflowId.TryParse(digits.PadRight(2 * PlaceDigits, '0'), out var first)
            && WorkflowId.TryParse(digits.PadRight(2 * PlaceDigits, 'f'), out var last)
                ? (first.Place, last.Place)
                : null;
    }

    // This runs for every workflow, so it avoids allocations.
    private static bool HasAllLabels(IReadOnlyList<string> labels, IReadOnlyList<string> wanted)
    {
        for (var at = 0; at < wanted.Count; at++)
        {
            if (!HasLabel(labels, wanted[at])) return false;
        }

        return true;
    }

    // A label has the form `name=value`. A filter without a value matches any label with that name.
    private static bool HasLabel(IReadOnlyList<string> labels, string wanted)
    {
        for (var at = 0; at < labels.Count; at++)
        {
            var label = labels[at];
            if (label == wanted || (label.IndexOf('=') == wanted.Length && label.StartsWith(wanted, StringComparison.Ordinal))) return true;
        }

        return false;
    }
}
