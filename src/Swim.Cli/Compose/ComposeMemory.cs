using System.Globalization;
using System.Text.RegularExpressions;

namespace Swim.Cli.Compose;

/// <summary>Parses the memory limit of a node's container.</summary>
internal static partial class ComposeMemory
{
    public const string Default = "1g";

    // The limit also has to hold the runtime, and the process of the health check.
    private const int MibMin = 256;

    /// <summary>Returns the limit in MiB. As in Docker, every unit is binary, so <c>1g</c>, <c>1GB</c> and <c>1Gi</c> are equal.</summary>
    public static int ReadMib(string text)
    {
        if (Size().Match(text) is not { Success: true, Groups: var parts })
            throw new BadInputException($"--memory '{text}' must be a number with the unit m or g, such as 512m or 2g.");
        var mib = decimal.Parse(parts["number"].ValueSpan, CultureInfo.InvariantCulture) * (parts["unit"].Value is "g" or "G" ? 1024 : 1);
        return mib >= MibMin ? (int)mib : throw new BadInputException($"--memory {text} is too small for a node. Use {MibMin}m or more.");
    }

    [GeneratedRegex(@"^\s*(?<number>[0-9]{1,6}(\.[0-9]{1,6})?)\s*(?<unit>[mMgG])[iI]?[bB]?\s*$")]
    private static partial Regex Size();
}
