namespace Swim.Client.Enqueueing;

/// <summary>
/// Rejects keys that can't be stored unchanged. UTF-8 replaces half of a surrogate pair with U+FFFD, so different keys would collide.
/// </summary>
internal static class KeyText
{
    /// <exception cref="ArgumentException">The key contains half of a surrogate pair.</exception>
    public static void Validate(string kind, string name, string? key)
    {
        if (Utf16.IsWellFormed(key)) return;
        throw new ArgumentException($"The {kind} of {name} contains half of a surrogate pair, which can't be stored. Don't cut a string in "
            + "the middle of a character, and encode binary data as Base64.");
    }
}
