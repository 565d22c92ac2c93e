using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Client.Workflows;

namespace Swim.Conformance.Tests.Markers;

/// <summary>
/// Plants random markers in every place that accepts user data, from all three languages. The secret is marked as sensitive, and must never
/// be shown. The customer isn't marked, so finding it proves that the searches work. An erasure must remove both from the disks.
/// </summary>
[Collection(nameof(MarkerTests)), CollectionDefinition(nameof(MarkerTests), DisableParallelization = true)]
[Trait("Speed", "Long"), Trait("Runs", "Always")]
public sealed class MarkerTests
{
    private const string Schedule = "renewal";

    private static readonly string[] Pools = ["csharp", "typescript", "python"];

    private readonly string _secret = NewMarker(), _customer = NewMarker();

    // Each language escapes these characters in its own way.
    private string Token => $"{_secret}'\"\u00a0&z";

    private Dictionary<string, string> OfCustomer => new() { ["customer"] = _customer };

    [AllLanguagesFact]
    public async Task A_marked_value_is_shown_nowhere_and_an_erased_customer_is_in_no_file()
    {
        var (gate, spans) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new ConcurrentQueue<string>());
        using var listener = ListenToSpans(spans);
        await using var cluster = new MarkerCluster();
        await cluster.StartAsync(swim => swim.AddTasks<MarkerHandlers>().AddWorkflows<MarkerAccount>()
            .OnFailedForGood<MarkerHandlers>((h, failure) => h.Alert(failure, default!)).Services.AddSingleton(gate));
        using var reader = new Reader(cluster);

        var account = await PlantAsync(cluster);
        await reader.ReadEverythingAsync(Schedule, $"python-{_customer}");
        gate.SetResult();
        await FinishAsync(cluster, account);
        await reader.ReadEverythingAsync(Schedule, $"python-{_customer}");
        reader.Seen.Enqueue(("traces", string.Join('\n', spans)));
        var leaks = LeaksIn(reader).Concat(await LeaksOfSearchesAsync(cluster)).ToList();
        AssertThatTheReaderSees(reader);

        await cluster.Client.DeleteScheduleAsync(new() { Name = Schedule });
        Assert.EndsWith("exit code 0", await cluster.SwimAsync("operate", "erase", "--label", $"customer={_customer}", "--yes"));
        Assert.Equal("filler", Assert.Single((await RunsAsync(cluster)).Select(static run => run.Name).Distinct()));
        await cluster.StopAsync();
        leaks.AddRange(cluster.DataDirectories.SelectMany(directory =>
            DataFiles.Containing(directory, _secret).Concat(DataFiles.Containing(directory, _customer))));
        Assert.True(leaks.Count == 0, string.Join('\n', leaks));
    }

    private static string NewMarker() => RandomNumberGenerator.GetString("ghijklmnopqrstuv", 16);

    private static ActivityListener ListenToSpans(ConcurrentQueue<string> spans)
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name.StartsWith("Swim", StringComparison.Ordinal),
            Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = span => spans.Enqueue(string.Join(
                ' ', [span.DisplayName, span.StatusDescription, .. span.TagObjects, .. span.Events.SelectMany(static one => one.Tags)])),
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    private static async Task<IList<WorkflowSummary>> RunsAsync(MarkerCluster cluster) =>
        (await cluster.Client.ListAsync(new() { PageSize = 1_000 })).Workflows;

    // Waits until every failure has been reported, and only this many runs are open.
    private static Task SettleAsync(MarkerCluster cluster, int failed, int open) => cluster.UntilAsync(async () =>
        await RunsAsync(cluster) is var runs && runs.Count(static run => run.State == WorkflowState.Failed) == failed
        && runs.Count(static run => run.Name == "csharp:alert") == failed
        && runs.Count(static run => run.FinishedUnixMs == 0) == open);

    private async Task<SwimEntity> PlantAsync(MarkerCluster cluster)
    {
        var (client, token) = (cluster.Client, Token);
        await cluster.UntilAsync(async () =>
            (await client.WorkersAsync()).ToString() is var workers && Array.TrueForAll(Pools, workers.Contains));
        var options = new JobOptions { Labels = OfCustomer, Headers = OfCustomer };
        var account = client.Entity($"account-{_customer}", (MarkerAccount a) => a.RunAsync(token), options);
        var arguments = JsonSerializer.Serialize(new { token, customer = _customer, account = (await account.StartAsync()).Id });
        var reply = await account.AskAsync(MarkerAccount.Exchange, new Parcel($"{_secret}-request", _customer));
        Assert.Equal(new Parcel($"{_secret}-request-reply", $"For {token}"), reply);

        // These jobs have no header, so only their handlers' declarations mark them. All of their follow-up work inherits the label.
        foreach (var pool in Pools)
        {
            var job = new EnqueueJobRequest { Handler = $"{pool}:start", ArgumentsJson = arguments, Labels = { OfCustomer } };
            await client.EnqueueByNameAsync(job, CancellationToken.None);
        }

        // The second job waits for the first, under a concurrency key that is made of the secret.
        await client.EnqueueAsync<MarkerHandlers>(h => h.HoldAsync(token, default!), options);
        await client.EnqueueAsync<MarkerHandlers>(h => h.HoldAsync(token, default!), options);

        // This job waits for its retry until it is cancelled.
        var retrying = await client.EnqueueAsync(
            (MarkerHandlers h) => h.Use(token, default!),
            options with { Key = $"retry-{_customer}", IfKeyExists = KeyRule.Replace, Backoff = TimeSpan.FromHours(1) });
        await cluster.UntilAsync(async () => (await client.GetAsync(retrying.Workflow.Id)).ToString().Contains("IOException"));
        await client.PauseAsync(new() { WorkflowId = retrying.Workflow.Id, Reason = $"Asked by {_customer}" });
        var blocked = await client.EnqueueAsync<MarkerAccount>(a => a.CrashAsync(token), options with { Key = "blocked" });
        await cluster.UntilAsync(async () => (await client.GetAsync(blocked.Id)).ToString().Contains("Invalid "));
        await client.SetScheduleAsync<MarkerHandlers>(Schedule, SwimCron.Never, h => h.Fail(token), new() { Labels = OfCustomer });
        await client.TriggerScheduleAsync(new() { Name = Schedule });
        await SettleAsync(cluster, failed: 5, open: 5);
        return account;
    }

    private async Task FinishAsync(MarkerCluster cluster, SwimEntity account)
    {
        await account.SignalAsync(MarkerAccount.Close, 1);
        await cluster.Client.CancelByKeyAsync($"retry-{_customer}");
        var blocked = await cluster.Client.FindAsync("blocked");
        Assert.EndsWith("exit code 0", await cluster.SwimAsync("admin", "cancel", blocked!.Id, "--force"));
        await SettleAsync(cluster, failed: 6, open: 0);

        // A node archives only once it holds enough data.
        await cluster.UntilAsync(async () =>
        {
            var filler = new SubmitWorkflowRequest
            {
                Document = "{ name: filler, tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }] }",
                InputJson = $"\"{new string('x', 50_000)}\"",
            };
            await (await cluster.Client.StartAsync(filler)).EndAsync();
            return cluster.DataDirectories.All(directory => IsArchived(directory, _secret) && IsArchived(directory, _customer));
        });

        static bool IsArchived(string directory, string text) => DataFiles.InCopyContaining(directory, text)
            .Exists(static file => file.EndsWith(DataFiles.Decompressed, StringComparison.Ordinal));
    }

    // A part of the secret is enough, because a text may have been shortened.
    private IEnumerable<string> LeaksIn(Reader reader) =>
        from seen in reader.Seen
        let at = seen.Text.IndexOf(_secret[..8], StringComparison.OrdinalIgnoreCase)
        where at >= 0
        select $"{seen.Place}: {seen.Text[Math.Max(0, at - 150)..Math.Min(seen.Text.Length, at + 40)].ReplaceLineEndings(" ")}";

    private async Task<IEnumerable<string>> LeaksOfSearchesAsync(MarkerCluster cluster)
    {
        Assert.Contains("python:start", await ListAsync("--search", _customer));
        Assert.Contains("python:fail", await ListAsync("--error", "KeyError"));
        string[] lists = [await ListAsync("--search", _secret[..8]), await ListAsync("--error", _secret[..8])];
        return lists.Where(static list => list.Contains("workflow_id") || list.Contains("workflowId"));

        Task<string> ListAsync(string option, string text) =>
            cluster.SwimAsync("read", "list", option, text, "--children", "--limit", "100", "-o", "json");
    }

    private void AssertThatTheReaderSees(Reader reader)
    {
        (string Place, string Text)[] controls =
        [
            ("page", _customer), ("page", "Holding ***"), ("gRPC GetInput", _customer), ("gRPC GetLogs", "Using ***"),
            ("gRPC GetWorkflowStatus", _customer), ("HTTP", _customer), ("HTTP", "data:"),
            ("metrics", "swim_"), ("audit", "CancelByKey"),
            ("logs", "Using ***"), ("logs", "n2"),
            ("logs", "of python:fail"), ("logs", "of typescript:fail"), ("traces", "csharp:fail"),
        ];
        Assert.All(controls, control => Assert.True(
            reader.Seen.Any(seen => seen.Place.StartsWith(control.Place, StringComparison.Ordinal) && seen.Text.Contains(control.Text)),
            $"The reader hasn't seen {control}."));

        // A journal is useless if it is masked, so the reader gets none of these runs.
        Assert.Equal(["GetJournal"], reader.Unanswered);
    }
}
