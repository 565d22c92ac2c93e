namespace Swim.Client.Values;

/// <summary>
/// Specifies how strongly a type suggests that an unread member of stored JSON was renamed, as opposed to removed or ignored on purpose.
/// </summary>
internal enum RenameEvidence
{
    None,

    /// <summary>The number of the type's members that get no value equals the number of unread stored members.</summary>
    Weak,

    /// <summary>A required member of the type gets no value, and could hold the stored value.</summary>
    Strong,
}

/// <summary>
/// Identifies a member of stored JSON that deserialization drops. <paramref name="Owner"/> is the name of the type or handler that lacks
/// the member.
/// </summary>
internal readonly record struct UnreadMember(string Owner, string Name, RenameEvidence Evidence)
{
    private const int NameLengthMax = 64;

    // The name is external input and ends up in logs, so it is truncated to one short line.
    public override string ToString() => $"{Owner}.{string.Concat(Name.EnumerateRunes().Take(NameLengthMax)).ReplaceLineEndings(" ")}";
}
