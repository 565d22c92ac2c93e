using Swim.Core.Contract;
using Swim.Core.Primitives;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>Node 0 has a history, node 1 is dead, and node 2 copies slowly. So every new write needs the disk of that one.</summary>
internal sealed class JoiningCluster
{
    public const string Sleeps = """{"tasks":[{"id":"a","tool":"builtin:delay","arguments":{"ms":6000}}]}""";

    private const int Jobs = 1_500;

    /// <summary>Runs until the history is sealed.</summary>
    public JoiningCluster()
    {
        foreach (var key in Keys().Take(Jobs)) Cluster.Nodes[0].Ask(Submission(key), static _ => { });
        Cluster.Run(10);
        Cluster.Nodes[1].Crash(losesPower: false);
        Cluster.Run(10);
    }

    public SealingCluster Cluster { get; } = new(3, joining: 1, static world => world.Archiving = AtOnce with { BatchBytes = 200_000 });

    /// <summary>One with history that is copied late, from whichever end the node begins.</summary>
    public static int LateBucket { get; } = Keys().Take(Jobs).Select(BucketOfKey).Order().ElementAt(Jobs / 2);

    public bool IsCopying => Cluster[2].IsInInitialSync(LateBucket);

    /// <summary>A new job in the <see cref="LateBucket"/>.</summary>
    public static SubmitCommand Job(string json = Succeeds) =>
        Submission(Keys().Skip(Jobs).First(static key => BucketOfKey(key) == LateBucket), json);

    /// <summary>Runs until node 2 has said what it lacks.</summary>
    public void Join()
    {
        Cluster.Join();
        Cluster.Nodes[2].SlowLoop(TimeSpan.FromMilliseconds(300));
        Cluster.Run(3);
    }

    public Reply AwaitEnd(WorkflowId id) => Cluster.Ask(new GetCommand("default", id, TimeSpan.FromSeconds(10)));

    private static int BucketOfKey(string key) => Buckets.BucketOf(WorkflowId.PlaceOf("default", key));

    private static IEnumerable<string> Keys() => Enumerable.Range(0, int.MaxValue).Select(static number => $"k{number}");
}
