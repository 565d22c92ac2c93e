namespace Swim.Core.Workflows;

/// <summary>Searches text for the characters that <see cref="char.IsControl(char)"/> matches, without allocating.</summary>
internal static class ControlCharacters
{
    public static bool AreIn(ReadOnlySpan<char> text) => text.ContainsAnyInRange('\0', '\x1f') || text.ContainsAnyInRange('\x7f', '\x9f');
}
