using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Node.Serving;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Grpc;

/// <summary>
/// Serves <c>GetReports</c>. It builds this node's report, with its version, load, limits, circuit breakers, statistics and connectivity
/// problems, and collects the same report from the other live members.
/// </summary>
internal sealed class NodeReportCollector(NodeParts parts, string @namespace, StatisticsPeriod period, ServerCallContext context)
{
    private const int ListedMax = 100;
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    public static string Version { get; } = typeof(NodeReportCollector).Assembly.GetName().Version!.ToString(3);

    public async Task<GetReportsResponse> GatherAsync(bool isLocal)
    {
        var peers = parts.Members.Where(member => !isLocal && member.IsLive && member.Id != parts.Self).Take(ListedMax - 1);
        return new GetReportsResponse
        {
            Reports = { await Task.WhenAll([GetLocalReportAsync(), .. peers.Select(QueryMemberAsync)]).ConfigureAwait(false) },
        };
    }

    /// <summary>
    /// Returns true if a member doesn't respond, or responds only through another member or over gRPC instead of directly over UDP.
    /// </summary>
    private static bool HasConnectivityProblem(MemberReach member) =>
        member.State is V1.MemberState.Suspect or V1.MemberState.Dead || member.Way is V1.ReachWay.Helper or V1.ReachWay.Stream;

    private static LimitReport ToProto(LimitLook limit) => new()
    {
        Key = limit.Name,
        PeriodMs = (long)limit.Period.TotalMilliseconds,
        Max = limit.Max,
        Held = limit.Held,
        Waiting = limit.Waiting,
    };

    private static BreakerReport ToProto(BreakerLook breaker) =>
        new() { Category = breaker.Category, State = EnumName.Of(breaker.State), Waiting = breaker.Waiting };

    private async Task<NodeReport> GetLocalReportAsync()
    {
        try
        {
            var report = await BuildLocalReportAsync().WaitAsync(CallTimeout, context.CancellationToken).ConfigureAwait(false);
            report.NodeId = $"{parts.Self}";
            return report;
        }
        catch (TimeoutException)
        {
            return new NodeReport { NodeId = $"{parts.Self}", Problem = "It is too busy to answer." };
        }
    }

    private async Task<NodeReport> BuildLocalReportAsync()
    {
        var reach = await new ClusterService(parts).GetReach(new GetReachRequest(), context).ConfigureAwait(false);
        var report = await parts.State.InspectRingAsync((_, replica) => BuildReport(replica)).ConfigureAwait(false);
        var running = await parts.State.InspectSchedulerAsync(static core => Tuple.Create(core.Running + core.WorkerAttempts))
            .ConfigureAwait(false);
        if (report is null)
            return new NodeReport { Problem = parts.Stopping.IsCancellationRequested ? "It is stopping." : "It has not joined yet." };
        report.TasksRunning = running?.Item1 ?? 0;
        report.Troubled.Add(reach.Members.Where(HasConnectivityProblem).Take(ListedMax));
        report.BrokenLinks.Add(reach.BrokenLinks.Where(link => link.FromNodeId == $"{parts.Self}"));
        return report;
    }

    private NodeReport BuildReport(ReplicaView replica)
    {
        var limits = replica.LimitsIn(@namespace).OrderByDescending(static limit => (limit.Waiting, limit.Held));
        var breakers = replica.BreakersIn(@namespace).OrderBy(static breaker => breaker.State == BreakerState.Closed);
        return new NodeReport
        {
            Version = Version,
            TasksWaiting = replica.WaitingCount,
            Limits = { limits.Take(ListedMax).Select(ToProto) },
            Breakers = { breakers.Take(ListedMax).Select(ToProto) },
            Statistics = period == StatisticsPeriod.Unspecified ? null : parts.State.Statistics.Read(@namespace, period, parts.NowMs),
        };
    }

    private async Task<NodeReport> QueryMemberAsync(MemberRecord member)
    {
        var noResponse = new NodeReport { NodeId = $"{member.Id}", Problem = "It does not answer." };

        // The call would only delay the other reports until it timed out.
        if (parts.Membership.Links.BrokenLinks.Any(link => link.From.Id == parts.Self && link.To.Id == member.Id))
            return new NodeReport(noResponse) { Problem = "This node can't call it." };
        var request = new GetReportsRequest { Namespace = @namespace, Local = true, Statistics = period };
        try
        {
            using var call = new Cluster.ClusterClient(parts.InvokerOf(member))
                .GetReportsAsync(request, null, DateTime.UtcNow + CallTimeout, context.CancellationToken);
            // Check the ID, because another node may have taken over the member's address.
            return (await call.ConfigureAwait(false)).Reports.FirstOrDefault(report => report.NodeId == noResponse.NodeId) ?? noResponse;
        }
        catch (RpcException)
        {
            return noResponse;
        }
    }
}
