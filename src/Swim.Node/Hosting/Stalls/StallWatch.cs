using Swim.Core.Cells;

namespace Swim.Node.Hosting.Stalls;

/// <summary>
/// Tells from looks at a loop how long it has been at one input, and at what. It counts looks and not time: a process that was suspended,
/// or a debugger's breakpoint, stops the one who looks too.
/// </summary>
internal sealed class StallWatch
{
    private readonly Dictionary<Subject, int> _seen = [];
    private long _steps;

    /// <summary>How many looks in a row have found the same input.</summary>
    public int Looks { get; private set; }

    /// <summary>What was in hand at most of those; null for nothing.</summary>
    public Subject? Culprit => _seen.Where(seen => 2 * seen.Value > Looks).Select(static seen => (Subject?)seen.Key).FirstOrDefault();

    /// <summary>One look; <paramref name="steps"/> is <see cref="InputLoop.Steps"/>.</summary>
    public void Look(long steps, Subject inHand)
    {
        if (steps != _steps || long.IsEvenInteger(steps))
        {
            (_steps, Looks) = (steps, 0);
            _seen.Clear();
            return;
        }

        Looks++;
        if (inHand != default) _seen[inHand] = _seen.GetValueOrDefault(inHand) + 1;
    }
}
