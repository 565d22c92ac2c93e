using System.Diagnostics;

namespace Swim.Hangfire.Tests.Support;

internal static class Wait
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    public static async Task UntilAsync(Func<bool> condition, Func<string>? describe = null)
    {
        for (var begun = Stopwatch.GetTimestamp(); !condition(); await Task.Delay(20))
        {
            if (Stopwatch.GetElapsedTime(begun) > Timeout) Assert.Fail(describe?.Invoke() ?? "The condition didn't become true in time.");
        }
    }
}
