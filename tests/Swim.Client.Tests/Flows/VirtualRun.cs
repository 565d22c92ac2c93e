using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Flows;
using Swim.Client.Values;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Documents;
using Xunit;

namespace Swim.Client.Tests.Flows;

/// <summary>Workflows on <see cref="VirtualNodes"/>, one after another.</summary>
internal sealed class VirtualRun
{
    private int _submitted;

    public VirtualRun(int seed = 1, bool decidesAlone = false) => Nodes = new VirtualNodes(seed, Worker, decidesAlone);

    public VirtualWorker Worker { get; } = new();

    public VirtualNodes Nodes { get; }

    public WorkflowId Id { get; private set; }

    public FlowOptions Options { get; init; } = new();

    public Principal? Submitter { get; init; }

    private ValueJson Json => field ??= new(Options.Json, NullLogger.Instance);

    public static byte[] Bytes(string json) => json.Length == 0 ? [] : CanonicalJson.Write(JsonNode.Parse(json));

    /// <summary>The bytes that the ID of a workflow is hashed from.</summary>
    public static byte[] Canonical(string document, string input = "")
    {
        var options = new ReaderOptions { AllowShell = true, Input = input.Length == 0 ? null : new(true, JsonNode.Parse(input)) };
        var reading = WorkflowDocument.Read(document, "", options);
        Assert.True(reading.TryGet(out var definition), $"{string.Join(' ', reading.Errors)} in {document}");
        return CanonicalWorkflow.Write(definition);
    }

    public static ulong HashOf<TIn, TOut>(Flow<TIn, TOut> flow) =>
        WorkflowId.FromKey("default", "k", Canonical(flow.ToDocument()), []).Content;

    public AckLevel Ack { get; init; } = AckLevel.K;

    public VirtualRun Start(string document, string input = "")
    {
        var (definition, key) = (Canonical(document, input), $"{++_submitted}");
        Id = WorkflowId.FromKey("default", key, definition, Bytes(input));
        var submit = new SubmitCommand(Id, "default", key, definition, Bytes(input), Ack) { By = Submitter };
        Assert.IsType<Submitted>(Nodes.Ask(submit));
        return this;
    }

    public VirtualRun Start<TIn, TOut>(Flow<TIn, TOut> flow, TIn input) =>
        Start(flow.ToDocument(Options), Json.Write(input, typeof(TIn)));

    public TOut Run<TIn, TOut>(Flow<TIn, TOut> flow, TIn input) => Start(flow, input).Result<TOut>();

    public WorkflowView Show(WorkflowId id, TimeSpan wait = default, int? node = null) =>
        Assert.IsType<Shown>(Nodes.Ask(new GetCommand("default", id, wait), node)).View;

    public WorkflowView End(int? node = null) => Show(Id, TimeSpan.FromMinutes(3), node);

    public TaskFailure Failure() => End().Tasks.First(static task => task.State == TaskState.Failed).Failure!;

    public T Result<T>(int? node = null)
    {
        var end = End(node);
        var tasks = end.Tasks.Select(static task => $"{task.Id} {task.State} {task.Failure?.Message}");
        Assert.True(end.State == WorkflowState.Succeeded, string.Join("; ", tasks));
        return Json.Read<T>(Encoding.UTF8.GetString(end.Output.Span))!;
    }
}
