namespace Swim.Client;

/// <summary>
/// Decides when a client that has failed over tries its embedded node again. Such a try is called a trial. Only one call per delay makes a
/// trial, and the delay grows exponentially, so a node that hangs slows down few calls. This class is thread-safe.
/// </summary>
internal sealed class Failback(TimeProvider clock)
{
    /// <summary>An embedded node comes first in its client's list of servers.</summary>
    public const int OwnServer = 0;

    private const int DelaySecondsMax = 16;

    private readonly Lock _lock = new();
    private volatile int _delaySeconds;
    private long _delayStartedAt;

    /// <summary>
    /// Returns the server for one step of a trial: first the embedded node, and then the others, starting with the current server.
    /// </summary>
    public static int ServerAt(int step, int current, int count) => step == 0 ? OwnServer : 1 + ((current + step - 2) % (count - 1));

    /// <summary>Returns true if this call should try the embedded node first.</summary>
    public bool TryBeginTrial()
    {
        lock (_lock)
        {
            if (clock.GetElapsedTime(_delayStartedAt).TotalSeconds < _delaySeconds) return false;
            _delaySeconds = Math.Min(2 * _delaySeconds, DelaySecondsMax);
            _delayStartedAt = clock.GetTimestamp();
            return true;
        }
    }

    public void OnFailure()
    {
        lock (_lock)
        {
            _delaySeconds = Math.Max(_delaySeconds, 1);
            _delayStartedAt = clock.GetTimestamp();
        }
    }

    public void OnResponse() => _delaySeconds = 0;
}
