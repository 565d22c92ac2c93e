using System.Globalization;

namespace Swim.Chaos;

/// <summary>What a node told of a member, or of itself. In a file it is a line of these four words.</summary>
/// <param name="UnixMs">When it was told, by this machine's clock: that of the node may be wrong.</param>
/// <param name="Observer">The node that told it.</param>
/// <param name="What">The name of a <see cref="V1.MemberEventKind"/>.</param>
/// <param name="Subject">The node that it is about.</param>
internal sealed record Sighting(long UnixMs, string Observer, string What, string Subject)
{
    public static IReadOnlyList<Sighting> Read(string path) =>
    [
        .. File.ReadLines(path)
            .Select(static line => line.Split(' '))
            .Select(static words => new Sighting(long.Parse(words[0], CultureInfo.InvariantCulture), words[1], words[2], words[3])),
    ];

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{UnixMs} {Observer} {What} {Subject}");
}
