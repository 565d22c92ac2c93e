using Swim.Cli;
using Xunit;

namespace Swim.Client.Tests.Cli;

/// <summary>Tests the restart of a node that has left. tests/integration/compose/run.sh also makes a node leave, and join again.</summary>
public sealed class IdleAfterLeaveTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("swim-idle-").FullName;

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Fact]
    public async Task A_node_that_has_left_starts_nothing_and_explains_how_to_join_again()
    {
        var marker = Path.Combine(_data, "left");
        await File.WriteAllTextAsync(marker, "");
        using var stop = new CancellationTokenSource();
        await using var error = new SignalingWriter();
        string[] args = ["node", "--idle-after-leave", "--data", _data, "--grpc-port", "0", "--http-port", "0", "--udp-port", "0"];

        var node = CommandLine.RunAsync(args, new Terminal(() => Stream.Null, TextWriter.Null, error, static _ => null), stop.Token);
        var message = await error.FirstLine.Task.WaitAsync(TimeSpan.FromSeconds(60));
        var hasExited = node.IsCompleted;
        await stop.CancelAsync();

        Assert.Equal((false, ExitCode.Ok), (hasExited, await node));
        Assert.Contains($"delete the file {marker}", message, StringComparison.Ordinal);
        Assert.Equal([marker], Directory.GetFileSystemEntries(_data));
    }

    private sealed class SignalingWriter : StringWriter
    {
        public TaskCompletionSource<string?> FirstLine { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override Task WriteLineAsync(string? value)
        {
            FirstLine.TrySetResult(value);
            return Task.CompletedTask;
        }
    }
}
