using System.Collections.Concurrent;
using System.Globalization;
using Hangfire;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Hangfire;
using Swim.Node;

namespace Swim.Load;

/// <summary>
/// One Hangfire application, which runs on PostgreSQL or on Swim.Hangfire. Only its registration differs. The work
/// <c>burst/CALLERS/JOBS</c> lasts until every job has run, and <c>pool/CALLERS</c> lasts until every call has returned.
/// On Swim, <c>plain/CALLERS/JOBS</c> is a burst of jobs that don't use the adapter. <c>statistics</c> reads the dashboard's counts.
/// </summary>
public static class HangfireApplication
{
    private const int Workers = 16;

    private static readonly TimeSpan WorkTimeout = TimeSpan.FromMinutes(5);

    // Jobs are tracked by number, so that a job that runs twice can't hide a job that never runs.
    private static readonly ConcurrentDictionary<int, TaskCompletionSource> Waiting = new();

    private static int _lastNumber;

    /// <summary>The job.</summary>
    public static void Run(int number)
    {
        if (Waiting.TryRemove(number, out var done)) done.SetResult();
    }

    internal static Task ServeOnPostgreSqlAsync(string port) => ServeAsync(services => services
        .AddHangfire(hangfire => HangfireLoad.UsePostgreSql(hangfire, port))
        .AddHangfireServer(static server => server.WorkerCount = Workers));

    internal static Task ServeOnSwimAsync(string directory) => ServeAsync(services => services
        .AddHangfire(static _ => { })
        .AddSwimNode(node => (node.Data, node.GrpcPort) = (directory, 0))
        .AddTasks<PlainJobs>()
        .AddHangfireJobs(static options => options.Allow<Program>().Serve(Workers)));

    // The thread pool keeps its default minimum. Raising it would hide a starved node.
    private static async Task ServeAsync(Action<IServiceCollection> register)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Swim:Node:AllowUnsafeStorage"] = "true";
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddConsole(static log => log.LogToStandardErrorThreshold = LogLevel.Trace);
        register(builder.Services);
        using var host = builder.Build();
        await host.StartAsync();
        var client = host.Services.GetRequiredService<IBackgroundJobClient>();
        await Rounds.ServeAsync("hangfire", (work, _) => RunAsync(host.Services, client, work).WaitAsync(WorkTimeout));
        await host.StopAsync();
    }

    private static Task RunAsync(IServiceProvider services, IBackgroundJobClient client, string work)
    {
        return work.Split('/') switch
        {
            ["burst", var callers, var jobs] => BurstAsync(client, Parse(callers), Parse(jobs)),
            ["plain", var callers, var jobs] => PlainAsync(services.GetRequiredService<SwimClient>(), Parse(callers), Parse(jobs)),
            ["pool", var callers] => Task.WhenAll(Enumerable.Range(0, Parse(callers)).Select(_ => Task.Run(() => Enqueue(client, new())))),
            ["statistics"] => Task.Run(() => services.GetRequiredService<JobStorage>().GetMonitoringApi().GetStatistics()),
            _ => throw new ArgumentException($"There is no work '{work}'.", nameof(work)),
        };

        static int Parse(string number) => int.Parse(number, CultureInfo.InvariantCulture);
    }

    // Each caller has its own thread, and doesn't wait for a job to run before it enqueues the next.
    private static async Task BurstAsync(IBackgroundJobClient client, int callers, int count)
    {
        var jobs = Enumerable.Range(0, count).Select(static _ => new TaskCompletionSource()).ToArray();
        var unsent = new ConcurrentQueue<TaskCompletionSource>(jobs);
        await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => Task.Factory.StartNew(EnqueueAll, TaskCreationOptions.LongRunning)));
        await Task.WhenAll(jobs.Select(static job => job.Task));
        // Otherwise, the round would continue inside the job that ran last.
        await Task.Yield();

        void EnqueueAll()
        {
            while (unsent.TryDequeue(out var done)) Enqueue(client, done);
        }
    }

    private static async Task PlainAsync(SwimClient client, int callers, int count)
    {
        var jobs = Enumerable.Range(0, count).Select(static _ => new TaskCompletionSource()).ToArray();
        await Parallel.ForEachAsync(jobs, new ParallelOptions { MaxDegreeOfParallelism = callers }, async (done, cancellation) =>
        {
            var number = Track(done);
            await client.EnqueueAsync<PlainJobs>(plain => plain.Count(number), null, cancellation);
        });
        await Task.WhenAll(jobs.Select(static job => job.Task));
        await Task.Yield();
    }

    private static void Enqueue(IBackgroundJobClient client, TaskCompletionSource done)
    {
        var number = Track(done);
        client.Enqueue(() => Run(number));
    }

    private static int Track(TaskCompletionSource done)
    {
        var number = Interlocked.Increment(ref _lastNumber);
        Waiting[number] = done;
        return number;
    }

#pragma warning disable CA1822 // An application's handlers are methods of a service.
    internal sealed class PlainJobs
    {
        [SwimTask("load:count")]
        public void Count(int number) => Run(number);
    }
#pragma warning restore CA1822
}
