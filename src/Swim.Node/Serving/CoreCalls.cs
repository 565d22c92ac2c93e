using Grpc.Core;
using Swim.Core.Contract;
using Swim.Node.Calls;
using Swim.Node.Hosting;
using Swim.Node.Hosting.Discovery;
using Swim.Node.Http;
using Swim.Node.Security.Access;

namespace Swim.Node.Serving;

/// <summary>
/// Sends commands to the node's state core on behalf of an API call. It applies the call's timeout, and converts the core's rejections to
/// API errors.
/// </summary>
internal sealed class CoreCalls(IApiNode node)
{
    public static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    public static RpcException Stopping() =>
        ApiErrors.Of(StatusCode.Unavailable, "STOPPING", "This node is stopping. Use another node.", true);

    /// <summary>Returns the error of a call that a core's loop didn't accept, because it is full or has stopped.</summary>
    public static RpcException NotAccepted(IApiNode node) => node.Stopping.IsCancellationRequested ? Stopping() : ApiErrors.Busy();

    /// <summary>Returns the error of a call whose token was cancelled.</summary>
    public static RpcException Interrupted(IApiNode node) => node.Stopping.IsCancellationRequested
        ? Stopping()
        : ApiErrors.Of(StatusCode.DeadlineExceeded, "TIMEOUT", "The answer took too long. Try again.", true);

    /// <summary>
    /// Sends a command, and returns its reply or throws an API error. <paramref name="wait"/> is the time that the command itself asks to
    /// wait, which extends the timeout.
    /// </summary>
    public async Task<T> SendAsync<T>(Command command, ServerCallContext context, TimeSpan wait = default) where T : Reply
    {
        if (!node.HasJoined) throw ApiErrors.Of(StatusCode.Unavailable, "NOT_READY", DescribeNotJoined(), true);
        using var deadline = DeadlineOf(context, wait);
        var cancel = deadline?.Token ?? context.CancellationToken;

        // A large response needs a memory reservation, which `ReadAsync` puts in the lease. A call that came over the network uses the
        // lease of its transfer, which stays open until the response has been sent. Any other call closes its own lease below.
        var transfer = HttpCall.FeatureOf<TransferMonitor>(context);
        var lease = MayHaveLargeAnswer(command) ? transfer?.Lease ?? new ResponseLease() : null;

        // Free the reservation for any earlier response of the same call, before reserving again.
        lease?.Release();
        try
        {
            var pending = lease is null ? node.SendAsync(command, cancel) : node.ReadAsync(command, lease, cancel);
            var result = await pending.ConfigureAwait(false);
            if (result is Submitted submitted) await EnsureSafeToAcknowledgeAsync(command, submitted, cancel).ConfigureAwait(false);
            return Require<T>(result, context);
        }
        catch (OperationCanceledException)
        {
            throw Interrupted(node);
        }
        finally
        {
            if (transfer is null) lease?.Close();
        }
    }

    /// <summary>Returns a reply of the expected type, and throws the API error for any other.</summary>
    public T Require<T>(Reply? result, ServerCallContext context) where T : Reply => result switch
    {
        T reply => reply,
        Refused { Code: Denial.ForbiddenCode } refused when ApiCall.Of(context) is { } call =>
            throw call.Deny(Denial.Forbidden(refused.Message)),
        Refused refused => throw ApiErrors.Of(refused),
        _ => throw NotAccepted(node),
    };

    // `NodeParts` is a real running node, which can give a more specific reason why it has not joined.
    private string DescribeNotJoined()
    {
        const string Unanswered =
            "This node has not joined the cluster: no address in --seeds answered. Check --seeds, or use another node.";
        if (node is not NodeParts parts) return Unanswered;
        var hasOtherReason = parts.Options.Discovery is not null || parts.Membership.HadLeft || parts.Membership.MustReachPeer
            || JoinAdvice.ForMismatchedSeed(parts.Options, parts.Membership) is not null;
        return hasOtherReason ? parts.NotJoinedReason : parts.WithOwnSettingNames(Unanswered);
    }

    private static bool MayHaveLargeAnswer(Command command) =>
        command is GetCommand or InputCommand { MaskedTask: null } or LogsCommand or ListStepsCommand or ReadJournalCommand
            or HistoryCommand { WithSignals: true };

    /// <summary>Limits a call by a deadline and by the node's shutdown. Returns null if its own token already does that.</summary>
    public CancellationTokenSource? DeadlineOf(ServerCallContext context, TimeSpan wait)
    {
        // The token of an in-process call already covers both.
        if (context is DirectContext) return null;
        var deadline = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, node.Stopping);
        if (node.HasDeadlines) deadline.CancelAfter(wait + CallTimeout);
        return deadline;
    }

    /// <summary>
    /// Throws if an acknowledged job could be lost. A node without a persistent disk that finds its peers through a database (discovery)
    /// is removed with its data when it looks dead. So if this node may have the only copy, it must first protect itself from removal.
    /// </summary>
    private async ValueTask EnsureSafeToAcknowledgeAsync(Command command, Submitted submitted, CancellationToken cancel)
    {
        if (node is not NodeParts { Membership.Discovery: { } discovery }) return;
        if (!await discovery.MayAcknowledgeAsync(command, submitted, cancel).ConfigureAwait(false))
            throw ApiErrors.Of(StatusCode.Unavailable, "NO_REPLICA_REACHABLE", DiscoveryAdvice.CutOff, true);
    }
}
