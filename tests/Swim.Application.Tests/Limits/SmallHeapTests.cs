using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using Swim.Client.Workflows;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node;
using Xunit.Abstractions;

namespace Swim.Application.Tests.Limits;

/// <summary>Runs an application with an embedded node and a 256 MiB heap in a child process, and gives it more than fits.</summary>
public sealed class SmallHeapTests(ITestOutputHelper output)
{
    public const string Command = "small-heap";

    private static readonly SemaphoreSlim Loaded = new(0);

    [Fact, Trait("Speed", "Long")]
    public Task Slow_readers_never_exhaust_the_heap() => AssertChildSucceedsAsync("slow-readers", heapMib: 256);

    [Fact, Trait("Speed", "Long")]
    public Task Large_results_never_exhaust_the_heap() => AssertChildSucceedsAsync("large-results", heapMib: 256);

    [Fact, Trait("Speed", "Long")]
    public Task Large_results_that_need_escaping_never_exhaust_the_heap() => AssertChildSucceedsAsync("escaped-results", heapMib: 256);

    // In CI, CacheBudgetTests check that the cache of workflow instances stays within its budget.
    [Fact, Trait("Speed", "Long"), Trait("Runs", "Release")]
    public Task Waiting_methods_never_exhaust_the_heap() => AssertChildSucceedsAsync("waiting-methods", heapMib: 256);

    [Fact, Trait("Speed", "Long")]
    public Task Escape_tracking_survives_a_full_heap() => AssertChildSucceedsAsync(FullHeapPool.Load, heapMib: 32);

    private async Task AssertChildSucceedsAsync(string load, int heapMib)
    {
        using var child = Process.Start(new ProcessStartInfo("dotnet", [typeof(SmallHeapTests).Assembly.Location, Command, load])
        {
            RedirectStandardError = true,
            Environment = { ["DOTNET_GCHeapHardLimit"] = $"{heapMib << 20:x}" },
        })!;
        try
        {
            output.WriteLine(await child.StandardError.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(8)));
            await child.WaitForExitAsync();
            Assert.Equal(0, child.ExitCode);
        }
        finally
        {
            child.Kill();
        }
    }

    internal static async Task RunInChildAsync(string load)
    {
        if (load == FullHeapPool.Load)
        {
            FullHeapPool.Run();
            return;
        }

        // Recovering from the exception would hide the failure.
        AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) =>
        {
            if (thrown.Exception is OutOfMemoryException) Environment.FailFast("The heap is full.");
        };
        // Each slot can hold a handler's return value, which is the application's own memory. The default is 16 slots on up to four cores,
        // and more than this heap can hold on a large machine.
        await using var app = await TestApp.NodeAsync(
            static swim => swim.AddTasks<Texts>().AddWorkflows<Approvals>().Configure(static worker => worker.Slots = 16),
            static web => web.MapSwim().AllowAnonymous());
        var outcome = await (load switch
        {
            "waiting-methods" => StartMethodsAsync(app),
            "large-results" => ReturnResultsAsync(app, "texts:report"),
            "escaped-results" => ReturnResultsAsync(app, "texts:lines"),
            _ => LeaveResponsesUnreadAsync(app),
        });
        await Console.Error.WriteLineAsync($"{outcome}; {GC.GetTotalMemory(true) >> 20} MiB in use");
    }

    private static async Task<string> StartMethodsAsync(TestApp app)
    {
        var runs = 0;
        var full = await Assert.ThrowsAnyAsync<SwimException>(async () =>
        {
            for (; runs < 10_000; runs += 20)
            {
                await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => app.Client.EnqueueAsync((Approvals all) => all.ApproveAsync())));
                for (var run = 0; run < 20; run++) Assert.True(await Loaded.WaitAsync(TestApp.Patience));
            }
        });
        Assert.Equal("MEMORY_FULL", full.Code);
        return $"{runs} runs were accepted";
    }

    private static async Task<string> ReturnResultsAsync(TestApp app, string tool)
    {
        var jobs = await Task.WhenAll(Enumerable.Range(0, 64).Select(_ => app.Client.StartAsync(TestApp.One(tool))));
        var codes = new List<string?>();
        foreach (var job in jobs) codes.Add((await TestApp.EndOfAsync(job)).Error?.Code);
        Assert.Empty(codes.Except([null, "NOT_ENOUGH_MEMORY"]));
        Assert.Contains(null, codes);
        return $"{codes.Count(static code => code is null)} jobs succeeded";
    }

    private static async Task<string> LeaveResponsesUnreadAsync(TestApp app)
    {
        using var log = new AbortLog();
        app.Web.Services.GetRequiredService<ILoggerFactory>().AddProvider(log);
        var job = await app.Client.StartAsync(TestApp.One("texts:report"));
        await job.EndAsync();
        var url = new Uri($"{app.Web.Urls.Single()}/swim/v1/workflows/{job.Id}?task_id=t");
        using var http = new HttpClient();
        Assert.InRange((await http.GetByteArrayAsync(url)).Length, 1_900_000, 4_000_000);
        // The kernel buffers a few megabytes, so each reader requests the result several times.
        var requests = string.Concat(Enumerable.Repeat($"GET {url.PathAndQuery} HTTP/1.1\r\nHost: {url.Authority}\r\n\r\n", 4));
        var readers = Enumerable.Range(0, 12).Select(static _ => new TcpClient { ReceiveBufferSize = 4_096 }).ToList();
        foreach (var reader in readers)
        {
            await reader.ConnectAsync(url.Host, url.Port);
            await reader.GetStream().WriteAsync(Encoding.ASCII.GetBytes(requests));
        }

        await log.Aborted.Task.WaitAsync(TestApp.Patience);
        Assert.InRange((await http.GetByteArrayAsync(url)).Length, 1_900_000, 4_000_000);
        readers.ForEach(static reader => reader.Dispose());
        return "A stalled reader was aborted";
    }

    private sealed class AbortLog : ILoggerProvider, ILogger
    {
        public TaskCompletionSource Aborted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<T>(T state) where T : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter)
        {
            if (eventId.Id == 1195) Aborted.TrySetResult();
        }

        public void Dispose() => Aborted.TrySetCanceled();
    }

    public sealed record Report(string Text);

    public sealed class Texts
    {
        [SwimTask("texts:load")]
        public string Load()
        {
            Loaded.Release();
            return Guid.NewGuid() + new string('x', 40_000);
        }

        [SwimTask("texts:report")]
        public Report Write() => new(new string('x', 1_900_000));

        [SwimTask("texts:lines")]
        public Report WriteLines() => new(string.Create(1_900_000, 100, static (text, lineLength) =>
        {
            text.Fill('x');
            for (var index = 0; index < text.Length; index += lineLength) text[index] = '\n';
        }));
    }

    public sealed class Approvals(WorkflowContext wf)
    {
        private static readonly SwimEvent<bool> Approved = new("approved");

        [SwimWorkflow("approve-text")]
        public async Task<int> ApproveAsync()
        {
            var text = await wf.CallAsync((Texts texts) => texts.Load());
            return await wf.WaitForAsync(Approved, TimeSpan.FromDays(3)) ? text.Length : 0;
        }
    }
}
