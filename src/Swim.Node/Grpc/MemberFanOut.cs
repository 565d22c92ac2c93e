using Grpc.Core;
using Swim.Core.Membership;
using Swim.Node.Serving;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Grpc;

/// <summary>The reason why a member has no result of its own.</summary>
internal enum MemberMiss
{
    Down,
    NoResponse,
    TooOld,
}

/// <summary>Forwards a call that each node must carry out for itself to all other members.</summary>
internal static class MemberFanOut
{
    public static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Returns one result for each other member that hasn't left.</summary>
    public static Task<T[]> AskOthersAsync<T>(
        NodeParts parts, Func<Cluster.ClusterClient, CallOptions, Task<IEnumerable<T>>> ask, Func<T, string> nodeIdOf,
        Func<MemberRecord, MemberMiss, T> missed, CancellationToken cancel)
        where T : class
    {
        var others = parts.Members.Where(member => member.Id != parts.Self && member.State != Core.Membership.MemberState.Left);
        return Task.WhenAll(others.Select(AskAsync));

        async Task<T> AskAsync(MemberRecord member)
        {
            if (!member.IsLive) return missed(member, MemberMiss.Down);
            try
            {
                var options = new CallOptions(deadline: DateTime.UtcNow + CallTimeout, cancellationToken: cancel);
                var results = await ask(new Cluster.ClusterClient(parts.InvokerOf(member)), options).ConfigureAwait(false);

                // Check the ID, because another node may have taken over the member's address.
                return results.FirstOrDefault(result => nodeIdOf(result) == $"{member.Id}") ?? missed(member, MemberMiss.NoResponse);
            }
            catch (RpcException failure)
            {
                // An older node requires a user's token for a method that it doesn't know.
                var isUnknown = failure.StatusCode is StatusCode.Unimplemented or StatusCode.Unauthenticated or StatusCode.PermissionDenied;
                return missed(member, isUnknown ? MemberMiss.TooOld : MemberMiss.NoResponse);
            }
        }
    }
}
