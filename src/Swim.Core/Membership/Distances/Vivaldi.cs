using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>
/// Maintains this node's network coordinate with the Vivaldi algorithm (Dabek et al. 2004, section 3.4, with its constants). Each measured
/// round trip acts like a spring that moves the coordinate toward or away from the peer. A weak gravity toward the origin keeps the whole
/// system from drifting, without distorting distances (Ledlie, Gardner, Seltzer 2007, section 5.2). It is used only by the membership loop.
/// </summary>
internal sealed class Vivaldi(Prng prng)
{
    private const double ErrorWeight = 0.25;
    private const double MoveWeight = 0.25;
    private const double GravityMs = 500;
    private const int AdjustmentSamples = 20;
    private const double LeastMs = 0.001;
    private const double RoundTripMsMax = 10_000;

    private readonly Queue<double> _misses = [];

    /// <summary>This node's current coordinate.</summary>
    public Coordinate Own { get; private set; } = Coordinate.Origin;

    /// <summary>
    /// Updates the coordinate with a round trip to the node at <paramref name="other"/>. Returns false, and keeps the coordinate, if the
    /// measurement or the result is out of range.
    /// </summary>
    public bool Move(Coordinate other, double tookMs)
    {
        if (tookMs is not (>= 0 and <= RoundTripMsMax)) return false;
        tookMs = Math.Max(tookMs, LeastMs);
        var miss = tookMs - Own.PlainMsTo(other);
        var weight = Own.Error / Math.Max(Own.Error + other.Error, LeastMs);
        var error = Math.Min(Own.Error * (1 - ErrorWeight * weight) + Math.Abs(miss) / tookMs * ErrorWeight * weight, Coordinate.ErrorMax);
        Span<double> place = stackalloc double[Coordinate.Dimensions];
        Own.Place.CopyTo(place);
        var height = Push(place, Own.HeightMs, other, MoveWeight * weight * miss);
        Fall(place);
        if (Coordinate.TryMake(place, height, error, AdjustmentWith(other, tookMs)) is not { } moved) return false;
        Own = moved;
        return true;
    }

    // A positive force moves this node away from the other node. The height takes its share of the force, and the new height is returned.
    private double Push(Span<double> place, double height, Coordinate other, double forceMs)
    {
        Span<double> way = stackalloc double[Coordinate.Dimensions];
        var length = Direction(place, other.Place, way);
        for (var i = 0; i < way.Length; i++) place[i] += way[i] * forceMs;
        return length <= LeastMs ? height : Math.Max(Coordinate.HeightMinMs, height + (height + other.HeightMs) * forceMs / length);
    }

    private static void Fall(Span<double> place)
    {
        var sum = 0.0;
        foreach (var component in place) sum += component * component;
        var length = Math.Sqrt(sum);
        if (length <= LeastMs) return;
        var pull = Math.Min(1, length / (GravityMs * GravityMs));
        for (var i = 0; i < place.Length; i++) place[i] -= place[i] * pull;
    }

    // Stores the unit vector from the other node in `direction`, and returns the distance. Two nodes at the same position separate in a
    // random direction.
    private double Direction(ReadOnlySpan<double> from, ReadOnlySpan<double> other, Span<double> way)
    {
        var length = Length(from, other, way);
        var isAnywhere = length <= LeastMs;
        if (isAnywhere)
        {
            for (var i = 0; i < way.Length; i++) way[i] = prng.Next(2_000_001) / 1_000_000.0 - 1;
        }

        var norm = isAnywhere ? Math.Max(Norm(way), LeastMs) : length;
        for (var i = 0; i < way.Length; i++) way[i] /= norm;
        return length;
    }

    private static double Length(ReadOnlySpan<double> from, ReadOnlySpan<double> other, Span<double> way)
    {
        for (var i = 0; i < way.Length; i++) way[i] = from[i] - other[i];
        return Norm(way);
    }

    private static double Norm(ReadOnlySpan<double> way)
    {
        var sum = 0.0;
        foreach (var part in way) sum += part * part;
        return Math.Sqrt(sum);
    }

    private double AdjustmentWith(Coordinate other, double tookMs)
    {
        _misses.Enqueue(tookMs - Own.PlainMsTo(other));
        if (_misses.Count > AdjustmentSamples) _misses.Dequeue();
        return _misses.Sum() / (2 * AdjustmentSamples);
    }
}
