using Swim.Core.Primitives;

namespace Swim.Simulation.Nodes;

/// <summary>
/// Draws how long the turns of one life are. A real loop joins the inputs that came while it was busy; here a turn stays open for a while,
/// and takes those that come.
/// </summary>
internal sealed class TurnLengths(Prng prng)
{
    private const int InputsMax = 64;
    private static readonly TimeSpan TimeMax = TimeSpan.FromMilliseconds(2);

    private int _inputsLeft;

    /// <summary>Counts the turns that have ended.</summary>
    public long Number { get; private set; }

    /// <summary>
    /// An input was taken in. Gives after how long the turn ends: zero for now, null where that is settled already.
    /// </summary>
    public TimeSpan? OnInput()
    {
        if (_inputsLeft > 0) return --_inputsLeft == 0 ? TimeSpan.Zero : null;
        // Half of them have one input, as on a node with little to do.
        _inputsLeft = prng.Chance(500) ? 0 : prng.Next(InputsMax);
        return _inputsLeft == 0 ? TimeSpan.Zero : prng.Between(TimeSpan.Zero, TimeMax);
    }

    public void End()
    {
        _inputsLeft = 0;
        Number++;
    }
}
