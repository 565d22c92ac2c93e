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
    /// <exception cref="InvalidOperationException">The job's input or key has a 0 in the place of an ID that is yet to come.</exception>
    public static void Check(DbContext db, Submission submission, GeneratedValues generated)
    {
        var request = submission.Request;
        var zeroNames = ZeroId().Matches(generated.MayHaveCopies ? request.InputJson : "")
            .Select(static match => Normalize(match.Groups["name"].Value)).ToHashSet();
        // Members of entities aren't copies, and have already been checked.
        zeroNames.ExceptWith(generated.WrittenKeys.Concat(generated.LiteralZeros).Select(Normalize));
        var keyParts = KeyPart().Matches(request.IdempotencyKey).Select(static match => Normalize(match.Value)).ToList();
        if (zeroNames.Count == 0 && request.InputJson != "0" && !keyParts.Contains("0")) return;
        var unsavedKeys = db.ChangeTracker.Entries().Where(static entry => entry.State == EntityState.Added)
            .SelectMany(static entry => entry.Properties).Where(static value => value.IsTemporary && value.Metadata.IsPrimaryKey())
            .Select(static value => value.Metadata).Distinct();
        foreach (var key in unsavedKeys)
        {
            if (request.InputJson == "0" || zeroNames.Any(name => IsNamedAfter(key, name)) || HasZeroAsId(keyParts, key))
                throw GeneratedValues.CreateException(key);
        }
    }

    // For example, id, userId and newApplicationUserId are all named after ApplicationUser.Id, but parentId isn't.
    private static bool IsNamedAfter(IProperty key, string name)
    {
        var entity = key.DeclaringType.ClrType.Name;
        var fullName = key.Name.StartsWith(entity, StringComparison.OrdinalIgnoreCase) ? key.Name : entity + key.Name;
        return name.EndsWith(Normalize(fullName), StringComparison.Ordinal)
            || fullName.Index().Any(start => char.IsUpper(start.Item) && Normalize(fullName[start.Index..]) == name);
    }

    // The 0 in order:0 or reminder:0 identifies the job. In a key with another number, such as export:42:0, it is more likely an index.
    private static bool HasZeroAsId(List<string> parts, IProperty key) => parts.Index().Any(part => part.Item == "0"
        && (!parts.Exists(static other => other != "0" && other.Any(char.IsAsciiDigit))
            || (part.Index > 0 && IsNamedAfter(key, parts[part.Index - 1] + "ID"))));

    private static string Normalize(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToUpperInvariant();

    // Quotes inside a JSON string are escaped, so this pattern matches only member names.
    [GeneratedRegex("""
        "(?<name>[\w-]{0,100}id)s?":\s*(\[\s*)?(0\s*[,}\]]|"0"|"0{8}-0000-0000-0000-0{12}")
        """, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ZeroId();

    [GeneratedRegex("[0-9A-Za-z]+")]
    private static partial Regex KeyPart();
}
