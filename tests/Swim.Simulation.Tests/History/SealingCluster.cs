using System.Text;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Nodes;
using Xunit;

namespace Swim.Simulation.Tests.History;

/// <summary>A calm simulated cluster whose nodes seal each workflow as soon as it has ended.</summary>
internal sealed class SealingCluster
{
    public const string Succeeds = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}]}""";
    public const string Fails = """{"tasks":[{"id":"a","tool":"builtin:fail","arguments":{"message":"no"}}]}""";

    private const ulong Stranger = 77;

    /// <summary>The last <paramref name="joining"/> nodes start with <see cref="Join"/>.</summary>
    public SealingCluster(int nodes = 1, int joining = 0, Action<SimWorld>? adjust = null)
    {
        Simulator = new Simulator(seed: 1, nodes);
        Simulator.World.Archiving = AtOnce;
        adjust?.Invoke(Simulator.World);
        foreach (var node in Nodes.SkipLast(joining)) node.Start();
        Run(6);
    }

    public static SealingOptions AtOnce { get; } =
        new() { BeginBytes = 300, BatchBytes = 300, Quiet = TimeSpan.Zero, LoadedLifetime = TimeSpan.FromSeconds(0.3) };

    public Simulator Simulator { get; }

    public IReadOnlyList<SimNode> Nodes => Simulator.Nodes;

    public ReplicaCore this[int node] => Nodes[node].Replica!;

    public static int BucketOf(WorkflowId id) => Buckets.BucketOf(id.Place);

    public static IEnumerable<string> KeysOf(Func<int, bool> isOfBucket) => Enumerable.Range(0, int.MaxValue)
        .Select(static number => $"k{number}").Where(key => isOfBucket(Buckets.BucketOf(WorkflowId.PlaceOf("default", key))));

    public static SubmitCommand Submission(string key, string json = Succeeds)
    {
        var root = JsonDocumentReader.Read(Encoding.UTF8.GetBytes(json)).Root!;
        var bytes = CanonicalWorkflow.Write(WorkflowReader.Read(root, new ReaderOptions { RetentionAbove = TimeSpan.Zero }).Definition!);
        return new SubmitCommand(WorkflowId.FromKey("default", key, bytes, []), "default", key, bytes, default, AckLevel.K);
    }

    public static GetCommand Get(WorkflowId id) => new("default", id, TimeSpan.Zero);

    public void Run(double seconds) => Simulator.RunFor(TimeSpan.FromSeconds(seconds));

    public bool RunUntil(Func<bool> holds, double seconds = 20) => Simulator.RunUntil(holds, TimeSpan.FromSeconds(seconds));

    public void Join() => Nodes[^1].Start();

    public void Restart(int node = 0)
    {
        Nodes[node].Crash(losesPower: true);
        Nodes[node].Start();
        Run(3);
    }

    public Reply Ask(Command command, int node = 0)
    {
        Reply? reply = null;
        Nodes[node].Ask(command, answer => reply = answer);
        Assert.True(RunUntil(() => reply is not null), $"{command} has no answer");
        return reply!;
    }

    /// <summary>Runs jobs under these keys, and waits until all are sealed.</summary>
    public WorkflowId[] Seal(IEnumerable<string> keys, string json = Succeeds)
    {
        var submissions = keys.Select(key => Submission(key, json)).ToList();
        foreach (var submission in submissions) Assert.Null(Ask(submission) as Refused);
        Run(1);
        Assert.True(RunUntil(() => Simulator.UpNodes.All(static node => node.Replica!.WorkflowCount == 0)), "Not all is sealed.");
        Run(1);
        return [.. submissions.Select(static submission => submission.Id)];
    }

    public WorkflowId SealOne(string json = Succeeds) => Seal(["k"], json)[0];

    /// <summary>Runs further jobs until the first node has a checkpoint of all that it holds now.</summary>
    public void Checkpoint()
    {
        // One that is under way may have passed the bucket already.
        var wanted = Nodes[0].Checkpoints + 2;
        for (var key = 0; Nodes[0].Checkpoints < wanted; key++) Seal([$"filler{wanted}-{key}"]);
    }

    /// <summary>A cell of a kind that a later version may have, as a node would write it that was cut off.</summary>
    public Cell LateCell(WorkflowId id, int number = 1) => new(
        new CellKey(id, (CellKind)250, new Subkey((ulong)number)), HlcTimestamp.From(Simulator.TrueMs - 1_000, 0), new NodeId(Stranger),
        new Dot(Stranger, (ulong)number), new byte[] { 1 });

    public void Push(Cell cell) =>
        Give(new DeltaFrame(BucketOf(cell.Key.Workflow), cell.Dot.Writer, cell.Dot.Seq, cell.Dot.Seq, [cell], null));

    public void Give(DeltaFrame frame) => Nodes[0].Process!.State.OnFrame(new NodeId(Stranger), PeerCodec.Encode(new PushCells([frame])));

    public bool Has(Cell cell, int node = 0) => this[node].Find(cell.Key.Workflow)?.Find(cell.Key.Kind, cell.Key.Subkey) is not null;

    /// <summary>The node's own bucket, and not the copy with its packs that checkers get.</summary>
    public Bucket OwnBucket(WorkflowId id, int node = 0) => this[node].FindInMemory(BucketOf(id))!;

    public List<string> FilesOf(int node = 0) =>
        [.. Nodes[node].Disk.List().Where(static name => name.StartsWith("history-", StringComparison.Ordinal))];

    /// <summary>Flips a bit in the first block of each file.</summary>
    public void DamagePacks(int node = 0)
    {
        var disk = Nodes[node].Disk;
        foreach (var file in new HistoryDisk(disk, 0).ReadTables().ToList()) disk.FlipBit(file.Name, file.Table!.BlocksOffset + 10, 0);
    }

    /// <summary>Keeps a workflow for so long, and its tombstone for two seconds.</summary>
    public static ForgettingOptions Keeping(double seconds) =>
        new() { Retention = TimeSpan.FromSeconds(seconds), Grace = TimeSpan.FromSeconds(2), HintTtl = TimeSpan.FromSeconds(1) };
}
