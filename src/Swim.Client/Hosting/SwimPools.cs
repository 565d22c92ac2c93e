namespace Swim.Client;

/// <summary>Provides access to the options of each pool by name.</summary>
/// <remarks>
/// A pool is a group of handlers whose names have the same prefix. For example, <c>video:encode</c> is in the pool <c>video</c>. See
/// docs/guide/concurrency.md.
/// </remarks>
public sealed class SwimPools
{
    // The comparer ignores case, because configuration keys do.
    private readonly Dictionary<string, SwimPoolOptions> _byName = new(StringComparer.OrdinalIgnoreCase);

    internal SwimPools()
    {
    }

    /// <summary>Gets the options for the specified pool, creating them if necessary.</summary>
    /// <param name="name">The case-insensitive pool name.</param>
    /// <returns>The pool's options.</returns>
    public SwimPoolOptions this[string name]
    {
        get
        {
            ArgumentNullException.ThrowIfNull(name);
            return _byName.TryGetValue(name, out var pool) ? pool : _byName[name] = new SwimPoolOptions();
        }
    }

    internal int? SlotsOf(string pool) => _byName.GetValueOrDefault(pool)?.Slots;

    internal IEnumerable<string> Validate() => _byName.Where(static pool => pool.Value.Slots is { } slots && !IsValidSlotCount(slots))
        .Select(static pool => $"Pools[\"{pool.Key}\"].Slots ({pool.Value.Slots}) must be 1 to 10000.");

    /// <summary>Returns the configured pools that have no handlers. They aren't errors, as applications may share settings.</summary>
    internal IEnumerable<string> Except(IEnumerable<string> served) => _byName.Keys.Except(served, StringComparer.OrdinalIgnoreCase);

    private static bool IsValidSlotCount(int count) => count is >= 1 and <= 10_000;
}
