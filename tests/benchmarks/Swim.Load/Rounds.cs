using System.Diagnostics;
using System.Globalization;
using System.Runtime;
using System.Text.Json;

namespace Swim.Load;

/// <summary>
/// Runs rounds of load as its standard input asks. A line <c>WORK IN_FLIGHT SECONDS</c> is answered by a line of JSON. Each caller begins
/// its next workflow when it has seen the end of its last. With 0 seconds it runs one, and the growth of the live heap is measured.
/// <c>WORK+OTHER</c> measures the first work while 64 further callers run the other.
/// The line <c>metrics</c> asks for the node's metrics.
/// </summary>
internal static class Rounds
{
    private const int BackgroundCallers = 64;

    private static int _last;

    /// <summary>Says <c>ready</c> and <paramref name="address"/>, and serves until the input ends.</summary>
    public static async Task ServeAsync(string address, Func<string, int, Task> runOne, Func<string>? readMetrics = null)
    {
        Console.WriteLine($"ready {address}");
        // The console reads synchronously, which would take a thread of the pool.
        while (await Task.Factory.StartNew(Console.ReadLine, default, TaskCreationOptions.LongRunning, TaskScheduler.Default) is { } line)
        {
            if (line == "metrics" && readMetrics is not null)
            {
                Console.WriteLine(readMetrics());
                continue;
            }

            var words = line.Split(' ');
            var inFlight = int.Parse(words[1], CultureInfo.InvariantCulture);
            var length = TimeSpan.FromSeconds(double.Parse(words[2], CultureInfo.InvariantCulture));
            var works = words[0].Split('+');
            var background = works is [_, var other] ? RunAsync(number => runOne(other, number), BackgroundCallers, length) : null;
            var answer = await RunAsync(number => runOne(works[0], number), inFlight, length);
            if (background is not null) await background;
            Console.WriteLine(answer);
        }
    }

    private static async Task<string> RunAsync(Func<int, Task> runOne, int inFlight, TimeSpan length)
    {
        var live = LiveBytes();
        var compiled = JitInfo.GetCompilationTime();
        var allocated = GC.GetTotalAllocatedBytes();
        var paused = GC.GetTotalPauseDuration();
        var clock = Stopwatch.StartNew();
        var callers = Enumerable.Range(0, inFlight).Select(_ => Task.Run(() => CallAsync(runOne, clock, length)));
        var times = (await Task.WhenAll(callers)).SelectMany(static ofOne => ofOne).ToArray();
        var seconds = clock.Elapsed.TotalSeconds;
        Array.Sort(times);
        return JsonSerializer.Serialize(new
        {
            count = times.Length,
            seconds,
            p50Ms = times.ElementAtOrDefault(times.Length / 2),
            p99Ms = times.ElementAtOrDefault((int)(times.Length * 0.99)),
            maxMs = times.LastOrDefault(),
            compilingSeconds = (JitInfo.GetCompilationTime() - compiled).TotalSeconds,
            pausedSeconds = (GC.GetTotalPauseDuration() - paused).TotalSeconds,
            allocatedBytes = GC.GetTotalAllocatedBytes() - allocated,
            keptBytes = LiveBytes() - live,
        });

        long LiveBytes() => length == TimeSpan.Zero ? GC.GetTotalMemory(forceFullCollection: true) : 0;
    }

    private static async Task<List<double>> CallAsync(Func<int, Task> runOne, Stopwatch clock, TimeSpan length)
    {
        var times = new List<double>();
        for (var start = clock.Elapsed; start < length || times.Count == 0; start = clock.Elapsed)
        {
            await runOne(Interlocked.Increment(ref _last));
            times.Add((clock.Elapsed - start).TotalMilliseconds);
        }

        return times;
    }
}
