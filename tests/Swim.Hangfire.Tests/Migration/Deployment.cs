using System.Runtime.CompilerServices;
using Hangfire.Common;
using Hangfire.Logging;
using Hangfire.Server;
using Hangfire.States;
using Hangfire.Storage;
using Swim.Client;
using Swim.Hangfire.Migration;
using Swim.Node;

namespace Swim.Hangfire.Tests.Migration;

/// <summary>An old storage with the old version's clients, and the new version of the application beside it.</summary>
internal sealed class Deployment : IAsyncDisposable
{
    public const int Waiting = 2200, WouldImport = 2202, Stays = 2241, Finished = 2204, RoundFailed = 2205, Remaining = 2207;

    private const string IdleServer = "old-server";

    public Deployment(OldStorages storages, string kind, CompatibilityLevel level = CompatibilityLevel.Version_180)
    {
        // An earlier test's application may have left its disposed logger factory behind.
        LogProvider.SetCurrentLogProvider(null);
        GlobalConfiguration.Configuration.SetDataCompatibilityLevel(level);
        Work.Runs.Clear();
        Work.Gate.Reset();
        Old = storages.New(kind);
        (OldJobs, OldRecurring) = (new BackgroundJobClient(Old), new RecurringJobManager(Old));
    }

    public JobStorage Old { get; }

    public BackgroundJobClient OldJobs { get; }

    public RecurringJobManager OldRecurring { get; }

    public TestHost New { get; private set; } = null!;

    public Task StartAsync(JobStorage? storage = null, Action<HangfireImportOptions>? configure = null) => StartAsync(
        storage ?? Old,
        swim => swim.ImportFromHangfire(options =>
        {
            options.Interval = TimeSpan.FromMilliseconds(100);
            configure?.Invoke(options);
        }));

    public async Task StartAsync(JobStorage storage, Action<SwimBuilder> choose, params string[] settings) => New = await TestHost.Build(
        services => choose(services.AddHangfire(hangfire => hangfire.UseStorage(storage)).AddSwimNode()
            .AddHangfireJobs(static options => options.Allow<TestHost>().Serve(4, "default", "mail"))),
        settings).StartAsync();

    public async Task StopAsync()
    {
        if (New is not null) await New.DisposeAsync();
        New = null!;
        LogProvider.SetCurrentLogProvider(null);
    }

    public BackgroundJobServer StartOldServer() => new(
        new BackgroundJobServerOptions
        {
            WorkerCount = 2,
            Activator = new JobActivator(),
            SchedulePollingInterval = TimeSpan.FromMilliseconds(100),
            ShutdownTimeout = Wait.Timeout,
        },
        Old);

    /// <summary>Registers a server that runs nothing, so that the import waits.</summary>
    public void HoldImport() =>
        InOld(static old => old.AnnounceServer(IdleServer, new ServerContext { Queues = ["default"], WorkerCount = 1 }));

    public void ReleaseImport() => InOld(static old => old.RemoveServer(IdleServer));

    public void InOld(Action<IStorageConnection> use)
    {
        using var old = Old.GetConnection();
        use(old);
    }

    public StateData OldState(string id)
    {
        using var old = Old.GetConnection();
        return old.GetStateData(id);
    }

    public bool HasMoved(string id) => OldStorage.IsMoved(OldState(id));

    public Dictionary<string, string>? OldRecurringJob(string id)
    {
        using var old = Old.GetConnection();
        return OldStorage.RecurringJobIn(old, id);
    }

    /// <summary>Makes a recurring job look as if no server had run since it was due.</summary>
    public void MakeOverdue(string id, DateTime due) => InOld(old => OldStorage.UpdateRecurringJob(
        old, id, new() { ["NextExecution"] = JobHelper.SerializeDateTime(due) }, JobHelper.ToTimestamp(due)));

    public string Failed(string name)
    {
        var id = OldJobs.Schedule(() => Work.Run(name, null), TimeSpan.FromDays(1));
        InOld(old => OldStorage.Apply(Old, old, id, new FailedState(new InvalidOperationException("It failed on Hangfire."))));
        return id;
    }

    /// <summary>Leaves a job as a killed worker would: fetched, and in the processing state. Its queue must be empty.</summary>
    public string Interrupted(string name, string queue)
    {
        var id = OldJobs.Create(() => Work.Run(name, null), new EnqueuedState(queue));
        using var timeout = new CancellationTokenSource(Wait.Timeout);
        InOld(old => Assert.Equal(id, old.FetchNextJob([queue], timeout.Token).JobId));
        OldJobs.ChangeState(id, NewProcessingState("killed", "1"));
        return id;
    }

    public List<string> Logged(int eventId) => [.. New.Log.Where(line => line.Id == eventId).Select(static line => line.Text)];

    public Task UntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "") => Wait.UntilAsync(
        condition,
        () => $"Still false: {text}\nRuns: {string.Join(", ", Work.Runs.Select(static run => run.Name).Take(50))}\n"
            + string.Join('\n', New.Log.Where(static line => line.Id is >= 2200 and < 2300).TakeLast(10)));

    public Task UntilLoggedAsync(int eventId) => UntilAsync(() => Logged(eventId).Count > 0, $"event {eventId} is logged");

    /// <summary>Waits until Swim has no queued or running job, and checks that exactly these jobs ran, once each.</summary>
    public async Task AssertRanAsync(params string[] names)
    {
        await UntilAsync(() => names.All(static name => Work.RunsOf(name).Count > 0));
        await UntilAsync(() => New.Monitor.GetStatistics() is { Enqueued: 0, Processing: 0 });
        Assert.Equal(names.Order(), Work.Runs.Select(static run => run.Name).Order());
    }

    public async ValueTask DisposeAsync()
    {
        Work.Gate.Set();
        await StopAsync();
        (Old as IDisposable)?.Dispose();
        Npgsql.NpgsqlConnection.ClearAllPools();
        GlobalConfiguration.Configuration.SetDataCompatibilityLevel(CompatibilityLevel.Version_110).UseSerializerSettings(null);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    private static extern ProcessingState NewProcessingState(string serverId, string workerId);
}
