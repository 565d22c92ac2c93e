using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Swim.Client;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// Detects that a job uses the ID of an unsaved entity that was copied before the call, such as into a variable, an event or a key. The
/// copy is just a 0 with no link to its entity, so it is recognized by its name.
/// </summary>
internal static partial class CopiedIdDetector
{
    /// <exception cref="InvalidOperationException">
    /// A value of 0 is named after an entity that has no ID yet, such as <c>orderId</c>.
    /// </exception>
    public static void Check(DbContext db, Submission submission, GeneratedValues generated, Action<string> warn)
    {
        var request = submission.Request;
        var zeroIdNames = ZeroId().Matches(request.InputJson).Select(static match => Normalize(match.Groups["name"].Value)).ToHashSet();
        // Members of entities aren't copies, and have already been checked.
        zeroIdNames.ExceptWith(generated.WrittenKeys.Select(Normalize));
        if (zeroIdNames.Count == 0 && request.InputJson != "0" && !LoneZero().IsMatch(request.IdempotencyKey)) return;
        var unsavedKeys = db.ChangeTracker.Entries().Where(static entry => entry.State == EntityState.Added)
            .SelectMany(static entry => entry.Properties).Where(static value => value.IsTemporary && value.Metadata.IsPrimaryKey())
            .Select(static value => value.Metadata).Distinct().ToList();
        var mayHaveCopies = generated.MayHaveCopies && !generated.HasLiteralZero;
        if (mayHaveCopies && unsavedKeys.Find(key => zeroIdNames.Contains(ConventionalNameOf(key))) is { } copied)
            throw GeneratedValues.CreateException(copied);
        if (unsavedKeys is not [var first, ..]) return;
        warn($"{submission.Name} has a 0 in its key or as an ID, while a new {first.DeclaringType.ClrType.Name} still waits for its ID. "
            + $"If that is the one: {GeneratedValues.Advice}");
    }

    private static string ConventionalNameOf(IProperty key)
    {
        var entity = key.DeclaringType.ClrType.Name;
        return Normalize(key.Name.StartsWith(entity, StringComparison.OrdinalIgnoreCase) ? key.Name : entity + key.Name);
    }

    private static string Normalize(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToUpperInvariant();

    // Quotes inside a JSON string are escaped, so this pattern matches only member names.
    [GeneratedRegex("""
        "(?<name>[\w-]{0,100}id)s?":\s*(\[\s*)?(0\s*[,}\]]|"0"|"0{8}-0000-0000-0000-0{12}")
        """, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ZeroId();

    [GeneratedRegex(@"(?<![0-9A-Za-z])0(?![0-9A-Za-z])")]
    private static partial Regex LoneZero();
}
