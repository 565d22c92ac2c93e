using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Swim.Client;

namespace Swim.Chaos;

/// <summary>
/// The clients of a soak that do more than submit. Each plays its story again and again until SIGTERM, whatever the fault is. For each
/// play it prints a line <c>NAME held|excused|broken</c>.
/// </summary>
internal sealed class Stories(IReadOnlyList<ServerAddress> servers, string folder, TimeSpan grace)
{
    private const int RestMsMax = 20_000;

    // A large value needs most of this time on a thin link.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(15);

    public async Task RunAsync()
    {
        using var ending = new Ending();
        using var callers = new Callers(servers, CallTimeout);
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton<IHostLifetime, UntilStopped>();
        builder.Services.AddSwimWorker([servers[0].ToString()]).AddTask(StubbornStories.Tool, StubbornStories.ChargeAsync, attempts: 3);
        using var worker = builder.Build();
        await worker.StartAsync();
        await Task.WhenAll(All().Select(story => RepeatAsync(callers, story.Key, story.Value, ending.Token)));
        await worker.StopAsync();
    }

    private Dictionary<string, Func<Play, Task>> All() => new()
    {
        ["delay"] = WorkStories.DelayAsync,
        ["batch"] = WorkStories.BatchAsync,
        ["large"] = WorkStories.LargeAsync,
        ["concurrency"] = LimitStories.ConcurrencyAsync,
        ["rate"] = LimitStories.RateAsync,
        ["breaker"] = LimitStories.BreakerAsync,
        ["cancel"] = ActStories.CancelAsync,
        ["retry"] = ActStories.RetryAsync,
        ["pause"] = ActStories.PauseAsync,
        ["delete"] = ActStories.DeleteAsync,
        ["stubborn-program"] = StubbornStories.ProgramAsync,
        ["stubborn-handler"] = StubbornStories.HandlerAsync,
        ["key-a"] = new KeyStory("a", changesDocument: false, grace).PlayAsync,
        ["key-b"] = new KeyStory("b", changesDocument: false, grace).PlayAsync,
        ["key-c"] = new KeyStory("c", changesDocument: true, grace).PlayAsync,
    };

    private async Task RepeatAsync(Callers callers, string name, Func<Play, Task> story, CancellationToken end)
    {
        // This line gives a story its place in the scorecard even if no play of it ends.
        Console.WriteLine($"{name} begun");
        for (var number = 0; !end.IsCancellationRequested; number++)
        {
            var play = new Play(callers, new Conditions(folder), $"{name}-{number}", Path.Combine(folder, "sink"), end);
            try
            {
                await story(play);
                Console.WriteLine($"{name} {(play.IsExcused ? "excused" : "held")}");
                await Task.Delay(Random.Shared.Next(RestMsMax), end);
            }
            catch (OperationCanceledException) when (end.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure) when (failure is BrokenPromiseException or SwimException)
            {
                Console.WriteLine($"{name} broken");
                await Console.Error.WriteLineAsync($"{play.Tag} is broken: {failure.Message}");
                return;
            }
        }
    }

    // The usual lifetime would stop the worker at SIGTERM, while the last plays still need it.
    private sealed class UntilStopped : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
