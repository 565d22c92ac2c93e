namespace Swim.Core.Workflows;

/// <summary>
/// An error message, or a part of one, with an optional "Did you mean" suggestion. The suggestion is kept separately so that clients can
/// use it as data, and is appended when the message is formatted.
/// </summary>
/// <param name="Text">The message without the suggestion.</param>
/// <param name="Meant">The suggested name, or an empty string if there is none.</param>
internal sealed record Wording(string Text, string Meant = "")
{
    /// <summary>True if there is neither text nor a suggestion.</summary>
    public bool IsEmpty => Text.Length == 0 && Meant.Length == 0;

    /// <summary>Converts text to a message without a suggestion.</summary>
    public static implicit operator Wording(string text) => new(text);

    /// <summary>Concatenates two parts. Unless the second part is empty, its suggestion becomes that of the result.</summary>
    public static Wording operator +(Wording first, Wording second) => second.IsEmpty ? first : new($"{first}{second.Text}", second.Meant);

    /// <summary>Creates a part that only suggests the given name. It is empty if there is no name.</summary>
    public static Wording Asking(string? meant) => new("", meant ?? "");

    /// <summary>Creates a part that suggests the candidate that is most similar to a wrong name, if any is similar.</summary>
    public static Wording Near(string wrong, IEnumerable<string> candidates) => Asking(NearestName.Of(wrong, candidates));

    /// <summary>Returns the whole message, including the suggestion.</summary>
    public override string ToString() => Text + NearestName.Asking(Meant);
}
