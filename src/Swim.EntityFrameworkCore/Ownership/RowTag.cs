using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;

namespace Swim.EntityFrameworkCore.Ownership;

/// <summary>The kind of an outbox row. Each value is the character that separates the scope from the node in the row's tag.</summary>
internal enum RowKind
{
    /// <summary>The row's workflow hasn't been stored in the cluster yet.</summary>
    Waiting = '.',

    /// <summary>One node has stored the row's workflow, and the row is kept as the second copy until the workflow is replicated.</summary>
    Held = '+',

    /// <summary>The row has no workflow. It only announces that the node uses this database.</summary>
    Announcement = '=',
}

/// <summary>
/// Identifies the cluster and node that an outbox row belongs to, because several clusters may share a database. The scope is a hash of the
/// cluster's name and environment. The tag is stored as the first word of <see cref="SwimOutboxRow.Aliases"/>, because a new column would
/// need a migration. All tags have the same length, so that SQL can compare and replace them.
/// </summary>
internal sealed partial record RowTag(string Scope, RowKind Kind, string Node)
{
    public const int Length = 26;

    /// <summary>The node ID in the tag of a writer that hasn't reached a node yet.</summary>
    public const string NoNode = "0000000000000000";

    /// <summary>Hashes the names of a cluster and an environment. The cluster is null if the application doesn't know it yet.</summary>
    public static string ScopeOf(string? cluster, string environment) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{cluster}\n{environment.ToUpperInvariant()}")), 0, 4);

    /// <summary>Returns the tag at the start of a row's aliases, or null if there is none.</summary>
    public static RowTag? Parse(string? aliases) =>
        aliases is not null && TagPattern().IsMatch(aliases) ? new RowTag(aliases[1..9], (RowKind)aliases[9], aliases[10..Length]) : null;

    public static string AliasesWithoutTag(string? aliases) => Parse(aliases) is null ? aliases ?? "" : aliases![Length..].TrimStart();

    /// <summary>Returns the aliases with this tag instead of any existing tag, or null if the result is too long for the column.</summary>
    public string? TryApplyTo(string? aliases, DbContext db)
    {
        var tagged = $"{this} {AliasesWithoutTag(aliases)}".TrimEnd();
        var limit = db.Model.FindEntityType(typeof(SwimOutboxRow))!.FindProperty(nameof(SwimOutboxRow.Aliases))?.GetMaxLength();
        return limit > 0 && tagged.Length > limit ? null : tagged;
    }

    public override string ToString() => $"@{Scope}{(char)Kind}{Node}";

    [GeneratedRegex("^@[0-9a-f]{8}[.+=][0-9a-f]{16}")]
    private static partial Regex TagPattern();
}
