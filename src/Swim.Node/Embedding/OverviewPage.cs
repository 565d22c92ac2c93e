using System.Net;
using Microsoft.AspNetCore.Http;
using Swim.Core.Primitives;
using Swim.Node.Grpc;
using Swim.Node.Hosting;
using Swim.Node.Http;

namespace Swim.Node.Embedding;

/// <summary>A page of the latest workflows, the workers and the members. It has no scripts, and changes nothing.</summary>
internal static class OverviewPage
{
    private const int WorkflowsShown = 50;

    public static async Task WriteAsync(HttpContext context, Task<NodeParts> parts)
    {
        var (node, call) = (await parts.ConfigureAwait(false), new HttpCall(context, context.RequestAborted));
        var workflows = await new WorkflowsService(node).ListWorkflows(new() { PageSize = WorkflowsShown }, call).ConfigureAwait(false);
        var workers = await new WorkersService(node).ListWorkers(new(), call).ConfigureAwait(false);
        var members = await new ClusterService(node).GetMembers(new(), call).ConfigureAwait(false);
        var root = Text(HttpApi.BaseOf(context.Request, ""));
        context.Response.Headers.ContentSecurityPolicy = "default-src 'none'; style-src 'unsafe-inline'";
        await ProtoJson.WriteAsync(context, "text/html; charset=utf-8", $$"""
            <!doctype html>
            <html lang="en">
            <meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark">
            <title>Swim Orchestrator</title>
            <style>body { font: 15px system-ui; margin: 2em } th, td { text-align: left; padding: .2em 2em .2em 0 }</style>
            <h1>Swim Orchestrator</h1>
            <p>As node {{Text(node.Name)}} sees it. <a href="{{root}}/openapi.json">API</a></p>
            {{Table("Latest workflows", ["ID", "name", "state", "tasks done"], workflows.Workflows.Select(one => Row(one, root)))}}
            {{Table("Workers", ["pool", "tasks", "node", "workers", "slots"], workers.Groups.Select(Row))}}
            {{Table("Members", ["name", "state", "address"], members.Members.Select(Row))}}
            </html>
            """).ConfigureAwait(false);
    }

    private static string Row(V1.WorkflowSummary workflow, string root) =>
        $"""<td><a href="{root}/v1/workflows/{workflow.WorkflowId}">{workflow.WorkflowId[..8]}</a></td>"""
        + Cells("td", workflow.Name, EnumName.Of(workflow.State), $"{workflow.TasksDone} of {workflow.Tasks}");

    private static string Row(V1.WorkerGroup group) =>
        Cells("td", group.Pool, string.Join(", ", group.Tasks), group.NodeName, $"{group.Workers}", $"{group.Slots}");

    private static string Row(V1.Member member) => Cells("td", member.Name, EnumName.Of(member.State), $"{member.Host}:{member.GrpcPort}");

    private static string Table(string title, string[] headings, IEnumerable<string> rows) =>
        $"<h2>{title}</h2><table>{string.Concat(rows.Prepend(Cells("th", headings)).Select(static row => $"<tr>{row}</tr>"))}</table>";

    private static string Cells(string tag, params string[] texts) => string.Concat(texts.Select(text => $"<{tag}>{Text(text)}</{tag}>"));

    private static string Text(string text) => WebUtility.HtmlEncode(text);
}
