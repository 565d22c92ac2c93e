using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Control;

/// <summary>Three nodes on virtual time that run one workflow, written as <see cref="Loose"/> JSON.</summary>
internal sealed class FlowCluster
{
    public FlowCluster(ForgettingOptions? forgetting = null, bool decidesAlone = false)
    {
        Nodes = new KernelCluster(3, forgetting: forgetting, adjust: decidesAlone ? KernelCluster.DecidingAlone : null)
        {
            Tool = Answer,
            OnStart = Starts.Add,
            OnAssigned = (_, assignment) => Assigned.Enqueue(assignment),
        };
        Nodes.RunFor(1_000);
    }

    public KernelCluster Nodes { get; }

    public List<StartTask> Starts { get; } = [];

    public Queue<AssignToWorker> Assigned { get; } = [];

    /// <summary>The argument <c>value</c> of each attempt.</summary>
    public List<string?> Values { get; } = [];

    public WorkflowId Id { get; private set; }

    public int Door { get; set; } = 1;

    /// <summary>A node without a majority runs the workflow only if this looks generated.</summary>
    public string Key { get; set; } = "k";

    /// <summary>What a task with the value <c>ask</c> gives on a node; null fails.</summary>
    public Func<int, string?> Ask { get; set; } = static _ => null;

    public IEnumerable<string> Started => Starts.Select(static start => start.TaskName);

    public static string StatesOf(WorkflowView view) =>
        string.Join(' ', view.Tasks.Select(static task => task.Failure?.Code ?? EnumName.Lower(task.State)));

    public FlowCluster Submit(string document, string input = "")
    {
        var (definition, given) = (Loose.Canonical(document), Loose.Bytes(input));
        Id = WorkflowId.FromKey("default", Key, definition, given);
        Assert.IsType<Submitted>(Nodes.Ask(Door, new SubmitCommand(Id, "default", Key, definition, given, AckLevel.K)));
        return this;
    }

    /// <summary>Cuts node 1 off. It gets the workflow first, the others a little later.</summary>
    public FlowCluster SubmitToBothSides(string document)
    {
        Nodes.Cut(1);
        Key = KernelCluster.GeneratedKey(1);
        Submit(document).Pass(300);
        Door = 2;
        return Submit(document);
    }

    public FlowCluster Pass(int ms)
    {
        Nodes.RunFor(ms);
        return this;
    }

    public FlowCluster Heal()
    {
        Nodes.Heal();
        return Pass(5_000);
    }

    public WorkflowView Show(WorkflowId? id = null) => Get(id ?? Id, TimeSpan.Zero);

    public WorkflowView Child(string task) => Show(Show().Tasks.Single(one => one.Id == task).Child!.Value);

    public WorkflowView End()
    {
        var view = Get(Id, TimeSpan.FromMinutes(3));
        Assert.True(view.State.IsTerminal(), StatesOf(view));
        return view;
    }

    public void Cancel() => Assert.IsType<CancelAccepted>(Nodes.Ask(Door, new CancelCommand("default", Id)));

    public Reply Signal(string name, string payload, string? id = null, int? door = null) =>
        Nodes.Ask(door ?? Door, new SignalCommand("default", Id, name, id ?? payload, Loose.Bytes(payload)));

    private WorkflowView Get(WorkflowId id, TimeSpan wait) =>
        Assert.IsType<Shown>(Nodes.Ask(Door, new GetCommand("default", id, wait), 200_000)).View;

    private ToolOutcome? Answer(int node, JsonObject arguments)
    {
        Values.Add((arguments["value"] as JsonValue)?.ToString());
        return Answer(node, Values[^1]);
    }

    private ToolOutcome? Answer(int node, string? value) => value switch
    {
        "ask" when Ask(node) is { } answer => ToolOutcome.Succeeded(Loose.Tree(answer).ToJsonNode()),
        "ask" or "bad" => ToolOutcome.Failed("BAD", "no", retryable: true),
        "big" => ToolOutcome.Succeeded(new JsonObject { ["text"] = new string('x', 900_000), ["n"] = 7 }),
        _ => null,
    };
}
