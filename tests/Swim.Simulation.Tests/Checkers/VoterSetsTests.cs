using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Tests.Backups;
using Swim.Simulation.Tests.History;
using Xunit;

namespace Swim.Simulation.Tests.Checkers;

[Trait("Speed", "Slow")]
public sealed class VoterSetsTests
{
    private const string LongTask = """{"consistency":"majority","tasks":[{"id":"t","tool":"builtin:delay","arguments":{"ms":18000}}]}""";

    // Nodes join one side of a partition, so each side has a majority of the owners in its own ring.
    [Fact]
    public void Attempts_with_different_voters_may_overlap()
    {
        var cluster = new SealingCluster(6, joining: 3);
        var observer = new Observer(new VoterSets(cluster.Simulator));
        cluster.Simulator.World.Observers.Add(observer);
        cluster.Simulator.Inflict(new CutFault([1, 2], [0, 3, 4, 5]));
        cluster.Simulator.Inflict(new CutFault([0, 3, 4, 5], [1, 2]));
        foreach (var node in cluster.Nodes.Skip(3)) node.Start();
        cluster.Run(40);

        // A key in the format of a generated key needs no quorum check.
        var submission = Enumerable.Range(0, 1_000).Select(static number => SealingCluster.Submission($"{number:x32}", LongTask))
            .First(submit => cluster.OwnersOf(SealingCluster.BucketOf(submit.Id)).All(static owner => owner >= 3));
        Assert.IsType<Submitted>(cluster.Ask(submission, node: 1));
        Assert.IsType<Submitted>(cluster.Ask(submission, node: 3));
        Assert.True(cluster.RunUntil(() => observer.Started.Count == 2, 15));
        observer.Voters.Look();

        Assert.False(observer.Voters.MayOverlap(observer.Started[0], observer.Started[0]));
        Assert.True(observer.Voters.MayOverlap(observer.Started[0], observer.Started[1]));
        Assert.Contains(nameof(Excuse.TwoSetsOfVoters), cluster.Simulator.Excuses.ByName);
    }

    private sealed class Observer(VoterSets voters) : IObserver
    {
        public VoterSets Voters => voters;

        public List<AttemptId> Started { get; } = [];

        public void OnWriting(int node, Cell cell, Now now) => voters.OnWriting(node, cell);

        public void OnTaskStarted(int node, StartTask task) => Started.Add(task.Attempt);
    }
}
