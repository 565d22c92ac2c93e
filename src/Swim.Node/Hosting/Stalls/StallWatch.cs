using Swim.Core.Cells;

namespace Swim.Node.Hosting.Stalls;

/// <summary>
/// Detects from periodic samples how long a loop has been stuck on one input, and which workflow or schedule it is processing. It counts
/// samples instead of time. A suspended process or a debugger's breakpoint also stops the sampling thread, and so doesn't look like a
/// stall.
/// </summary>
internal sealed class StallWatch
{
    private readonly Dictionary<Subject, int> _seen = [];
    private long _steps;
    private long _passed;

    /// <summary>The number of consecutive samples that have found the loop in the same input.</summary>
    public int Looks { get; private set; }

    /// <summary>The workflow or schedule that was being processed in more than half of those samples, or null if there is none.</summary>
    public Subject? Culprit => _seen.Where(seen => 2 * seen.Value > Looks).Select(static seen => (Subject?)seen.Key).FirstOrDefault();

    /// <summary>
    /// Takes one sample. <paramref name="steps"/> is <see cref="InputLoop.Steps"/>, which is even between inputs. The other arguments come
    /// from <see cref="InHand"/>: the current subject, and a counter that advances during a long but healthy input.
    /// </summary>
    public void Look(long steps, Subject inHand = default, long passed = 0)
    {
        if (steps != _steps || passed != _passed || long.IsEvenInteger(steps))
        {
            (_steps, _passed, Looks) = (steps, passed, 0);
            _seen.Clear();
            return;
        }

        Looks++;
        if (inHand != default) _seen[inHand] = _seen.GetValueOrDefault(inHand) + 1;
    }
}
