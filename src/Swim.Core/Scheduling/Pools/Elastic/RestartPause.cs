namespace Swim.Core.Scheduling;

/// <summary>
/// The exponential backoff before a program that failed is started again. The delay doubles with each consecutive failure.
/// </summary>
internal sealed class RestartPause
{
    private static readonly TimeSpan First = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(30);

    private TimeSpan _next = First;

    /// <summary>
    /// Returns the delay after another failure. If <paramref name="hadConnected"/> is true, the backoff starts over, because a task may
    /// have crashed the program, and other tasks must not wait for that.
    /// </summary>
    public TimeSpan Next(bool hadConnected)
    {
        var pause = hadConnected ? First : _next;
        _next = 2 * pause < Longest ? 2 * pause : Longest;
        return pause;
    }
}
