using System.Collections.Concurrent;
using System.Diagnostics;
using Swim.Client.Jobs;

namespace Swim.Chaos;

/// <summary>
/// Uses three instances before, during and after one partition that cuts the last of them off, and then counts what the ledger has.
/// </summary>
/// <remarks>
/// It takes turns with the script through files in <paramref name="folder"/>. It creates <c>prepared</c>, and waits for <c>cut</c>. Later
/// it creates <c>observed</c>, and the script ends the partition. A wait that times out throws.
/// </remarks>
/// <param name="instances">The instances. The first two are the majority.</param>
/// <param name="ledger">The ledger that the instances write to.</param>
/// <param name="folder">A folder for this partition, whose name begins the names of its jobs.</param>
/// <param name="notice">The time within which an instance must notice that it is cut off.</param>
/// <param name="timeout">The limit for each wait.</param>
internal sealed class Isolation(IReadOnlyList<Instance> instances, Ledger ledger, string folder, TimeSpan notice, TimeSpan timeout)
{
    // Each instance has about a third of the keys, limits and schedules, so some of this many almost certainly depend on the isolated one.
    private const int Samples = 12;
    private const int FewSamples = 3;

    // The stored jobs become due over this time.
    private static readonly TimeSpan Spread = TimeSpan.FromSeconds(3);

    // A job is acknowledged when two instances have it. The third gets it within this time. The script needs as long to cut.
    private static readonly TimeSpan ReactionTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly string _prefix = $"{Path.GetFileName(folder)}_";
    private readonly ConcurrentBag<Errand> _mustRun = [];
    private readonly ConcurrentDictionary<Errand, DateTimeOffset> _cancelledAt = [];

    /// <summary>True if the instances have <c>DecideAloneAfter = 0</c>, so that the isolated one is expected to run stored jobs.</summary>
    public required bool DecidesAlone { get; init; }

    /// <summary>How long the partition lasts after all expected jobs have run, so that unexpected ones can.</summary>
    public required TimeSpan Observation { get; init; }

    private Instance Majority => instances[0];

    private Instance Minority => instances[^1];

    private IEnumerable<ErrandStart> Starts => ledger.Read().SelectMany(static entries => entries)
        .Where(entry => entry.Order.StartsWith(_prefix, StringComparison.Ordinal)).Select(ErrandStart.Of);

    /// <summary>Prints lines of the form <c>NAME COUNT</c>.</summary>
    public async Task RunAsync()
    {
        await PrepareClusterAsync();
        var (due, doomed) = await StoreJobsInTimeAsync();
        await SignalAsync("prepared");
        await WaitAsync("the partition begins", () => File.Exists(Path.Combine(folder, "cut")));
        var from = DateTimeOffset.UtcNow + notice;

        await Task.WhenAll(Task.Delay(notice), Task.WhenAll(doomed[..^1].Select(CancelOnMajorityAsync)));
        await Task.WhenAll(CancelOnMinorityAsync(doomed[^1]), EnqueueOnBothSidesAsync());
        var wrongAnswers = await CountWrongAnswersAsync();
        await WaitForBothSidesAsync(from);
        await WaitAsync("all stored jobs are due", () => DateTimeOffset.UtcNow > due + Spread);
        await Task.Delay(Observation);
        var check = new IsolationCheck(Minority.Name, from, DateTimeOffset.UtcNow, _cancelledAt);
        await SignalAsync("observed");

        await WaitAsync("every acknowledged job has run", () => !_mustRun.Except(Starts.Select(static start => start.Errand)).Any());
        await EachAsync(Samples, number => Majority.RepeatAsync(jobs => jobs.RemoveScheduleIfExistsAsync(ScheduleOf(number).Name)));
        await Task.Delay(Observation);
        foreach (var (name, count) in check.Count(Starts)) Console.WriteLine($"{name} {count}");
        Console.WriteLine($"wrong_answers {wrongAnswers}");
    }

    private static Task EachAsync(int count, Func<int, Task> act) => Task.WhenAll(Enumerable.Range(0, count).Select(act));

    private Errand NewErrand(ErrandKind kind, string name) => new(kind, $"{_prefix}{kind}-{name}");

    private Errand ScheduleOf(int number) => NewErrand(ErrandKind.Recurring, $"{number}");

    private Instance InstanceOf(int number) => instances[number % instances.Count];

    private Task<JobInfo> EnqueueAsync(Instance instance, Errand errand, JobOptions? options = null)
    {
        _mustRun.Add(errand with { Sender = "" });
        return instance.EnqueueAsync(errand, options);
    }

    // A job with a key runs only with a majority, so these show that every instance has recovered from an earlier partition.
    private async Task PrepareClusterAsync()
    {
        var probes = instances.Select(instance => NewErrand(ErrandKind.Keyed, $"before-{instance.Name}")).ToList();
        await EachAsync(probes.Count, number => EnqueueAsync(instances[number], probes[number], new() { Key = probes[number].Name }));
        await WaitAsync("every instance has a majority", () => !probes.Except(Starts.Select(static start => start.Errand)).Any());
        await EachAsync(Samples, number => Majority.RepeatAsync(async jobs =>
        {
            var (errand, options) = (ScheduleOf(number), new ScheduleOptions { Overlap = ScheduleOverlap.Allow });
            await jobs.SetScheduleAsync<Errands>(errand.Name, "@every 3s", errands => errands.Recur(errand, SwimJob.Tick), options);
            return true;
        }));
    }

    // Jobs that are due before the isolated instance must have noticed show nothing. So a slow machine stores more, with a later time.
    private async Task<(DateTimeOffset Due, (Errand Errand, JobInfo Job)[] Doomed)> StoreJobsInTimeAsync()
    {
        for (var (round, lead) = (0, Spread); lead < timeout; round++, lead *= 2)
        {
            var due = DateTimeOffset.UtcNow + lead + notice;
            var doomed = await StoreJobsAsync(round, due);
            await Task.Delay(ReactionTime);
            if (DateTimeOffset.UtcNow + ReactionTime + notice <= due) return (due, doomed);
        }

        throw new TimeoutException("the jobs couldn't be stored before they were due");
    }

    // Returns the jobs that are to be cancelled. Half of them have keys. The last is due last, and has none.
    private async Task<(Errand Errand, JobInfo Job)[]> StoreJobsAsync(int round, DateTimeOffset due)
    {
        var doomed = Task.WhenAll(Enumerable.Range(0, Samples).Select(async number =>
        {
            var errand = NewErrand(ErrandKind.Cancelled, $"{round}-{number}");
            return (errand, await InstanceOf(number).EnqueueAsync(errand, At(number) with { Key = number % 2 == 0 ? errand.Name : null }));
        }));
        await Task.WhenAll(StoreAsync(ErrandKind.Stored), StoreAsync(ErrandKind.Limited), doomed);
        return await doomed;

        Task StoreAsync(ErrandKind kind) =>
            EachAsync(Samples, number => EnqueueAsync(InstanceOf(number), NewErrand(kind, $"{round}-{number}"), At(number)));

        JobOptions At(int number) => new() { At = due + (Spread * number / Samples) };
    }

    // A job that has already run can't be cancelled by its key. The script requires that some cancellations came in time.
    private async Task CancelOnMajorityAsync((Errand Errand, JobInfo Job) doomed)
    {
        var isCancelled = await Majority.RepeatAsync(async jobs =>
        {
            if (doomed.Job.Key == doomed.Errand.Name) return await jobs.CancelByKeyAsync(doomed.Errand.Name);
            await jobs.CancelAsync(doomed.Job.Id);
            return true;
        });
        if (isCancelled) _cancelledAt[doomed.Errand] = DateTimeOffset.UtcNow;
    }

    // The call may throw. If it returns, the job must not start on the other side either.
    private async Task CancelOnMinorityAsync((Errand Errand, JobInfo Job) doomed)
    {
        if (await Minority.TryAsync(jobs => jobs.CancelAsync(doomed.Job.Id))) _cancelledAt[doomed.Errand] = DateTimeOffset.UtcNow;
    }

    private Task<JobInfo[]> EnqueueOnBothSidesAsync() => Task.WhenAll(
        from side in new[] { Majority, Minority }
        from number in Enumerable.Range(0, FewSamples)
        let contested = NewErrand(ErrandKind.Keyed, $"contested-{number}")
        let keyed = NewErrand(ErrandKind.Keyed, $"{side.Name}-{number}")
        from call in new[]
        {
            EnqueueAsync(side, NewErrand(ErrandKind.Plain, $"{side.Name}-{number}")),
            EnqueueAsync(side, NewErrand(ErrandKind.Limited, $"{side.Name}-{number}")),
            EnqueueAsync(side, contested with { Sender = side.Name }, new() { Key = contested.Name }),
            EnqueueAsync(side, keyed, new() { Key = keyed.Name, IfKeyExists = number == 0 ? KeyRule.SkipWhileOpen : default }),
        }
        select call);

    // The isolated instance can't know this job, so any answer about its key is wrong. It has to throw.
    private async Task<int> CountWrongAnswersAsync()
    {
        var errand = NewErrand(ErrandKind.Keyed, "unknown");
        await Majority.EnqueueAsync(errand, new() { Key = errand.Name, Delay = TimeSpan.FromDays(1) });
        var hasAnswered = await Task.WhenAll(
            Minority.TryAsync(jobs => jobs.FindAsync(errand.Name)), Minority.TryAsync(jobs => jobs.CancelByKeyAsync(errand.Name)));
        return hasAnswered.Count(static answered => answered);
    }

    private async Task WaitForBothSidesAsync(DateTimeOffset from)
    {
        await WaitAsync("both sides have run their plain jobs", () => CountOf(ErrandKind.Plain, Starts) == 2 * FewSamples);
        foreach (var kind in (ErrandKind[])[ErrandKind.Stored, ErrandKind.Keyed, ErrandKind.Limited, ErrandKind.Recurring])
            await WaitAsync($"the majority runs a job of the kind {kind}", () => CountOf(kind, StartsOf(isMinority: false)) > 0);
        if (DecidesAlone)
            await WaitAsync("the minority runs a stored job", () => CountOf(ErrandKind.Stored, StartsOf(isMinority: true)) > 0);

        IEnumerable<ErrandStart> StartsOf(bool isMinority) =>
            Starts.Where(start => start.At >= from && (start.Instance == Minority.Name) == isMinority);

        static int CountOf(ErrandKind kind, IEnumerable<ErrandStart> starts) =>
            starts.Select(static start => start.Errand).Distinct().Count(errand => errand.Kind == kind);
    }

    private Task SignalAsync(string name) => File.WriteAllTextAsync(Path.Combine(folder, name), "");

    private async Task WaitAsync(string what, Func<bool> condition)
    {
        var watch = Stopwatch.StartNew();
        while (!condition())
        {
            if (watch.Elapsed > timeout) throw new TimeoutException($"not within {timeout.TotalSeconds} s: {what}");
            await Task.Delay(Pause);
        }
    }
}
