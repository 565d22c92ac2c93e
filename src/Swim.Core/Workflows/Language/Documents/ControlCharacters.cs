namespace Swim.Core.Workflows.Documents;

/// <summary>Searches a text for what <see cref="char.IsControl(char)"/> accepts, without allocating.</summary>
internal static class ControlCharacters
{
    public static bool AreIn(ReadOnlySpan<char> text) => text.ContainsAnyInRange('\0', '\x1f') || text.ContainsAnyInRange('\x7f', '\x9f');
}
