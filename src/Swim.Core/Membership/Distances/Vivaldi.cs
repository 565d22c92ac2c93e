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
    private const double EpsilonMs = 0.001;
    private const double RoundTripMsMax = 10_000;

    private readonly Queue<double> _recentErrorsMs = [];

    /// <summary>This node's current coordinate.</summary>
    public Coordinate Current { get; private set; } = Coordinate.Origin;

    /// <summary>
    /// Updates the coordinate with a round trip to the node at <paramref name="other"/>. Returns false, and keeps the coordinate, if the
    /// measurement or the result is out of range.
    /// </summary>
    public bool TryUpdate(Coordinate other, double roundTripMs)
    {
        if (roundTripMs is not (>= 0 and <= RoundTripMsMax)) return false;
        roundTripMs = Math.Max(roundTripMs, EpsilonMs);
        var errorMs = roundTripMs - Current.UnadjustedMsTo(other);
        var weight = Current.Error / Math.Max(Current.Error + other.Error, EpsilonMs);
        var error = Math.Min(
            Current.Error * (1 - ErrorWeight * weight) + Math.Abs(errorMs) / roundTripMs * ErrorWeight * weight, Coordinate.ErrorMax);
        Span<double> position = stackalloc double[Coordinate.Dimensions];
        Current.Components.CopyTo(position);
        var height = ApplyForce(position, Current.HeightMs, other, MoveWeight * weight * errorMs);
        ApplyGravity(position);
        if (Coordinate.TryCreate(position, height, error, UpdateAdjustment(other, roundTripMs)) is not { } moved) return false;
        Current = moved;
        return true;
    }

    // A positive force moves this node away from the other node. The height takes its share of the force, and the new height is returned.
    private double ApplyForce(Span<double> position, double height, Coordinate other, double forceMs)
    {
        Span<double> direction = stackalloc double[Coordinate.Dimensions];
        var length = UnitDirection(position, other.Components, direction);
        for (var i = 0; i < direction.Length; i++) position[i] += direction[i] * forceMs;
        return length <= EpsilonMs ? height : Math.Max(Coordinate.HeightMinMs, height + (height + other.HeightMs) * forceMs / length);
    }

    private static void ApplyGravity(Span<double> position)
    {
        var sum = 0.0;
        foreach (var component in position) sum += component * component;
        var length = Math.Sqrt(sum);
        if (length <= EpsilonMs) return;
        var pull = Math.Min(1, length / (GravityMs * GravityMs));
        for (var i = 0; i < position.Length; i++) position[i] -= position[i] * pull;
    }

    // Stores the unit vector from the other node in `direction`, and returns the distance. Two nodes at the same position separate in a
    // random direction.
    private double UnitDirection(ReadOnlySpan<double> from, ReadOnlySpan<double> other, Span<double> direction)
    {
        var length = Subtract(from, other, direction);
        var isSamePosition = length <= EpsilonMs;
        if (isSamePosition)
        {
            for (var i = 0; i < direction.Length; i++) direction[i] = prng.Next(2_000_001) / 1_000_000.0 - 1;
        }

        var norm = isSamePosition ? Math.Max(Norm(direction), EpsilonMs) : length;
        for (var i = 0; i < direction.Length; i++) direction[i] /= norm;
        return length;
    }

    private static double Subtract(ReadOnlySpan<double> from, ReadOnlySpan<double> other, Span<double> direction)
    {
        for (var i = 0; i < direction.Length; i++) direction[i] = from[i] - other[i];
        return Norm(direction);
    }

    private static double Norm(ReadOnlySpan<double> direction)
    {
        var sum = 0.0;
        foreach (var component in direction) sum += component * component;
        return Math.Sqrt(sum);
    }

    // Returns half the mean error of the recent predictions. Each of the two nodes in a round trip corrects its half.
    private double UpdateAdjustment(Coordinate other, double roundTripMs)
    {
        _recentErrorsMs.Enqueue(roundTripMs - Current.UnadjustedMsTo(other));
        if (_recentErrorsMs.Count > AdjustmentSamples) _recentErrorsMs.Dequeue();
        return _recentErrorsMs.Sum() / (2 * AdjustmentSamples);
    }
}
