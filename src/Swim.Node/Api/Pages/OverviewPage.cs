using System.Net;
using Microsoft.AspNetCore.Http;
using Swim.Core.Primitives;
using Swim.Node.Grpc;
using Swim.Node.Http;
using Swim.Node.Security.Access;
using Swim.Node.Serving;

namespace Swim.Node.Api.Pages;

/// <summary>A page of the latest workflows, the workers and the members. It has no scripts, and changes nothing.</summary>
internal static class OverviewPage
{
    private const int WorkflowsShown = 50;

    public static async Task WriteAsync(HttpContext context, Task<IApiNode> parts, string footer = "")
    {
        var (node, call) = (await parts.ConfigureAwait(false), new HttpCall(context, context.RequestAborted));
        var request = RequestOf(context, ApiCall.Of(call)?.Grants ?? Grants.All);
        var workflows = await new WorkflowsService(node).ListWorkflows(request, call).ConfigureAwait(false);
        var workers = await new WorkersService(node).ListWorkers(new(), call).ConfigureAwait(false);
        var members =
            new V1.GetMembersResponse { Members = { node.Members.Select(one => ProtoMapping.ToProto(one, node.Self, null, false)) } };
        var root = Text(HttpRoute.BaseOf(context.Request, ""));
        var head = $"""<p>As node {Text(node.Name)} sees it. <a href="{root}/openapi.json">API</a></p>""";
        await HtmlPage.WriteAsync(context, head + Tables(root, workflows, workers, members) + footer).ConfigureAwait(false);
    }

    /// <summary>For the namespace in the query, else for the first that is granted.</summary>
    public static V1.ListWorkflowsRequest RequestOf(HttpContext context, Grants grants) => new()
    {
        PageSize = WorkflowsShown,
        Namespace = context.Request.Query["namespace"] is [{ Length: > 0 } asked] ? asked : grants.Namespaces is [var one, ..] ? one : "",
    };

    public static string Tables(
        string root, V1.ListWorkflowsResponse workflows, V1.ListWorkersResponse workers, V1.GetMembersResponse members) => $"""
        <form><label>Namespace <input name="namespace"></label> <button>Show</button></form>
        {Table("Latest workflows", ["ID", "name", "state", "tasks done"], workflows.Workflows.Select(one => Row(one, root)))}
        {Table("Workers", ["pool", "tasks", "node", "workers", "slots"], workers.Groups.Select(Row))}
        {Table("Members", ["name", "state", "address"], members.Members.Select(Row))}
        """;

    private static string QueryOf(string @namespace) => @namespace == "default" ? "" : $"?namespace={Uri.EscapeDataString(@namespace)}";

    private static string Row(V1.WorkflowSummary workflow, string root) =>
        $"""<td><a href="{root}/v1/workflows/{workflow.WorkflowId}{QueryOf(workflow.Namespace)}">{workflow.WorkflowId[..8]}</a></td>"""
        + Cells("td", workflow.Name, EnumName.Of(workflow.State), $"{workflow.TasksDone} of {workflow.Tasks}");

    private static string Row(V1.WorkerGroup group) =>
        Cells("td", group.Pool, string.Join(", ", group.Tasks), group.NodeName, $"{group.Workers}", $"{group.Slots}");

    private static string Row(V1.Member member) => Cells("td", member.Name, EnumName.Of(member.State), $"{member.Host}:{member.GrpcPort}");

    private static string Table(string title, string[] headings, IEnumerable<string> rows) =>
        $"<h2>{title}</h2><table>{string.Concat(rows.Prepend(Cells("th", headings)).Select(static row => $"<tr>{row}</tr>"))}</table>";

    private static string Cells(string tag, params string[] texts) => string.Concat(texts.Select(text => $"<{tag}>{Text(text)}</{tag}>"));

    private static string Text(string text) => WebUtility.HtmlEncode(text);
}
