using Swim.Node.Web.Graphs;
using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>
/// The data for the dashboard's Cluster screen: each member's report, the connectivity diagram, the hash ring, and the tasks that ran
/// twice.
/// </summary>
internal sealed record ClusterScreen(
    IReadOnlyDictionary<string, NodeReport> Reports, ReachPicture Reach, Answer<GetRingResponse> Ring, Answer<ListMergesResponse> Merges)
    : Screen("Cluster", "cluster")
{
    public static async Task<ClusterScreen> ReadAsync(Visit visit)
    {
        var (visitor, space) = (visit.Visitor, visit.Namespace);
        var merges = Answer.OfAsync(visitor.Workflows.ListMergesAsync(new() { Namespace = space, PageToken = visit.Address["after"] }));
        var ring = Answer.OfAsync(visitor.Cluster.GetRingAsync(new()));
        var gathered = await Answer.OfAsync(visitor.Cluster.GetReportsAsync(new() { Namespace = space })).ConfigureAwait(false);
        var reports = (gathered.Value?.Reports ?? []).DistinctBy(static one => one.NodeId).ToDictionary(static one => one.NodeId);
        var picture = new ReachPicture(visit.Members, reports);
        return new ClusterScreen(reports, picture, await ring.ConfigureAwait(false), await merges.ConfigureAwait(false));
    }
}
