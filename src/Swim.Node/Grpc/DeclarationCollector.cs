using Grpc.Core;
using Swim.Client.Jobs;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.V1;
using MemberState = Swim.Core.Membership.MemberState;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Grpc;

/// <summary>
/// Collects the schedules that running applications declare in their code, from all members of the cluster. Declarations aren't stored, so
/// a declaration disappears when its application instance stops.
/// </summary>
internal static class DeclarationCollector
{
    private const int ConcurrentCallsMax = 64;
    private const int BytesMax = 1_024;
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns the declarations in a worker's hello message, limited to the namespaces that the worker's token covers.</summary>
    public static IReadOnlyList<ScheduleDeclaration> Of(WorkerHello hello, ApiCall? call) =>
        hello.Schedules.Count <= DeclaredSchedules.CountMax && hello.Schedules.All(static schedule => schedule.CalculateSize() <= BytesMax)
            ? [.. hello.Schedules.Where(schedule => call?.Grants.Covers(schedule.Namespace) != false)]
            : throw ApiErrors.Invalid($"A worker can declare {DeclaredSchedules.CountMax} schedules, in {BytesMax} bytes each.");

    /// <summary>
    /// Returns the declarations of all members. The result is complete only if enough members are up, and all of those have responded.
    /// </summary>
    public static async Task<ListDeclarationsResponse> GatherAsync(IApiNode node, string @namespace, CancellationToken cancel)
    {
        var members = node.Members.Where(static member => member.State != MemberState.Left).ToList();
        var live = members.FindAll(static member => member.IsLive);
        var declarations = node.Declarations.In(@namespace).ToHashSet();
        // A majority of the members that may be running must be up. A member that stopped gracefully declares nothing, so it doesn't count.
        // In a cluster of two, one member is enough, because it could never be a majority.
        var possiblyRunning = members.Count(static member => member.IsLive || !member.Meta.IsDraining);
        var incompleteReason = live.Count * 2 > possiblyRunning || members.Count == 2
            ? null
            : $"Only {live.Count} of {members.Count} members are up.";
        foreach (var chunk in live.Where(member => member.Id != node.Self).Chunk(ConcurrentCallsMax))
        {
            if (incompleteReason is not null) break;
            var responses =
                await Task.WhenAll(chunk.Select(member => QueryMemberAsync(node, member, @namespace, cancel))).ConfigureAwait(false);
            declarations.UnionWith(responses.SelectMany(static response => response.Schedules));
            incompleteReason = Array.Find(responses, static response => response.Incomplete.Length > 0)?.Incomplete;
        }

        return new ListDeclarationsResponse
        {
            Schedules = { declarations },
            Incomplete = incompleteReason ?? "",
            CanPauseUndeclared = node.ClusterLevel >= ClusterVersion.V7,
        };
    }

    private static async Task<ListDeclarationsResponse> QueryMemberAsync(
        IApiNode node, MemberRecord member, string space, CancellationToken cancel)
    {
        var request = new ListDeclarationsRequest { Namespace = space, Local = true };
        try
        {
            using var call = new V1.Workers.WorkersClient(node.InvokerOf(member))
                .ListDeclarationsAsync(request, null, DateTime.UtcNow + CallTimeout, cancel);
            return await call.ConfigureAwait(false);
        }
        catch (RpcException)
        {
            return new() { Incomplete = $"Member {member.Meta.Name} did not answer." };
        }
    }
}
