using Swim.Core.Planning.Health;

namespace Swim.Core.Planning.Limits;

/// <summary>A limit that grows with good ends and is cut by bad ones, as the window of TCP is. In memory only.</summary>
internal sealed class LearnedLimit
{
    private const double Start = 4, Cut = 0.7;

    private double _limit = Start;
    private bool _hasFailed;

    /// <summary>Grows with each cut. One burst of failures must not cut it fifty times.</summary>
    public int Era { get; private set; }

    public long UsedTicks { get; set; }

    public int Within(int max) => Math.Min(max, Math.Max(1, (int)_limit));

    /// <summary>A permit that was granted in that era is released, while so many were held with it.</summary>
    public void Learn(AttemptHealth health, int era, int held, int max)
    {
        if (health == AttemptHealth.Bad && era == Era)
        {
            (_limit, _hasFailed) = (Math.Max(1, Math.Min(_limit, max) * Cut), true);
            Era++;
        }

        // What is not used says nothing of what the service can take.
        if (health == AttemptHealth.Good && 2 * held >= Within(max)) _limit = Math.Min(max, _limit + (_hasFailed ? 1 / _limit : 1));
    }
}
