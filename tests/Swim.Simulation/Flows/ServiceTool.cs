using System.Text.Json.Nodes;
using Swim.Core.Workflows;

namespace Swim.Simulation.Flows;

/// <summary>Makes <c>builtin:delay</c> stand for a call over the network, which fails on a node that can't reach the service.</summary>
internal static class ServiceTool
{
    /// <summary>The member of the value that marks such a call.</summary>
    public const string Marker = "needs_service";

    /// <summary>Returns the failure, or null if the task runs as usual.</summary>
    public static ToolOutcome? Run(Simulator cluster, int node, JsonObject arguments) =>
        cluster.WithoutService.Contains(node) && arguments["value"] is JsonObject value && value.ContainsKey(Marker)
            ? ToolOutcome.Failed("SERVICE_UNREACHABLE", "The service can't be reached.", retryable: true)
            : null;
}
