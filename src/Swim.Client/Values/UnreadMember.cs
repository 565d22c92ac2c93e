namespace Swim.Client.Values;

/// <summary>
/// Specifies how strongly a type suggests that an unread member of stored JSON was renamed, as opposed to removed or ignored on purpose.
/// </summary>
internal enum RenameEvidence
{
    None,

    /// <summary>A member of the type gets no value, and either is required or could hold the stored value.</summary>
    Possible,

    /// <summary>In addition, at least as many of the type's members get no value as stored members are unread.</summary>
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

    /// <summary>Gets the JSON name of the member that gets no value, and so may be the new name. It is null without evidence.</summary>
    public string? Unfilled { get; init; }

    public bool IsArgument { get; init; }

    /// <summary>Gets a message that names both members, and says how to correct the code.</summary>
    public string Explanation => $"Nothing reads the stored member '{this}', while '{Unfilled}' gets no value. {Advice}";

    public string Advice => IsArgument
        ? "If you renamed the parameter, restore its name. If you removed it, keep it as an optional parameter."
        : "If you renamed the member, keep its stored name with [JsonPropertyName]. If you removed it, keep it with [JsonIgnore].";

    // The name is external input and ends up in logs, so it is truncated to one short line.
    public override string ToString() => $"{Owner}.{string.Concat(Name.EnumerateRunes().Take(NameLengthMax)).ReplaceLineEndings(" ")}";
}
