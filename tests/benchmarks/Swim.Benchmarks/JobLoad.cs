using System.Collections.Concurrent;
using System.Diagnostics;

namespace Swim.Benchmarks;

/// <summary>Eight callers that run one job after the other, with a pause, while a node does something else.</summary>
internal sealed class JobLoad : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(30);

    private readonly ConcurrentBag<TimeSpan> _times = [];
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Task _callers;
    private volatile bool _isStopped;

    public JobLoad(Func<ValueTask> runJob) => _callers = Task.WhenAll(Enumerable.Range(0, 8).Select(_ => CallAsync(runJob)));

    public int Ended => _times.Count;

    /// <summary>Goes on until something holds. Gives how long that took, and the jobs meanwhile.</summary>
    public async Task<Measure[]> UntilAsync(string part, Func<Task<bool>> holds)
    {
        while (!_isStopped && !await holds())
        {
            if (_watch.Elapsed > Patience) throw new TimeoutException($"The part {part} does not end.");
            await Task.Delay(500);
        }

        var time = _watch.Elapsed;
        _isStopped = true;
        await _callers;
        var times = new Distribution([.. _times]);
        return
        [
            new($"{part}/time", time.TotalSeconds, "s", Better.Lower),
            new($"{part}/jobs_meanwhile", Ended, "", Better.Higher),
            new($"{part}/job/p99", times.At(0.99), "ms", Better.Lower),
            new($"{part}/job/max", times.At(1), "ms", Better.Lower, 5_000),
        ];
    }

    public void Dispose() => _isStopped = true;

    private async Task CallAsync(Func<ValueTask> runJob)
    {
        try
        {
            while (!_isStopped)
            {
                var began = Stopwatch.GetTimestamp();
                await runJob();
                _times.Add(Stopwatch.GetElapsedTime(began));
                await Task.Delay(50);
            }
        }
        finally
        {
            // A job that fails stops the others.
            _isStopped = true;
        }
    }
}
