using Microsoft.AspNetCore.Http;
using Swim.Node.Web.Screens;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Web;

/// <summary>
/// The context for rendering one dashboard page: the user, the URL, the clock, and the cluster state that every page needs. It is created
/// for each request and for each live update.
/// </summary>
internal sealed class Visit(Visitor visitor, PageAddress address, PageClock clock, IReadOnlyList<Member> members)
{
    private const int ShortIdLength = 8;

    public Visitor Visitor => visitor;

    public PageAddress Address => address;

    public PageClock Clock => clock;

    /// <summary>The cluster's members, except those that have left. The list is empty if the request for it failed.</summary>
    public IReadOnlyList<Member> Members => members;

    /// <summary>True from a restore until the cluster is resumed.</summary>
    public bool IsClusterPaused { get; private init; }

    /// <summary>Says what this node holds back because it reaches too few members. It is empty if the node has a majority.</summary>
    public string MinorityWarning { get; private init; } = "";

    /// <summary>The broken links between members, beginning with those on which this node makes the calls.</summary>
    public IReadOnlyList<LinkProblem> BrokenLinks { get; private init; } = [];

    /// <summary>The pools and handlers that are paused or throttled in the namespace.</summary>
    public IReadOnlyList<PausedPool> PausedPools { get; private set; } = [];

    /// <summary>The state of the page's text search. All live updates of a page share one instance.</summary>
    public SearchProgress Search { get; set; } = new();

    /// <summary>A token that is cancelled when the user leaves the page.</summary>
    public CancellationToken Aborted { get; private init; }

    /// <summary>The namespace in the URL, or else the first namespace that the user is granted, or else "default".</summary>
    public string Namespace =>
        address["namespace"] is [_, ..] requested ? requested : visitor.Grants.Namespaces is [var first, ..] ? first : "default";

    /// <summary>True if the user is limited to namespaces, so the API omits the figures that cover all of them.</summary>
    public bool IsTenant => visitor.Grants.Namespaces.Count > 0;

    /// <summary>The action that has just succeeded, if any.</summary>
    public DoneNotice? Done { get; set; }

    public static async Task<Visit> BeginAsync(HttpRequest request, Visitor visitor, PageAddress address)
    {
        var response = await ApiResult.CaptureAsync(visitor.Cluster.GetMembersAsync(new GetMembersRequest())).ConfigureAwait(false);
        var members = response.Value?.Members.Where(static member => member.State != MemberState.Left) ?? [];
        // Sorting by length first puts n2 before n10.
        var ordered = members.OrderBy(static member => member.Name.Length).ThenBy(static member => member.Name, StringComparer.Ordinal);
        var clock = PageClock.Of(request, visitor.NowMs());
        var self = members.FirstOrDefault(static member => member.Self)?.NodeId;
        var links = response.Value?.BrokenLinks ?? [];
        var visit = new Visit(visitor, address, clock, [.. ordered])
        {
            Aborted = request.HttpContext.RequestAborted,
            IsClusterPaused = response.Value?.Paused == true,
            MinorityWarning = response.Value?.MinorityWarning ?? "",
            BrokenLinks =
                [.. links.OrderBy(link => link.FromNodeId != self).ThenBy(static link => link.Description, StringComparer.Ordinal)],
        };
        await visit.LoadPausedPoolsAsync().ConfigureAwait(false);
        return visit;
    }

    public async Task LoadPausedPoolsAsync()
    {
        var paused = visitor.Workers.ListPausedPoolsAsync(new() { Namespace = Namespace, Local = true });
        PausedPools = (await ApiResult.CaptureAsync(paused).ConfigureAwait(false)).Value?.Pools ?? [];
    }

    public static string ShortId(string id) => id[..Math.Min(id.Length, ShortIdLength)];

    public string NameOf(string nodeId) => members.FirstOrDefault(member => member.NodeId == nodeId)?.Name ?? ShortId(nodeId);

    /// <summary>Returns the list entry, with details, for the workflow that has this ID or ID prefix, or null if there is none.</summary>
    public async Task<WorkflowSummary?> SummaryAsync(string id)
    {
        var request = new ListWorkflowsRequest { Namespace = Namespace, IdPrefix = id, Details = true, PageSize = 1 };
        var list = await ApiResult.CaptureAsync(visitor.Workflows.ListWorkflowsAsync(request)).ConfigureAwait(false);
        return list.Value?.Workflows.FirstOrDefault();
    }
}
