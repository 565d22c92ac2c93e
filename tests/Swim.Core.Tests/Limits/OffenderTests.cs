using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Limits;

public sealed class OffenderTests
{
    private readonly FlowCluster _cluster = new();
    private readonly WorkflowId _child;

    public OffenderTests()
    {
        _cluster.Submit("{tasks:[{id:a, foreach:[1,2], tasks:[{id:w, wait_for:{delay:5s}}, {id:b, depends_on:[w], echo(1)}]}]}").Pass(500);
        _child = _cluster.Show().Tasks[0].Child!.Value;
        _cluster.Nodes.Adjust = (_, usual) => usual with { Offenders = [_cluster.Id] };
    }

    private KernelCluster Nodes => _cluster.Nodes;

    [Fact]
    public void What_is_set_aside_is_neither_run_nor_shown_and_the_rest_runs()
    {
        Restart(1, 2, 3);

        Assert.Empty(_cluster.Pass(10_000).Started);
        Command[] commands =
        [
            new GetCommand("default", _cluster.Id, TimeSpan.Zero), new GetCommand("default", _child, TimeSpan.Zero),
            new CancelCommand("default", _cluster.Id), new ExplainCommand("default", _cluster.Id, ""), new DeleteCommand("default", _child),
        ];
        foreach (var refusal in commands.Select(command => Assert.IsType<Refused>(Nodes.Ask(2, command))))
        {
            Assert.Equal("SET_ASIDE", refusal.Code);
            Assert.EndsWith($"'swim delete {_cluster.Id}'.", refusal.Message, StringComparison.Ordinal);
        }

        Assert.Equal([new Offender(_cluster.Id, "default", "")], Nodes.Replicas[new NodeId(1)].Offenders);
        var other = KernelCluster.Submission(Loose.Json("{tasks:[{id:c, echo(1)}]}"), "other");
        Nodes.Ask(1, other);
        Assert.Equal(["c"], _cluster.Pass(1_000).Started);
    }

    [Fact]
    public void Another_namespace_can_neither_see_nor_delete_it()
    {
        Restart(1, 2, 3);

        Assert.Equal("NOT_FOUND", Assert.IsType<Refused>(Nodes.Ask(1, new GetCommand("other", _cluster.Id, TimeSpan.Zero))).Code);
        Assert.Equal("NOT_FOUND", Assert.IsType<Refused>(Nodes.Ask(1, new DeleteCommand("other", _cluster.Id))).Code);
        Assert.All(Nodes.Replicas.Values, static replica => Assert.Single(replica.Offenders));
    }

    [Fact]
    public void It_is_deleted_with_its_children_although_it_has_not_ended()
    {
        Restart(1, 2, 3);

        Assert.IsType<Operated>(Nodes.Ask(2, new DeleteCommand("default", _cluster.Id)));
        _cluster.Pass(10_000);

        Assert.All(Nodes.Replicas.Values, static replica => Assert.Equal((0, 0), (replica.WorkflowCount, replica.Offenders.Count)));
        Assert.Equal(3, Nodes.Notices.OfType<OffenderDeleted>().Count());
        Assert.Empty(_cluster.Started);
    }

    [Fact]
    public void Owners_that_have_not_set_it_aside_lose_it_too_and_go_on()
    {
        var planner = (int)Nodes.Replicas[new NodeId(1)].Placement!.ActingOwners(Buckets.BucketOf(_cluster.Id.Place))[0].Value;
        Restart(planner);

        Assert.IsType<Operated>(Nodes.Ask((planner % 3) + 1, new DeleteCommand("default", _cluster.Id)));
        _cluster.Pass(10_000);

        Assert.All(Nodes.Replicas.Values, static replica => Assert.Equal((0, 0L), (replica.WorkflowCount, replica.BacklogCount)));
        Assert.Empty(_cluster.Started);
    }

    private void Restart(params int[] nodes)
    {
        foreach (var node in nodes) Nodes.Kill(node);
        foreach (var node in nodes) Nodes.Restart(node);
        _cluster.Pass(1_500);
    }
}
