using System.Collections.Concurrent;
using System.Collections.Frozen;
using NodaTime;
using NodaTime.TimeZones;
using Swim.Core.Workflows;

namespace Swim.Node.Schedules;

/// <summary>A time zone, with the name under which schedules store and display it.</summary>
internal sealed record NamedZone(string Name, DateTimeZone Rules);

/// <summary>
/// Looks up time zones in the database that is embedded in Noda Time. All nodes of the same version therefore use the same rules, whether
/// or not their machines have tzdata and ICU.
/// </summary>
internal static class TimeZones
{
    private const int NameLengthMax = 63;

    private static readonly NamedZone Utc = new("UTC", DateTimeZone.Utc);

    // Some machines have a second copy of all zones under these prefixes.
    private static readonly string[] Folders = ["posix/", "right/"];

    private static readonly ConcurrentDictionary<string, NamedZone> SystemZones = new(StringComparer.Ordinal);

    // Maps each accepted name to an IANA name. An IANA alias keeps its own name, because a user who wrote Europe/Oslo doesn't expect to see
    // Europe/Berlin.
    private static readonly Lazy<FrozenDictionary<string, string>> IanaNames = new(static () =>
    {
        var source = TzdbDateTimeZoneSource.Default;
        var names = source.GetIds().ToDictionary(static id => id, StringComparer.OrdinalIgnoreCase);
        foreach (var (windows, iana) in source.WindowsToTzdbIds) names.TryAdd(windows, source.CanonicalIdMap[iana]);
        return names.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);
    });

    /// <summary>Returns the zone with this IANA or Windows name, ignoring case, or null if there is none.</summary>
    public static NamedZone? Find(string name)
    {
        if (name.Length == 0 || name.Equals(Utc.Name, StringComparison.OrdinalIgnoreCase)) return Utc;
        var folder = Array.Find(Folders, candidate => name.StartsWith(candidate, StringComparison.Ordinal)) ?? "";
        return IanaNames.Value.TryGetValue(name, out var id) || IanaNames.Value.TryGetValue(name[folder.Length..].Replace(' ', '_'), out id)
            ? new NamedZone(id, DateTimeZoneProviders.Tzdb[id])
            : FindSystemZone(name);
    }

    /// <summary>Returns a "did you mean" suggestion to append to the error message for an unknown zone.</summary>
    public static string Suggest(string name)
    {
        var known = DateTimeZoneProviders.Tzdb.Ids;
        var city = known.FirstOrDefault(candidate => candidate.EndsWith("/" + name.Replace(' ', '_'), StringComparison.OrdinalIgnoreCase));
        return NearestName.Suggest(city ?? name, known);
    }

    /// <summary>
    /// Looks up a zone in the operating system, for zones that are newer than the embedded database. Returns null if it isn't found.
    /// </summary>
    internal static NamedZone? FindSystemZone(string name)
    {
        // "localtime" is rejected, because it means a different zone on each machine.
        if (name == "localtime" || name.Length > NameLengthMax || !TimeZoneInfo.TryFindSystemTimeZoneById(name, out var systemZone))
            return null;
        return SystemZones.GetOrAdd(systemZone.Id, id => new NamedZone(id, BclDateTimeZone.FromTimeZoneInfo(systemZone)));
    }
}
