#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>Measures how similar two names are, for "Did you mean" suggestions.</summary>
internal static class EditDistance
{
    /// <summary>Returns the Levenshtein distance, ignoring case.</summary>
    public static int Between(string a, string b)
    {
        var row = new int[b.Length + 1];
        for (var j = 0; j <= b.Length; j++) row[j] = j;
        for (var i = 1; i <= a.Length; i++)
        {
            var diagonal = row[0];
            row[0] = i;
            for (var j = 1; j <= b.Length; j++)
            {
                var substituted = diagonal + (char.ToLowerInvariant(a[i - 1]) == char.ToLowerInvariant(b[j - 1]) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.Min(substituted, Math.Min(row[j], row[j - 1]) + 1);
            }
        }

        return row[b.Length];
    }
}
