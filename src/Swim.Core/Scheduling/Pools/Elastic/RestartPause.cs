namespace Swim.Core.Pools.Elastic;

/// <summary>How long to wait before a program that failed is started again. The pause doubles with each failure in a row.</summary>
public sealed class RestartPause
{
    private static readonly TimeSpan First = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(30);

    private TimeSpan _next = First;

    /// <summary>
    /// The pause after one more failure. A program that <paramref name="hadConnected"/> begins a new row: a task may have crashed it, and
    /// other tasks must not wait for that.
    /// </summary>
    public TimeSpan Next(bool hadConnected)
    {
        var pause = hadConnected ? First : _next;
        _next = 2 * pause < Longest ? 2 * pause : Longest;
        return pause;
    }
}
