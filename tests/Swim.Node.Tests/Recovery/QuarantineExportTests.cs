using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Core.State;
using Swim.Core.Tests.Tidy;
using Swim.Core.Workflows;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Documents;
using Swim.Node.Tests.Disk;
using Swim.V1;
using Xunit;
using NodeId = Swim.Core.Primitives.NodeId;
using Task = System.Threading.Tasks.Task;
using WorkflowId = Swim.Core.Primitives.WorkflowId;

namespace Swim.Node.Tests.Recovery;

/// <summary>Tests <c>swim log quarantined</c> and the scripts that it exports.</summary>
[Trait("Needs", "Linux")]
[Trait("Speed", "Slow")]
public sealed class QuarantineExportTests : IDisposable
{
    private const string Waits = "tasks: [{ id: a, wait_for: { event: go } }]";
    private const string AwkwardText = "-it's \"$HOME\" `pwd` \\ ü=1";

    private static readonly NodeId Owner = new(1);

    private readonly TemporaryDirectory _files = new();

    private string Data => _files["data"];

    public static TheoryData<string> Documents =>
    [
        "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: ['$$INPUT $$SECRET[a] $ITEM ${{ b }}', '$SECRET[c]', 1.50, null] } }]",
        "tasks: [{ id: a, foreach: [1], tool: 'p:t', arguments: { v: '$$ITEM $ITEM.x $${{ 1 }}' }, concurrency: { key: $ITEM, max: 1 } }]",
        "tasks: [{ id: a, matrix: { z: [1, 2], b: [3], exclude: [{ z: 1 }] }, tool: 'p:t', aggregate: '${{ size($RESULTS) }}' }]",
        "tasks: [{ id: a, replicas: 3, complete: majority, fallback: null, tool: 'p:t' }]",
        "tasks: [{ id: a, foreach: [1], rollback: each, tool: 'p:t', compensate: { tool: 'p:u', arguments: { k: $UNDO.key } } }]",
        "tasks: [{ id: a, tool: 'p:t', compensate: { tool: 'builtin:echo', arguments: { value: 1 }, retry: { max_attempts: 1 } } }]",
        "{ priority: high, tasks: [{ id: a, input: 1, timeout: 1h, run: { name: inner, tasks: [{ id: b, tool: 'p:t' }] } }] }",
        "{ labels: { a: b }, tasks: [{ id: a, tool: 'workflows:checkout', replay: true }] }",
        "{ tasks: [{ id: a, tool: 'p:t' }], finally: [{ id: b, tool: 'p:t', arguments: { e: $ERROR, o: '$OUTPUT[a]' } }] }",
        .. Repository.Files("samples/control-flow", ".yaml").Concat(Repository.Files("samples", "workflow.yaml")).Select(Repository.Read),
    ];

    public void Dispose() => _files.Dispose();

    [Theory]
    [MemberData(nameof(Documents))]
    public async Task An_exported_document_compiles_to_the_stored_definition(string document)
    {
        var canonical = Compile(document);
        Quarantine(canonical);

        var item = Assert.Single(await ListAsync("--export", _files["export"]));

        Assert.Equal(("UNFINISHED", "rejected"), ((string?)item["state"], (string?)item["reason"]));
        var exported = await File.ReadAllTextAsync(Path.Combine(Path.GetDirectoryName((string)item["script"]!)!, "document.json"));
        Assert.Equal(canonical, Compile(exported));
    }

    [Fact]
    public async Task An_unreadable_definition_is_listed_but_not_exported()
    {
        Quarantine("{}");

        var item = Assert.Single(await ListAsync("--export", _files["export"]));

        Assert.Equal(("INCOMPLETE", null), ((string?)item["state"], (string?)item["script"]));
    }

    [Fact]
    public async Task A_document_that_cannot_be_reproduced_gets_a_warning_and_a_different_script_name()
    {
        Quarantine("""{"future_field":1,"tasks":[{"arguments":{"value":1},"id":"a","tool":"builtin:echo"}]}""");

        var result = await CommandResult.OfSwimAsync("log", "quarantined", Data, "--export", _files["export"]);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("may differ from the original", result.Error);
        Assert.EndsWith("unverified.sh", Assert.Single(Directory.GetFiles(_files["export"], "*.sh", SearchOption.AllDirectories)));
    }

    [Fact]
    public async Task A_job_that_would_replace_a_newer_one_needs_a_review()
    {
        Quarantine(Compile(Waits), new() { Policy = Core.Contract.KeyPolicy.Replace });

        var result = await CommandResult.OfSwimAsync("log", "quarantined", Data, "--export", _files["export"]);

        Assert.Contains("replace a newer job", result.Error);
        Assert.EndsWith("unverified.sh", Assert.Single(Directory.GetFiles(_files["export"], "*.sh", SearchOption.AllDirectories)));
    }

    [Fact]
    public async Task An_export_directory_must_be_empty()
    {
        Quarantine(Compile(Waits));

        Assert.Contains("is not empty", (await CommandResult.OfSwimAsync("log", "quarantined", Data, "--export", Data)).Error);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task The_scripts_resubmit_the_unfinished_work_of_a_removed_node_once()
    {
        await using (var removed = await StartAsync(Data)) await SubmitWorkAsync(removed);
        var submissions = SubmissionsIn(Data);
        Assert.Empty(await ListAsync());
        using (var disk = LinuxDisk.OpenDirectory(Data)) QuarantinedLog.MarkRemoved(disk, 1);
        var all = await ListAsync("--export", _files["all"], "--include-finished");
        Assert.Equal(5, all.Count(static item => item["script"] is not null));
        using (var disk = LinuxDisk.OpenDirectory(Data)) QuarantinedLog.Prepare(disk, 2, ["lock"]);

        var items = await ListAsync("--export", _files["export"]);
        var scripts = items.Select(static item => (string?)item["script"]).OfType<string>().ToList();
        await using (var node = await StartAsync(_files["new"]))
        {
            var server = $"--server=127.0.0.1:{node.GrpcPort}";
            foreach (var script in scripts)
            {
                var result = await CommandResult.OfScriptAsync(script, server);
                Assert.True(result.ExitCode == 0, result.Error);
            }

            Assert.StartsWith("Skipped", (await CommandResult.OfScriptAsync(scripts[0], server)).Error);
        }

        Assert.Equal(submissions.Skip(1), SubmissionsIn(_files["new"]));
    }

    private static async Task SubmitWorkAsync(NodeHost node)
    {
        using var client = new SwimClient(new SwimClientOptions { Servers = [new ServerAddress("127.0.0.1", node.GrpcPort)] });
        await client.RunAsync(new() { Document = "tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: 1 } }]" });
        var parent = await client.SubmitAsync(new()
        {
            Namespace = "shop",
            Document = Waits,
            IdempotencyKey = AwkwardText,
            InputJson = $$"""{"id":12345678901234567890,"price":1.10,"text":"{{new string('x', 100_000)}}"}""",
            Headers = { ["tenant"] = AwkwardText },
            Labels = { ["team"] = "billing" },
            FailureHandler = "ops:alert",
        });
        await client.SubmitAsync(new() { Namespace = "shop", Document = Waits, After = parent.WorkflowId, EvenIfFailed = true });
        await client.SubmitAsync(new() { Document = Waits, IdempotencyKey = "@sync", IfKeyExists = IfKeyExists.SkipWhileOpen });
        await client.CreateScheduleAsync(new()
        {
            Name = "leap-day",
            Cron = "0 2 29 2 *",
            TimeZone = "Europe/Berlin",
            Overlap = "cancel_running",
            Jitter = "5s",
            Document = Waits,
            InputJson = $"\"{new string('x', 10_000)}\"",
            Headers = { ["tenant"] = "acme" },
        });
        await client.PauseScheduleAsync(new() { Name = "leap-day" });
    }

    private static List<string> SubmissionsIn(string directory) =>
    [
        .. from bucket in StoredBuckets.Read(ReadOnlyDirectory.Open(directory)).Store.WorkflowBuckets
           from cells in bucket.Workflows
           orderby cells.Created
           let submission = cells.Submission!
           let schedule = StoredSchedule.Of(cells)
           let terms = schedule?.Options ?? submission.Options ?? new()
           select string.Join(
               '|', submission.Namespace, submission.Key, schedule?.Name, schedule?.Timing, cells.IsPaused,
               terms.Policy, terms.After, terms.EvenIfFailed, terms.FailureHandler, TextOf(terms.Headers),
               TextOf(cells.BytesOf(schedule?.Definition ?? submission.Definition)),
               TextOf(cells.BytesOf(schedule?.Input ?? submission.Input))),
    ];

    private static string TextOf(ReadOnlyMemory<byte>? utf8) => Encoding.UTF8.GetString(utf8!.Value.Span);

    private static Task<NodeHost> StartAsync(string data) =>
        NodeHost.StartAsync(new NodeOptions { DataDirectory = data, GrpcPort = 0, HttpPort = 0, UdpPort = 0, LogLevel = LogLevel.Error });

    private static string Compile(string document)
    {
        var reading = WorkflowDocument.Read(document, "", new ReaderOptions { AllowShell = true });
        Assert.True(reading.TryGet(out var definition), string.Join('\n', reading.Errors));
        return TextOf(CanonicalWorkflow.Write(definition));
    }

    // Writes the data directory of a node whose only workflow was rejected by the other owners.
    private void Quarantine(string canonical, Core.Contract.SubmissionOptions? terms = null)
    {
        var store = new CellStore(new HybridLogicalClock());
        using var disk = LinuxDisk.OpenDirectory(Data);
        using var log = CellLog.Open(disk, new CellLogOptions { Owner = Owner, SegmentBytes = 64 << 10 }, store.Receiver, out _);
        var id = new WorkflowId(1, 1);
        var empty = Blob.Of(default);
        var submission = new DefinitionValue("default", "key", Core.Contract.AckLevel.K, Blob.Of(Encoding.UTF8.GetBytes(canonical)), empty)
        {
            Options = terms,
        };
        store.UseWriter(1);
        store.Write(Owner, HlcTimestamp.From(1, 0), new CellKey(id, CellKind.Definition, default), CellPayloads.Encode(submission));
        store.Write(Owner, HlcTimestamp.From(1, 1), new CellKey(id, CellKind.Plan, default), CellPayloads.Encode(empty));
        store.Purge(new PurgeRecord(store.Find(id)!.Bucket, HlcTimestamp.Zero, [], [id]));
        OfflineCheckpoint.Write(store, log);
    }

    private async Task<List<JsonNode>> ListAsync(params string[] options)
    {
        var result = await CommandResult.OfSwimAsync(["log", "quarantined", Data, "--output=json", .. options]);
        Assert.Equal((0, ""), (result.ExitCode, result.Error));
        return [.. result.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => JsonNode.Parse(line)!)];
    }
}
