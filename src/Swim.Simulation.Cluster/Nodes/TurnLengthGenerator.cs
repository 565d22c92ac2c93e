using Swim.Core.Primitives;

namespace Swim.Simulation.Nodes;

/// <summary>
/// Chooses random lengths for the turns (batches of inputs) of one simulated process. A real loop batches the inputs that arrived while it
/// was busy. To get the same effect, a simulated turn stays open for a random time or number of inputs.
/// </summary>
internal sealed class TurnLengthGenerator(Prng prng)
{
    private const int InputsMax = 64;
    private static readonly TimeSpan TimeMax = TimeSpan.FromMilliseconds(2);

    private int _inputsLeft;

    /// <summary>The number of turns that have ended.</summary>
    public long Number { get; private set; }

    /// <summary>
    /// Records an input, and returns the time after which the turn should end. Zero means now, and null means that the end is already
    /// scheduled.
    /// </summary>
    public TimeSpan? OnInput()
    {
        if (_inputsLeft > 0) return --_inputsLeft == 0 ? TimeSpan.Zero : null;
        // This input starts a turn. Half of all turns (500 in 1,000) have a single input, as on a lightly loaded node.
        _inputsLeft = prng.Chance(500) ? 0 : prng.Next(InputsMax);
        return _inputsLeft == 0 ? TimeSpan.Zero : prng.Between(TimeSpan.Zero, TimeMax);
    }

    public void End()
    {
        _inputsLeft = 0;
        Number++;
    }
}
