namespace Swim.Core.Workflows;

/// <summary>Finds the name that the author of a typo probably meant, by Levenshtein distance, for "Did you mean" suggestions.</summary>
internal static class NearestName
{
    private const string Opening = " Did you mean '";
    private const string Closing = "'?";
    private const int CandidatesMax = 1_000;
    private const int LengthMax = 128;
    private const int PrefixMin = 3;

    /// <summary>
    /// Returns the first candidate that starts with the wrong name, or else the first with the fewest edits. Returns null if every
    /// candidate needs more edits than a third of the name's length, although two edits are allowed for short names.
    /// </summary>
    public static string? Of(string wrong, IEnumerable<string> candidates)
    {
        if (wrong.Length > LengthMax) return null;
        string? best = null;
        // A candidate isn't similar if every character has to be replaced.
        var bestDistance = Math.Min(Math.Max(2, wrong.Length / 3) + 1, wrong.Length);
        foreach (var candidate in candidates.Take(CandidatesMax))
        {
            // The name is incomplete rather than misspelled, such as "timeout" for "timeout_ms".
            if (wrong.Length >= PrefixMin && candidate.StartsWith(wrong, StringComparison.OrdinalIgnoreCase)) return candidate;
            if (Math.Abs(candidate.Length - wrong.Length) >= bestDistance) continue;
            var distance = EditDistance.Between(wrong, candidate);
            if (distance < bestDistance) (best, bestDistance) = (candidate, distance);
        }
        return best;
    }

    /// <summary>Returns the sentence " Did you mean 'x'?" to append to a message, or an empty string if no candidate is similar.</summary>
    public static string Suggest(string wrong, IEnumerable<string> candidates) =>
        Asking(Of(wrong, candidates) ?? "");

    /// <summary>Returns the sentence that suggests <paramref name="meant"/>, or an empty string if that is empty.</summary>
    public static string Asking(string meant) => meant.Length > 0 ? Opening + meant + Closing : "";

    /// <summary>Returns the name that <see cref="Suggest"/> added to a message, or an empty string if there is none.</summary>
    [Obsolete("Use DocumentError.Suggestion, or build the message from a Wording.")]
    public static string SuggestedIn(string message)
    {
        var start = message.LastIndexOf(Opening, StringComparison.Ordinal);
        return start >= 0 && message.EndsWith(Closing, StringComparison.Ordinal) ? message[(start + Opening.Length)..^Closing.Length] : "";
    }
}
