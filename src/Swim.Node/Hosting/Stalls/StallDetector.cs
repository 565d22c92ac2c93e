using Swim.Core.State;

namespace Swim.Node.Hosting.Stalls;

/// <summary>
/// Detects from periodic samples how long a loop has been stuck on one input, and which workflow or schedule it is processing. It counts
/// samples instead of time. A suspended process or a debugger's breakpoint also stops the sampling thread, and so doesn't look like a
/// stall.
/// </summary>
internal sealed class StallDetector
{
    private readonly Dictionary<Subject, int> _samplesBySubject = [];
    private long _steps;
    private long _progress;

    /// <summary>The number of consecutive samples that have found the loop in the same input.</summary>
    public int StalledSamples { get; private set; }

    /// <summary>The workflow or schedule that was being processed in more than half of those samples, or null if there is none.</summary>
    public Subject? Culprit =>
        _samplesBySubject.Where(entry => 2 * entry.Value > StalledSamples).Select(static entry => (Subject?)entry.Key).FirstOrDefault();

    /// <summary>
    /// Takes one sample. <paramref name="steps"/> is <see cref="InputLoop.Steps"/>, which is even between inputs. The other arguments come
    /// from <see cref="InHand"/>: the current subject, and a counter that advances during a long but healthy input.
    /// </summary>
    public void Sample(long steps, Subject current = default, long progress = 0)
    {
        if (steps != _steps || progress != _progress || long.IsEvenInteger(steps))
        {
            (_steps, _progress, StalledSamples) = (steps, progress, 0);
            _samplesBySubject.Clear();
            return;
        }

        StalledSamples++;
        if (current != default) _samplesBySubject[current] = _samplesBySubject.GetValueOrDefault(current) + 1;
    }
}
