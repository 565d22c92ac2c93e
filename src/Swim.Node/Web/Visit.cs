using Microsoft.AspNetCore.Http;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Web;

/// <summary>One look at a page: who, where and when, and the members that the answering node knows.</summary>
internal sealed class Visit(Visitor visitor, PageAddress address, PageClock clock, IReadOnlyList<Member> members)
{
    private const int ShortIdLength = 8;

    public Visitor Visitor => visitor;

    public PageAddress Address => address;

    public PageClock Clock => clock;

    /// <summary>Without those that have left. None where the node cannot tell.</summary>
    public IReadOnlyList<Member> Members => members;

    /// <summary>True from a restore until the cluster is resumed.</summary>
    public bool IsClusterPaused { get; private init; }

    /// <summary>The pools and handlers that are paused or throttled in the namespace.</summary>
    public IReadOnlyList<PausedPool> PausedPools { get; private set; } = [];

    /// <summary>The one in the address, else the first that is granted.</summary>
    public string Namespace => address["namespace"] is [_, ..] asked ? asked : visitor.Grants.Namespaces is [var one, ..] ? one : "default";

    public static async Task<Visit> BeginAsync(HttpRequest request, Visitor visitor, PageAddress address)
    {
        var known = await Answer.OfAsync(visitor.Cluster.GetMembersAsync(new GetMembersRequest())).ConfigureAwait(false);
        var members = known.Value?.Members.Where(static member => member.State != MemberState.Left) ?? [];
        // n2 comes before n10.
        var ordered = members.OrderBy(static member => member.Name.Length).ThenBy(static member => member.Name, StringComparer.Ordinal);
        var clock = PageClock.Of(request, visitor.NowMs());
        var visit = new Visit(visitor, address, clock, [.. ordered]) { IsClusterPaused = known.Value?.Paused == true };
        await visit.LoadPausedPoolsAsync().ConfigureAwait(false);
        return visit;
    }

    public async Task LoadPausedPoolsAsync()
    {
        var paused = visitor.Workers.ListPausedPoolsAsync(new() { Namespace = Namespace, Local = true });
        PausedPools = (await Answer.OfAsync(paused).ConfigureAwait(false)).Value?.Pools ?? [];
    }

    public static string Short(string id) => id[..Math.Min(id.Length, ShortIdLength)];

    public string NameOf(string nodeId) => members.FirstOrDefault(member => member.NodeId == nodeId)?.Name ?? Short(nodeId);

    /// <summary>The line that lists have for one workflow, with its details; null where there is none.</summary>
    public async Task<WorkflowSummary?> SummaryAsync(string id)
    {
        var request = new ListWorkflowsRequest { Namespace = Namespace, IdPrefix = id, Details = true, PageSize = 1 };
        var list = await Answer.OfAsync(visitor.Workflows.ListWorkflowsAsync(request)).ConfigureAwait(false);
        return list.Value?.Workflows.FirstOrDefault();
    }
}
