using System.Diagnostics.Metrics;
using Swim.Core.Api;

namespace Swim.Node.Observability;

/// <summary>
/// Turns counts by pool into a limited number of series. A pool that no longer has a count is reported as 0, because some collectors keep
/// the last value of a series that disappears. This class is thread-safe.
/// </summary>
/// <param name="combine">Combines the values of the pools that share a series. By default, they are added up.</param>
internal sealed class PoolSeries(Func<long, long, long>? combine = null)
{
    /// <summary>The maximum number of pools with a series of their own. The smallest pools beyond it share one.</summary>
    public const int PoolsMax = 200;

    private const string Other = AttentionCounts.OtherPools;

    private readonly Func<long, long, long> _combine = combine ?? (static (one, other) => one + other);
    private readonly Lock _gate = new();
    private List<string> _reported = [];
    private bool _hasOverflowed;

    /// <summary>Returns the current series. Idle pools give way to busy ones, so old names never crowd out a queue.</summary>
    public List<Measurement<long>> Measure(IReadOnlyDictionary<string, int> counts)
    {
        lock (_gate)
        {
            var ranked = _reported.Union(counts.Keys).OrderByDescending(counts.GetValueOrDefault).ToList();
            _reported = [.. ranked.Take(PoolsMax)];
            var series = _reported.ToDictionary(static pool => pool, pool => (long)counts.GetValueOrDefault(pool));
            var rest = ranked.Skip(PoolsMax).Select(pool => (long)counts.GetValueOrDefault(pool)).Aggregate(0L, _combine);
            _hasOverflowed |= rest > 0;
            if (_hasOverflowed) series[Other] = _combine(series.GetValueOrDefault(Other), rest);
            return [.. series.Select(static entry => NodeMetrics.Labelled(entry.Value, "pool", entry.Key))];
        }
    }
}
