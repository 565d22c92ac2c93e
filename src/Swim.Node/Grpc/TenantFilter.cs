using System.Text.RegularExpressions;
using Grpc.Core;
using Swim.Core.Primitives;
using Swim.Node.Security.Access;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Removes the figures that cover all namespaces from a response, if its caller is limited to namespaces. The fields that such a caller
/// gets are copied by name, so a new field is hidden until it is listed here.
/// </summary>
internal static partial class TenantFilter
{
    public static GetStatusResponse Apply(GetStatusResponse status, ServerCallContext context) =>
        LimitedGrantsOf(context) is not { } grants ? status : new()
        {
            NodeId = status.NodeId,
            Name = status.Name,
            Cluster = status.Cluster,
            Version = status.Version,
            Ready = status.Ready,
            // The description of a stall can name the workflow that the node was working on.
            NotReadyReason = status.Stalled.Length > 0 ? "The node is stalled." : status.NotReadyReason,
            LinkWarning = status.LinkWarning,
            UptimeMs = status.UptimeMs,
            MembersAlive = status.MembersAlive,
            MembersKnown = status.MembersKnown,
            RingFingerprint = status.RingFingerprint,
            Slots = status.Slots,
            Tls = status.Tls,
            Draining = status.Draining,
            Paused = status.Paused,
            SetAside = { status.SetAside.Where(entry => grants.Covers(entry.Namespace)) },
        };

    /// <summary>Filters reports whose limits, circuit breakers and statistics are those of one of the caller's namespaces.</summary>
    public static GetReportsResponse Apply(GetReportsResponse response, ServerCallContext context) =>
        LimitedGrantsOf(context) is null ? response : new()
        {
            Reports =
            {
                response.Reports.Select(static report => new NodeReport
                {
                    NodeId = report.NodeId,
                    Problem = report.Problem,
                    Version = report.Version,
                    Troubled = { report.Troubled },
                    BrokenLinks = { report.BrokenLinks },
                    Limits = { report.Limits },
                    Breakers = { report.Breakers },
                    Statistics = report.Statistics,
                }),
            },
        };

    /// <summary>Edits the finished texts, because the planner that wrote them doesn't know the caller.</summary>
    public static ExplainWorkflowResponse Apply(ExplainWorkflowResponse response, ServerCallContext context)
    {
        if (LimitedGrantsOf(context) is null) return response;
        foreach (var task in response.Tasks) task.Text = SharedDetails().Replace(task.Text, "");
        return response;
    }

    private static Grants? LimitedGrantsOf(ServerCallContext context) =>
        ApiCall.Of(context)?.Grants is { Namespaces.Count: > 0 } grants ? grants : null;

    // A pool's other handlers, a similar name, the length of a shared queue, and a node's memory usage.
    [GeneratedRegex("""
        ;\ they\ have\ .*?(?=\.(\ |$))
        | \ Did\ you\ mean\ '.*?'\?
        | \ Tasks\ of\ this\ planner\ ahead\ of\ it:\ \d*\.
        | ,\ behind\ \d+\ tasks\ with\ limits
        | (?<=waits\ for\ memory\.)\ .*
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex SharedDetails();
}
