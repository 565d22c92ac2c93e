using Google.Protobuf;
using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Node.Calls;
using Swim.Node.Platform;
using Swim.Node.Serving;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Grpc;

/// <summary>
/// Serves one <c>Backup</c> call. It sends the commands that a <see cref="BackupRun"/> requests to the core, and streams the resulting
/// backup file to the caller. It requests more data only after the caller has read the previous data.
/// </summary>
internal sealed class BackupStream(NodeParts parts, IServerStreamWriter<BackupResponse> responses)
{
    // This is well below the 4 MiB that gRPC clients accept by default.
    private const int PieceBytesMax = 1 << 20;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private static readonly Refused Busy = new(RefusalReason.ResourceExhausted, "BUSY", "This node has too much to do. Try again later.");

    public async Task SendAsync(BackupRequest request, CancellationToken cancel)
    {
        var members = parts.Membership.Members.Members.Values.Where(static member => member.Epoch > 0)
            .Select(static member => (member.Id, member.Epoch));
        var run = new BackupRun(new BackupHead(parts.Options.Cluster, parts.NowMs, [.. members]), request.SkipUnreadable);
        var (pending, reportedPercent) = (new List<Task<(Command Command, Reply Reply)>>(), -1);
        while (!run.IsOver)
        {
            while (run.TryTakeAsk(out var command)) pending.Add(SendCommandAsync(command, cancel));
            var completed = await Task.WhenAny(pending).ConfigureAwait(false);
            pending.Remove(completed);
            var (sentCommand, reply) = await completed.ConfigureAwait(false);
            run.OnReply(HostClock.Now, sentCommand, reply);
            if (run.Failure is { } failure) throw ApiErrors.Of(failure);
            var (bytes, percent) = (run.TakeBytes(), (int)(100 * run.Progress));
            if (bytes.Length > 0 || percent != reportedPercent) await WriteAsync(run, bytes, cancel).ConfigureAwait(false);
            reportedPercent = percent;
        }
    }

    private async Task WriteAsync(BackupRun run, ReadOnlyMemory<byte> bytes, CancellationToken cancel)
    {
        do
        {
            var piece = bytes[..Math.Min(bytes.Length, PieceBytesMax)];
            bytes = bytes[piece.Length..];
            var response = new BackupResponse
            {
                Data = UnsafeByteOperations.UnsafeWrap(piece),
                Progress = run.Progress,
                Workflows = run.Workflows,
                LeftOut = run.SkippedWorkflows,
            };
            await responses.WriteAsync(response, cancel).ConfigureAwait(false);
        }
        while (!bytes.IsEmpty);
    }

    private async Task<(Command, Reply)> SendCommandAsync(Command command, CancellationToken cancel)
    {
        var reply = await parts.SendAsync(command, cancel).ConfigureAwait(false) ?? Busy;
        // Some rejections arrive immediately, and the backup retries immediately, so a delay prevents a busy loop.
        if (reply is Refused) await Task.Delay(RetryDelay, cancel).ConfigureAwait(false);
        return (command, reply);
    }
}
