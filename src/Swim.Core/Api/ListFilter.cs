using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>What many workflows have in common, and lists choose by.</summary>
internal readonly record struct RunKind(string Namespace, string Name, WorkflowState State, bool IsChild);

/// <summary>The conditions of a list, for workflows in memory and in history files alike.</summary>
internal static class ListFilter
{
    public static bool Admits(this ListCommand list, in RunKind kind) =>
        kind.Namespace == list.Namespace
        && (!kind.IsChild || list.IdPrefix.Length > 0 || list.MergedSinceUnixMs >= 0 || list.Search?.WithChildren == true)
        && list.Admits(kind.State)
        && kind.Name.StartsWith(list.NamePrefix, StringComparison.Ordinal)
        && (list.Focus is not { } focus || kind.Name.Contains(focus.NamePart, StringComparison.OrdinalIgnoreCase));

    public static bool Admits(this ListCommand list, WorkflowState state) => list.States == 0 || (list.States & (1 << (int)state)) != 0;

    public static bool Admits(this ListCommand list, RunActivity activity) =>
        list.Activities == 0 || (activity != RunActivity.None && (list.Activities & (1 << (int)activity)) != 0);

    /// <summary>The ID tells where the key is not known, as in the rows of older history files.</summary>
    public static bool AdmitsKey(this ListCommand list, WorkflowId id, string key) =>
        list.Key.Length == 0 || key == list.Key || (key.Length == 0 && id.Place == WorkflowId.PlaceOf(list.Namespace, list.Key));

    /// <summary>By ID, and by the end of the time range. Whoever goes through workflows stops at its beginning.</summary>
    public static bool Admits(this ListCommand list, ListPlace place) =>
        (list.Search is not { UntilUnixMs: not 0 and var until } || place.Created.PhysicalMs < until)
        && (list.IdPrefix.Length == 0 || place.Id.ToString().StartsWith(list.IdPrefix, StringComparison.Ordinal));

    public static bool Admits(this RunSearch search, RunFacts? facts) =>
        (!search.OnlyPaused || facts?.IsPaused == true) && HasAll(facts?.Labels ?? [], search.Labels);

    public static bool Admits(this RunFocus focus, RunFailure? failure) =>
        (focus.FailedTool.Length == 0 || failure?.Tool == focus.FailedTool)
        && (focus.FailedCode.Length == 0 || failure?.Code == focus.FailedCode);

    public static bool IsError(this RunSearch search, string code, string message) =>
        code.Equals(search.Error, StringComparison.OrdinalIgnoreCase) || message.Contains(search.Error, StringComparison.OrdinalIgnoreCase);

    /// <summary>The first and the last place of the IDs that begin so. Null where that is too short to name a bucket, or no ID.</summary>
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

    // Asked of every workflow, so it allocates nothing.
    private static bool HasAll(IReadOnlyList<string> labels, IReadOnlyList<string> wanted)
    {
        for (var at = 0; at < wanted.Count; at++)
        {
            if (!Has(labels, wanted[at])) return false;
        }

        return true;
    }

    private static bool Has(IReadOnlyList<string> labels, string wanted)
    {
        for (var at = 0; at < labels.Count; at++)
        {
            var label = labels[at];
            if (label == wanted || (label.IndexOf('=') == wanted.Length && label.StartsWith(wanted, StringComparison.Ordinal))) return true;
        }

        return false;
    }
}
