namespace Swim.Node.Web;

/// <summary>
/// Parses and formats names, such as job keys and namespaces, in the dashboard's input fields and links. Surrounding spaces usually come
/// from pasting, so they are ignored. A name that really has them is put in double quotes. Quotes around any other name are part of the
/// name.
/// </summary>
internal static class TypedName
{
    public static string Parse(string text)
    {
        text = text.Trim();
        return NeedsQuotes(text) ? text[1..^1] : text;
    }

    public static string Format(string name) => NeedsQuotes(name) ? $"\"{name}\"" : name;

    // A name that itself looks like a quoted one needs another pair.
    private static bool NeedsQuotes(ReadOnlySpan<char> name)
    {
        while (name is ['"', .., '"']) name = name[1..^1];
        return name.Trim().Length != name.Length;
    }
}
