namespace Swim.Client;

/// <summary>
/// Remembers that new work was rejected, for a health check. It observes the rejections instead of their causes, so it also covers causes
/// that lie on another node or affect only some of the work. This class is thread-safe.
/// </summary>
internal sealed class RejectionMonitor(TimeProvider clock)
{
    private static readonly TimeSpan ReportedFor = TimeSpan.FromSeconds(30);

    // Transient rejections are reported once they have continued for `StreakMin`, without a gap of `GapMax`.
    private static readonly TimeSpan StreakMin = TimeSpan.FromSeconds(5), GapMax = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private (long First, long Last)? _streak;
    private (long Timestamp, string Code, string Message)? _latest;

    /// <summary>Describes the latest rejection, or is null if there was none in the last 30 seconds.</summary>
    public string? Problem
    {
        get
        {
            lock (_gate)
            {
                return _latest is var (timestamp, code, message) && clock.GetElapsedTime(timestamp) < ReportedFor
                    ? $"New work was rejected with {code} in the last {ReportedFor.TotalSeconds} seconds. {message}"
                    : null;
            }
        }
    }

    public void Add(string code, string message)
    {
        lock (_gate) _latest = (clock.GetTimestamp(), code, message);
    }

    /// <summary>Records a rejection that a client's retries usually overcome.</summary>
    public void AddTransient(string code, string message)
    {
        lock (_gate)
        {
            var now = clock.GetTimestamp();
            var first = _streak is { } streak && clock.GetElapsedTime(streak.Last, now) < GapMax ? streak.First : now;
            _streak = (first, now);
            if (clock.GetElapsedTime(first, now) >= StreakMin) _latest = (now, code, message);
        }
    }
}
