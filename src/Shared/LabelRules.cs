using System.Text;

#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>Validates a workflow's labels. A replay applies these rules to stored messages, so they must never become stricter.</summary>
internal static class LabelRules
{
    /// <summary>The maximum number of labels of a workflow.</summary>
    public const int CountMax = 32;

    /// <summary>The size limit for all labels together. It is small because one reply can list 1,000 workflows with their labels.</summary>
    public const int BytesMax = 2_048;

    /// <summary>Returns an error message, or null if the labels are valid. <paramref name="shorten"/> prepares a name for it.</summary>
    public static string? FindError(ReadOnlySpan<KeyValuePair<string, string>> labels, Func<string, string> shorten)
    {
        var bytes = 0L;
        foreach (var (name, value) in labels) bytes += Encoding.UTF8.GetByteCount(name) + Encoding.UTF8.GetByteCount(value ?? "");
        if (labels.Length > CountMax || bytes > BytesMax)
            return $"A workflow can have {CountMax} labels of {BytesMax} bytes together: remove or shorten some.";
        foreach (var (name, value) in labels)
        {
            if (value is null || !IsValid(name, value))
                return $"The label '{shorten(name)}' needs a name of letters, digits and _-./ and a value in one line.";
        }

        return null;
    }

    public static bool IsValid(ReadOnlySpan<char> name, ReadOnlySpan<char> value)
    {
        foreach (var character in name)
        {
            if (!char.IsLetterOrDigit(character) && character is not ('_' or '-' or '.' or '/')) return false;
        }

        return !name.IsEmpty && !value.ContainsAnyInRange('\0', '\x1f') && !value.ContainsAnyInRange('\x7f', '\x9f');
    }
}
