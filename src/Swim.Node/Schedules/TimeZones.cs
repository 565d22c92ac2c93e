using System.Collections.Concurrent;
using System.Collections.Frozen;
using NodaTime;
using NodaTime.TimeZones;
using Swim.Core.Workflows.Documents;

namespace Swim.Node.Schedules;

/// <summary>A time zone under the name that schedules store and show.</summary>
internal sealed record NamedZone(string Name, DateTimeZone Rules);

/// <summary>The time zones that come with this program. All nodes of a version have the same, with or without tzdata and ICU.</summary>
internal static class TimeZones
{
    private const int NameLengthMax = 63;

    private static readonly NamedZone Utc = new("UTC", DateTimeZone.Utc);

    // Some machines have a second copy of all zones in these folders.
    private static readonly string[] Folders = ["posix/", "right/"];

    private static readonly ConcurrentDictionary<string, NamedZone> OfThisMachine = new(StringComparer.Ordinal);

    // From each spelling to the IANA name. An alias keeps its own name: who wrote Europe/Oslo does not want to read Europe/Berlin.
    private static readonly Lazy<FrozenDictionary<string, string>> Names = new(static () =>
    {
        var source = TzdbDateTimeZoneSource.Default;
        var names = source.GetIds().ToDictionary(static id => id, StringComparer.OrdinalIgnoreCase);
        foreach (var (windows, iana) in source.WindowsToTzdbIds) names.TryAdd(windows, source.CanonicalIdMap[iana]);
        return names.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);
    });

    /// <summary>The zone with that IANA or Windows name, in any letter case; null where there is none.</summary>
    public static NamedZone? Find(string name)
    {
        if (name.Length == 0 || name.Equals(Utc.Name, StringComparison.OrdinalIgnoreCase)) return Utc;
        var folder = Array.Find(Folders, one => name.StartsWith(one, StringComparison.Ordinal)) ?? "";
        return Names.Value.TryGetValue(name, out var id) || Names.Value.TryGetValue(name[folder.Length..].Replace(' ', '_'), out id)
            ? new NamedZone(id, DateTimeZoneProviders.Tzdb[id])
            : FindOnThisMachine(name);
    }

    /// <summary>What was probably meant by a name that is no zone, to end a message with.</summary>
    public static string Suggest(string name)
    {
        var known = DateTimeZoneProviders.Tzdb.Ids;
        var city = known.FirstOrDefault(one => one.EndsWith("/" + name.Replace(' ', '_'), StringComparison.OrdinalIgnoreCase));
        return NearestName.Suggest(city ?? name, known);
    }

    /// <summary>Serves for zones that are newer than this program. Null where the machine has none of that name.</summary>
    internal static NamedZone? FindOnThisMachine(string name)
    {
        // The zone of one machine is not that of the next.
        if (name == "localtime" || name.Length > NameLengthMax || !TimeZoneInfo.TryFindSystemTimeZoneById(name, out var found)) return null;
        return OfThisMachine.GetOrAdd(found.Id, id => new NamedZone(id, BclDateTimeZone.FromTimeZoneInfo(found)));
    }
}
