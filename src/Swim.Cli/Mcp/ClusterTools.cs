using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;
using Swim.Cli.Commands;
using Swim.Cli.Output;
using Swim.Client;
using Swim.V1;

namespace Swim.Cli.Mcp;

/// <summary>
/// The tools that <c>swim mcp</c> offers to Model Context Protocol (MCP) clients. Each tool makes one API call in a fixed namespace, and
/// returns the response as JSON. The names of the public methods and their parameters are part of the protocol.
/// </summary>
internal sealed class ClusterTools(SwimClient client, string @namespace)
{
    private const int PageSize = 20;
    private const string IdText = "The workflow's ID: 32 hexadecimal digits.";
    private const string DocumentText = "The workflow, in YAML or JSON.";

    [McpServerTool(ReadOnly = true), Description("Lists workflows, newest first, 20 at a time.")]
    public Task<CallToolResult> ListWorkflows(
        [Description("Only those in this state, such as RUNNING, SUCCEEDED or FAILED.")] string? state = null,
        [Description("Only those whose name starts with this.")] string? name = null,
        [Description("The token for the next page, from an earlier answer.")] string? page = null,
        CancellationToken cancel = default)
    {
        var request = new ListWorkflowsRequest { Namespace = @namespace, NamePrefix = name ?? "", PageToken = page ?? "" };
        if (!string.IsNullOrEmpty(state)) request.States.Add(WorkflowFilter.ParseState(state));
        return ToToolResultAsync(WorkflowPages.ReadAsync(client, request, PageSize, cancel));
    }

    [McpServerTool(ReadOnly = true), Description("Shows a workflow: its state, and the output or error of each task.")]
    public Task<CallToolResult> GetWorkflow(
        [Description(IdText)] string id,
        [Description("Waits up to 30 s for its end.")] bool wait = false,
        CancellationToken cancel = default) =>
        ToToolResultAsync(client.GetAsync(id, @namespace, wait ? SwimClient.WaitMax : TimeSpan.Zero, cancel));

    [McpServerTool(ReadOnly = true), Description("Says why tasks of a workflow do not run.")]
    public Task<CallToolResult> ExplainWorkflow(
        [Description(IdText)] string id,
        [Description("Only this task, in any state.")] string? task = null,
        CancellationToken cancel = default) =>
        ToToolResultAsync(client.ExplainAsync(id, task ?? "", @namespace, cancel));

    [McpServerTool(ReadOnly = true), Description("Shows the log of a task.")]
    public Task<CallToolResult> GetLogs(
        [Description(IdText)] string id,
        [Description("The task's ID.")] string task,
        [Description("Which attempt, from 1; 0 for the latest.")] int attempt = 0,
        CancellationToken cancel = default) =>
        ToToolResultAsync(client.LogsAsync(new() { Namespace = @namespace, WorkflowId = id, TaskId = task, Attempt = attempt }, cancel));

    [McpServerTool(ReadOnly = true), Description("Lists the pools of workers, their tasks, and the schemas of arguments.")]
    public Task<CallToolResult> ListWorkers([Description("Only this pool.")] string? pool = null, CancellationToken cancel = default) =>
        ToToolResultAsync(client.WorkersAsync(pool ?? "", cancel));

    [McpServerTool(ReadOnly = true), Description("Checks a workflow without running it. Each problem has its line and column.")]
    public Task<CallToolResult> ValidateWorkflow([Description(DocumentText)] string document, CancellationToken cancel = default) =>
        ToToolResultAsync(client.ValidateAsync(new() { Document = document }, cancel));

    [McpServerTool(ReadOnly = false), Description("Starts a workflow and answers its ID. get_workflow shows its result.")]
    public Task<CallToolResult> SubmitWorkflow(
        [Description(DocumentText)] string document,
        [Description("What $INPUT stands for.")] JsonObject? input = null,
        [Description("An idempotency key: the same key returns the same workflow.")] string? key = null,
        CancellationToken cancel = default) =>
        ToToolResultAsync(client.SubmitAsync(
            new() { Namespace = @namespace, Document = document, InputJson = input?.ToJsonString() ?? "", IdempotencyKey = key ?? "" },
            cancel));

    [McpServerTool(ReadOnly = false, Idempotent = true), Description("Cancels a workflow. Its running tasks are stopped.")]
    public Task<CallToolResult> CancelWorkflow([Description(IdText)] string id, CancellationToken cancel = default) =>
        ToToolResultAsync(client.CancelAsync(id, @namespace, cancel));

    private static async Task<CallToolResult> ToToolResultAsync<T>(Task<T> call)
        where T : IMessage
    {
        var json = JsonText.Of(await call.ConfigureAwait(false));
        return new CallToolResult { Content = [new TextContentBlock { Text = json }], StructuredContent = JsonElement.Parse(json) };
    }
}
