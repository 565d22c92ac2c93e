using Swim.Client.Buffers;
using Swim.Core.Contract;
using Swim.Core.State;

namespace Swim.Node.Hosting;

/// <summary>
/// Limits the memory of the large replies that are on their way from the core to callers. A reply's size isn't known until it has been
/// built. So a reply that doesn't fit is discarded, and its call waits for that much memory and then repeats the read. This class is
/// thread-safe.
/// </summary>
internal sealed class LargeResponseLimiter(MemoryShares shares)
{
    // The approximate size of a task in a reply, without its output.
    private const int TaskOverheadBytes = 128;

    private readonly BufferQuota _quota = new(shares.OfBuffer);

    /// <summary>
    /// Returns the reply if it is small or memory could be reserved for it. Otherwise, returns a <see cref="DeferredReply"/>.
    /// </summary>
    public Reply Admit(Reply reply, ResponseLease lease)
    {
        var bytes = BytesOf(reply);
        if (bytes < MemoryShares.LargeValueBytes) return reply;
        var weight = shares.WeightOf(bytes);
        if (_quota.TryReserve(weight) is not { } reservation) return new DeferredReply(weight);
        lease.Replace(reservation);
        return reply;
    }

    /// <summary>Waits until the memory for a discarded reply has been reserved.</summary>
    public async Task WaitAsync(DeferredReply deferred, ResponseLease lease, CancellationToken cancel) =>
        lease.Replace(await _quota.ReserveAsync(deferred.Weight, cancel).ConfigureAwait(false));

    private static long BytesOf(Reply reply) => reply switch
    {
        Shown { View: var view } => view.Output.Length + view.Tasks.Sum(BytesOf),
        InputShown shown => (long)shown.Input.Length + shown.Definition.Length + shown.Arguments.Length,
        LogsShown logs => BytesOf(logs.Task) + logs.Entries.Sum(static entry => (long)entry.Text.Length),
        JournalPage page => page.Decisions.Sum(static decision =>
            decision.Inputs.Sum(static input => (long)input.Json.Length)
                + decision.Commands.Sum(static command => (long)command.Json.Length)),
        StepPage page => page.Steps.Sum(static step => (long)step.Size),
        _ => 0,
    };

    private static long BytesOf(TaskView task) => TaskOverheadBytes + task.Output.Length + (task.Failure?.Message.Length ?? 0);

    /// <summary>The placeholder for a discarded reply, with the number of bytes to reserve for it.</summary>
    internal sealed record DeferredReply(long Weight) : Reply;
}
