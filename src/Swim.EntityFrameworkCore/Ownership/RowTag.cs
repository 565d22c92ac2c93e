using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;

namespace Swim.EntityFrameworkCore.Ownership;

/// <summary>What a row is. Each value is the character that stands between the scope and the node of its tag.</summary>
internal enum RowKind
{
    /// <summary>Its workflow has yet to be stored.</summary>
    Waiting = '.',

    /// <summary>The node has stored its workflow, and the row is the second copy.</summary>
    Held = '+',

    /// <summary>It has no workflow, and only shows that the node uses this database.</summary>
    Announcement = '=',
}

/// <summary>
/// Says whose a row is. It is the first word of <see cref="SwimOutboxRow.Aliases"/>, since a column would need a migration. Older relays
/// take it for a name that no handler has. All tags have one length, so that SQL can compare and replace them.
/// </summary>
internal sealed partial record RowTag(string Scope, RowKind Kind, string Node)
{
    public const int Length = 26;
    public const string NoNode = "0000000000000000";

    /// <summary>Hashes the names of a cluster and an environment. A program that does not know its cluster yet gives null.</summary>
    public static string ScopeOf(string? cluster, string environment) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{cluster}\n{environment.ToUpperInvariant()}")), 0, 4);

    /// <summary>Reads the tag at the start of a row's aliases, and gives null if there is none.</summary>
    public static RowTag? Of(string? aliases) =>
        aliases is not null && Form().IsMatch(aliases) ? new RowTag(aliases[1..9], (RowKind)aliases[9], aliases[10..Length]) : null;

    public static string NamesIn(string? aliases) => Of(aliases) is null ? aliases ?? "" : aliases![Length..].TrimStart();

    /// <summary>Gives the aliases with this tag in place of any other, or null where the model's column is too short for that.</summary>
    public string? PutInto(string? aliases, DbContext db)
    {
        var tagged = $"{this} {NamesIn(aliases)}".TrimEnd();
        var limit = db.Model.FindEntityType(typeof(SwimOutboxRow))!.FindProperty(nameof(SwimOutboxRow.Aliases))?.GetMaxLength();
        return limit > 0 && tagged.Length > limit ? null : tagged;
    }

    public override string ToString() => $"@{Scope}{(char)Kind}{Node}";

    [GeneratedRegex("^@[0-9a-f]{8}[.+=][0-9a-f]{16}")]
    private static partial Regex Form();
}
