using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client;
using Swim.Node.Configuration;
using Swim.Node.Observability;
using Swim.Node.Security.Access;
using Swim.Node.Tests.Disk;
using Swim.Node.Tests.Transport.Sealing;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Security;

[Trait("Speed", "Slow")]
public sealed class AuditTests
{
    [Fact]
    public async Task A_change_is_written_before_it_is_answered_and_refused_if_it_cannot_be_while_reads_pass()
    {
        await using var cluster = await StartAsync(1);
        var token = Unsigned("submit");
        var client = cluster.Client(First.Sign(token));
        const string Slow = "tasks: [{ id: a, tool: 'builtin:delay', timeout_ms: 600000, arguments: { ms: 300000 } }]";
        var id = (await client.SubmitAsync(new() { Document = Slow })).WorkflowId;
        Assert.Equal(
            $"ada {token.IdText} 127.0.0.1 SubmitWorkflow default {id} OK",
            string.Join(' ', cluster.Audit()[^1].AsObject().Skip(3).Select(static field => field.Value)));
        await RefusalAsync(client.SubmitAsync(new() { Document = "no" }));
        await cluster.Client(First.Sign(token with { Name = "ops" })).CancelAsync(id);
        Assert.Equal("BEGUN OK BEGUN INVALID_ARGUMENT BEGUN OK", string.Join(' ', cluster.Audit().Select(static line => line["result"])));

        File.Delete(cluster.Folder["n0/audit.jsonl"]);
        var inTheWay = Directory.CreateDirectory(cluster.Folder["n0/audit.jsonl"]);
        Assert.Equal("AUDIT_FAILED", await RefusalAsync(client.SubmitAsync(new() { Document = Echo })));
        Assert.Single((await client.ListAsync(new())).Workflows);
        Assert.True(await client.GetAsync(id) is { SubmittedBy: "ada", CancelledBy: "ops" });
        await cluster.UntilLoggedAsync("audit.jsonl cannot be written");
        inTheWay.Delete();
        await client.SubmitAsync(new() { Document = Echo });
        Assert.Equal(2, cluster.Audit().Count);
    }

    [Fact]
    public void The_newest_sixteen_files_are_kept()
    {
        using var folder = new TemporaryDirectory();
        using var file = new AuditFile(folder["a"], new SecurityLog(NullLogger.Instance), bytesMax: 1);
        for (var line = 1; line <= 20; line++) Assert.True(file.TryAppend(System.Text.Encoding.UTF8.GetBytes($"{line}")));
        Assert.Equal(("20\n", "5\n"), (File.ReadAllText(folder["a"]), File.ReadAllText(folder["a.15"])));
        Assert.Equal(16, Directory.GetFiles(folder.Path).Length);
    }

    [Fact]
    public void The_next_line_starts_a_new_file_after_a_tool_has_moved_or_truncated_it()
    {
        using var folder = new TemporaryDirectory();
        using var file = new AuditFile(folder["a"], new SecurityLog(NullLogger.Instance));
        Assert.True(file.TryAppend("1"u8) && file.TryAppend("2"u8));
        File.Move(folder["a"], folder["moved"]);
        Assert.True(file.TryAppend("3"u8));
        Assert.Equal(("1\n2\n", "3\n"), (File.ReadAllText(folder["moved"]), File.ReadAllText(folder["a"])));
        File.WriteAllText(folder["a"], "");
        Assert.True(file.TryAppend("4"u8));
        Assert.Equal("4\n", File.ReadAllText(folder["a"]));
    }

    [Fact]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    [Trait("Needs", "Linux")]
    public async Task No_key_and_no_token_is_shown_or_left_readable()
    {
        await using var cluster = new ClosedCluster();
        await File.WriteAllTextAsync(
            cluster.Folder["pools.yaml"], "pools: { p: { command: sh, args: [-c, 'env | grep SWIM; echo end'] } }");
        await cluster.StartNodeAsync(0, options => options with { PoolsFile = cluster.Folder["pools.yaml"], LogLevel = default });
        var join = cluster[0].Parts.Security!.NewJoinToken();
        await cluster.StartNodeAsync(1, options => options with { KeysFile = null, Join = join, LogLevel = default });
        await cluster.UntilWholeAsync();
        var client = cluster.Client(Token());
        await RefusalAsync(client.UseKeyAsync(new() { Fingerprint = SealSamples.Line(1) }));
        await cluster.UntilLoggedAsync("SWIM_TOKEN_FILE=");
        using var refusal = await cluster.Http(Token()[..^3]).GetAsync("/metrics");
        object[] shown =
        [
            await client.RunAsync(new() { Document = Echo }), await client.StatusAsync(), await refusal.Content.ReadAsStringAsync(),
            new NodeOptions { Join = join }, new SwimClientOptions { Token = Token() }, .. cluster.Lines, .. cluster.Audit(),
        ];

        Assert.DoesNotMatch($@"swim[ju]_\w|{SealSamples.Line(1)[..20]}", string.Join('\n', shown));
        await Task.WhenAll(cluster.StopNodeAsync(0), cluster.StopNodeAsync(1));
        var files = Directory.GetDirectories(cluster.Folder.Path).SelectMany(Directory.GetFiles)
            .Where(static file => new FileInfo(file).Length > 0);
        Assert.All(files, static file => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file)));
    }
}
