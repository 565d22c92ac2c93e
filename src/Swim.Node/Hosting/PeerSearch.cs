using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Node.Configuration;
using Swim.Node.Observability;

namespace Swim.Node.Hosting;

/// <summary>
/// Looks for the other members after a restart. The saved member list may be outdated: a peer that seems to be down may have returned or
/// moved, and finished this node's work. So until the search ends, the node starts no tasks while any member seems to be down.
/// </summary>
internal sealed class PeerSearch(NodeOptions options, NodeId self, MembershipLoop membership, StateLoop state, DeploymentLog log)
{
    // The first call of a new process can time out although the peer is up.
    private const int Retries = 2;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan CallsTimeout = TimeSpan.FromSeconds(15);

    private IEnumerable<MemberRecord> Peers =>
        membership.Members.Members.Values.Where(member => member.Id != self && member.State != MemberState.Left);

    public async Task RunAsync(CancellationToken stopping)
    {
        try
        {
            // A node that has left its cluster is not ready until a member responds, and must not be given a member list before that.
            await membership.Joined.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (membership.Discovery is { } discovery)
            {
                await discovery.FirstRead.WaitAsync(options.Discovery!.Period, stopping)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            await CallPeersAsync(stopping).WaitAsync(CallsTimeout, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!stopping.IsCancellationRequested && !membership.HasReachedPeer && Peers.Any()) log.NoPeerFound();
        }
        finally
        {
            // Posting from the membership loop keeps this in order with the member changes that the responses have caused.
            if (!stopping.IsCancellationRequested) membership.Loop.Post(_ => state.OnPeerSearchEnded(membership.Members));
        }
    }

    // The membership core and discovery have started the first calls. The core picks only a few addresses, so a retry uses all of them.
    private async Task CallPeersAsync(CancellationToken stopping)
    {
        await WaitForExchangesAsync().ConfigureAwait(false);
        for (var retry = 0; retry < Retries && !membership.HasReachedPeer; retry++)
        {
            await Task.Delay(RetryDelay, stopping).ConfigureAwait(false);
            membership.OnDiscovered(
            [
                .. membership.Discovery?.UnreachedAddresses ?? [],
                .. options.Seeds.Select(static seed => seed.ToString()),
                .. Peers.Select(static peer => peer.Meta.GrpcAddress),
            ]);
            await WaitForExchangesAsync().ConfigureAwait(false);
        }
    }

    // An exchange has up to two round trips. A peer that was wrongly saved as dead refutes that only in the second.
    private async Task WaitForExchangesAsync()
    {
        await membership.WaitForCallsAsync().ConfigureAwait(false);
        await membership.WaitForCallsAsync().ConfigureAwait(false);
    }
}
