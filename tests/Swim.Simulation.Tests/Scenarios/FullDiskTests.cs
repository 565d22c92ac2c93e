using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Nodes;
using Swim.Simulation.Scenarios;
using Xunit;

namespace Swim.Simulation.Tests.Scenarios;

/// <summary>Nodes whose disks are full are asked all the time: they read, write nothing, stay members, and keep every promise once there is room.</summary>
public sealed class FullDiskTests
{
    private readonly HashSet<Type> _served = [];
    private int _asked, _listed, _answered, _refused, _read;

    [Theory]
    [InlineData(5, 1)]
    [InlineData(3, 2)]
    [InlineData(1, 1)]
    [Trait("Speed", "Long")]
    public void A_node_whose_disk_is_full_answers_reads_and_refuses_writes(int nodes, ulong seed)
    {
        var run = ScenarioRunner.Run(Scenario.Find("full")!, nodes, seed, prepared => prepared.Watchers.Add(new Watching(looked =>
        {
            foreach (var node in looked.UpNodes.Where(static node => node.Replica!.StandsStill)) Ask(node);
        })));
        Assert.True(run.IsOk, string.Join('\n', run.Checks.Where(static check => check.Value is not null).Select(static check => $"{check.Key}: {check.Value}")));
        Assert.InRange(_asked, 20, int.MaxValue);
        Assert.Equal(_asked, _refused);
        // But for those that a restart cut off.
        Assert.InRange(_listed, 0.8 * _asked, _asked);
        Assert.InRange(_answered, 0.8 * _read, _read);
        Assert.InRange(_read, 1, int.MaxValue);
        Assert.Equal(3, _served.Count);
    }

    private void Count(Command read, Reply reply)
    {
        Assert.False(reply is Refused { Reason: RefusalReason.ResourceExhausted }, $"{read} is taken for a write");
        if (reply is Refused { Code: "SCHEDULE_NOT_FOUND" } or NamespacesShown or NamespaceUse) _served.Add(read.GetType());
    }

    private void Ask(SimNode node)
    {
        _asked++;
        node.Ask(new CancelCommand("default", default), reply => _refused += reply is Refused { Reason: RefusalReason.ResourceExhausted, Code: "DISK_FULL" } ? 1 : 0);
        Command[] reads =
            [new ScheduleCommand("default", "s", ScheduleAction.Get), new NamespacesCommand(null), new AdmitCommand("default")];
        foreach (var read in reads) node.Ask(read, reply => Count(read, reply));
        node.Ask(new ListCommand("default", ListPlace.Start, 100, 0, "", "", BucketSet.All()), reply =>
        {
            _listed += reply is Listed ? 1 : 0;
            if (reply is not Listed { Workflows: [var first, ..] } || !node.IsUp) return;
            _read += 2;
            node.Ask(new GetCommand("default", first.Place.Id, TimeSpan.Zero), answer => _answered += answer is Shown ? 1 : 0);
            node.Ask(new ExplainCommand("default", first.Place.Id, ""), answer => _answered += answer is Explained ? 1 : 0);
        });
    }
}
