namespace Swim.Core.Scheduling;

/// <summary>
/// A concurrency limit that adapts by additive increase and multiplicative decrease (AIMD), like TCP's congestion window. It grows with
/// successes and shrinks after transient failures. <c>LimitOwner</c> keeps one in memory for each adaptive concurrency key.
/// </summary>
internal sealed class AdaptiveLimit
{
    private const double InitialLimit = 4, DecreaseFactor = 0.7;

    private double _limit = InitialLimit;

    // The limit grows by one for each success until the first failure, and afterward by about one for each full window of successes.
    private bool _hasFailed;

    /// <summary>
    /// A number that increases with each decrease of the limit. Failures from an earlier era are ignored, so one burst of failures shrinks
    /// the limit only once.
    /// </summary>
    public int Era { get; private set; }

    public long LastUsedTicks { get; set; }

    public int CappedAt(int max) => Math.Min(max, Math.Max(1, (int)_limit));

    /// <summary>
    /// Adjusts the limit when a permit is released. <c>era</c> is the era in which the permit was granted, and <c>holderCount</c> includes
    /// that permit.
    /// </summary>
    public void Learn(AttemptHealth health, int era, int holderCount, int max)
    {
        if (health == AttemptHealth.Bad && era == Era)
        {
            (_limit, _hasFailed) = (Math.Max(1, Math.Min(_limit, max) * DecreaseFactor), true);
            Era++;
        }

        // The limit grows only while at least half of it is used, because unused capacity says nothing about what the service can handle.
        if (health == AttemptHealth.Good && 2 * holderCount >= CappedAt(max))
            _limit = Math.Min(max, _limit + (_hasFailed ? 1 / _limit : 1));
    }
}
