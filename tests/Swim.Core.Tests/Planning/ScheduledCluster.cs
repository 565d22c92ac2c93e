using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Planning;

/// <summary>A cluster on virtual time that notes which task starts where and when. Documents are JSON with single quotes.</summary>
internal sealed class ScheduledCluster
{
    private int _submissions;

    public ScheduledCluster(int nodes, int slots, Func<int, MemberMeta, MemberMeta>? meta = null, int backlogMax = 500_000, int absent = 0)
    {
        meta ??= static (_, usual) => usual;
        Nodes = new KernelCluster(
            nodes, absent: absent, meta: (node, usual) => meta(node, usual with { Slots = slots }), backlogMax: backlogMax)
        { Tool = Note };
        // New owners of limits grant nothing for a lease.
        Nodes.RunFor(11_000);
    }

    public KernelCluster Nodes { get; }

    /// <summary>The node that clients ask.</summary>
    public int Door { get; set; } = 1;

    public List<(string Label, int Node, long AtMs)> Starts { get; } = [];

    public IEnumerable<string> Labels => Starts.Select(static start => start.Label);

    /// <summary>A workflow of tasks t0, t1 and so on that take so long, with more fields for each task and for the whole.</summary>
    public SubmitCommand Document(string label, int count, int ms, string each = "", string whole = "", int planner = 0)
    {
        var task =
            $"'tool':'builtin:delay','timeout_ms':'2h','arguments':{{'ms':{ms},'value':'{label}'}}{(each.Length > 0 ? "," : "")}{each}";
        var tasks = string.Join(',', Enumerable.Range(0, count).Select(at => $"{{'id':'t{at}',{task}}}"));
        var submit = KernelCluster.Submission($"{{'tasks':[{tasks}]{(whole.Length > 0 ? "," : "")}{whole}}}".Replace('\'', '"'));
        return Enumerable.Range(0, 1_000).Select(_ => WorkflowId.FromKey("default", $"{++_submissions}", [], []))
            .Select(id => submit with { Id = id, Key = "" }).First(one => planner == 0 || PlannerOf(one.Id) == planner);
    }

    public WorkflowId Submit(string label, int count, int ms, string each = "", string whole = "", int planner = 0) =>
        Submit(Document(label, count, ms, each, whole, planner));

    public WorkflowId Submit(SubmitCommand submit, string input = "") =>
        Assert.IsType<Submitted>(Nodes.Ask(Door, submit with { Input = Encoding.UTF8.GetBytes(input.Replace('\'', '"')) })).Id;

    public void Pass(int ms) => Nodes.RunFor(ms);

    public WorkflowView Show(WorkflowId id) => Assert.IsType<Shown>(Nodes.Ask(Door, new GetCommand("default", id, TimeSpan.Zero))).View;

    public TaskExplanation Explain(WorkflowId id, string task = "t0") =>
        Assert.IsType<Explained>(Nodes.Ask(Door, new ExplainCommand("default", id, task))).Tasks[0];

    /// <summary>The most starts that lie within that time.</summary>
    public int MostWithin(int ms) => Starts.Max(first => Starts.Count(other => other.AtMs >= first.AtMs && other.AtMs < first.AtMs + ms));

    public int OwnerOf(string key) =>
        (int)new LimitKey("default", key, default).OwnerIn(Nodes.Replicas[new((ulong)Door)].Placement!).Value;

    private int PlannerOf(WorkflowId id) =>
        (int)Nodes.Replicas[new((ulong)Door)].Placement!.PlannerOf(Buckets.BucketOf(id.Place)).Value;

    private ToolOutcome? Note(int node, JsonObject arguments)
    {
        Starts.Add((arguments["value"]!.ToString(), node, Nodes.NowMs));
        return null;
    }
}
