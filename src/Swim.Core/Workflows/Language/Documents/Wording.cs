namespace Swim.Core.Workflows.Documents;

/// <summary>A message or a part of one, and the word that somebody probably meant. The question for that word ends the message.</summary>
/// <param name="Text">Without the question.</param>
/// <param name="Meant">Empty where nothing is near.</param>
public sealed record Wording(string Text, string Meant = "")
{
    /// <summary>True where it says nothing.</summary>
    public bool IsEmpty => Text.Length == 0 && Meant.Length == 0;

    /// <summary>Text that suggests nothing.</summary>
    public static implicit operator Wording(string text) => new(text);

    /// <summary>One after the other; the last one's suggestion counts.</summary>
    public static Wording operator +(Wording first, Wording second) => second.IsEmpty ? first : new($"{first}{second.Text}", second.Meant);

    /// <summary>Only the question for that word; nothing for none.</summary>
    public static Wording Asking(string? meant) => new("", meant ?? "");

    /// <summary>The question for the candidate that is nearest to a wrong word, if one is near.</summary>
    public static Wording Near(string wrong, IEnumerable<string> candidates) => Asking(NearestName.Of(wrong, candidates));

    /// <summary>The whole message.</summary>
    public override string ToString() => Text + NearestName.Asking(Meant);
}
