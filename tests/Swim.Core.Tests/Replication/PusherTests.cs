using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Replication;

/// <summary>Which owner is sent a write, and when.</summary>
public sealed class PusherTests
{
    private const string Key = "0123456789abcdef0123456789abcdef";
    private const string Job = "{tasks: [{id: a, echo(1)}]}";
    private const string DelayedJob = "{tasks: [{id: w, wait_for: {delay: 1s}}, {id: a, depends_on: [w], echo(1)}]}";

    private static readonly int Bucket = Buckets.BucketOf(WorkflowId.PlaceOf("default", Key));

    private readonly List<(long AtMs, int To, DeltaFrame Frame)> _pushed = [];
    private KernelCluster _cluster = null!;
    private int[] _owners = [];
    private int _silentOwner;
    private int _drainingOwner;

    [Theory]
    [InlineData(2, 1)]
    [InlineData(3, 1)]
    [InlineData(4, 2)]
    [InlineData(5, 2)]
    public void A_submission_goes_to_a_majority_at_once_and_to_the_rest_within_20_ms(int replicas, int prompt)
    {
        Start(replicas);
        var startMs = _cluster.NowMs;

        var reply = Submit(Job);
        _cluster.RunFor(100);

        Assert.True(reply.Acked >= AckLevel.K);
        var delays = _owners[1..].Select(owner => FirstPushMs(owner, CellKind.Definition) - startMs).ToList();
        Assert.All(delays[..prompt], static delay => Assert.InRange(delay, 0, 5));
        Assert.All(delays[prompt..], static delay => Assert.InRange(delay, 15, 25));
    }

    [Theory]
    [InlineData(Job, AckLevel.All)]
    [InlineData("{consistency: majority, tasks: [{id: a, echo(1)}]}", AckLevel.K)]
    internal void Level_all_and_majority_workflows_reach_every_owner_at_once(string document, AckLevel level)
    {
        Start();
        var startMs = _cluster.NowMs;

        Submit(document, level);
        _cluster.RunFor(100);

        Assert.All(_owners[1..], owner => Assert.InRange(FirstPushMs(owner, CellKind.Definition) - startMs, 0, 5));
    }

    [Fact]
    public void A_caller_that_starts_to_wait_for_all_owners_releases_the_deferred_copy()
    {
        Start();
        var startMs = _cluster.NowMs;
        Submit(Job);

        Assert.Equal(AckLevel.All, Submit(Job, AckLevel.All).Acked);

        Assert.InRange(FirstPushMs(_owners[2], CellKind.Definition) - startMs, 0, 10);
    }

    [Fact]
    public void The_last_owner_gets_a_short_job_as_one_frame_without_its_overwritten_cells()
    {
        Start();

        Submit(Job);
        _cluster.RunFor(100);

        var frame = Assert.Single(_pushed, push => push.To == _owners[2]).Frame;
        Assert.Equal(TaskState.Succeeded, Assert.Single(frame.Cells, static cell => cell.Key.Kind == CellKind.Status).Status.State);
        Assert.Equal((1UL, _pushed.Max(static push => push.Frame.SeqTo)), (frame.SeqFrom, frame.SeqTo));
        Assert.Single(_cluster.Replicas.Values.Select(static replica => replica.DigestOf(Bucket)).Distinct());
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("at_most_once: true, ", false)]
    public void A_claim_is_deferred_unless_its_task_runs_at_most_once(string option, bool isDeferred)
    {
        Start();
        Submit($"{{tasks: [{{id: a, {option}after(5000, 1)}}]}}");
        _cluster.RunFor(1_000);

        var (atMs, _, frame) = _pushed.First(push => push.To == _owners[1] && push.Frame.Cells.Any(IsRunning));
        Assert.Equal(isDeferred, atMs - frame.Cells.First(IsRunning).Timestamp.PhysicalMs >= 15);

        static bool IsRunning(Cell cell) => cell is { Key.Kind: CellKind.Status, Status.State: TaskState.Running };
    }

    [Fact]
    public void A_large_write_is_not_deferred()
    {
        Start();
        var startMs = _cluster.NowMs;
        var text = Convert.ToHexString([.. Enumerable.Range(0, DeferredFrames.BytesMax).Select(static n => (byte)StableHash.Of($"{n}"))]);

        Submit($"{{tasks: [{{id: a, echo(x{text})}}]}}");
        _cluster.RunFor(100);

        Assert.InRange(FirstPushMs(_owners[2], CellKind.Definition) - startMs, 0, 5);
    }

    [Theory]
    [InlineData("drains")]
    [InlineData("has lost an owner")]
    public void Nothing_is_deferred_by_a_node_that(string condition)
    {
        Start(nodes: 4);
        if (condition == "drains") _drainingOwner = _owners[0];
        else _cluster.Kill(_owners[1]);
        _cluster.Announce();
        _cluster.RunFor(1_000);
        var startMs = _cluster.NowMs;

        Submit(Job);
        _cluster.RunFor(100);

        Assert.InRange(FirstPushMs(_owners[2], CellKind.Definition) - startMs, 0, 5);
    }

    [Fact]
    public void A_change_of_the_members_sends_what_was_deferred()
    {
        Start();
        var startMs = _cluster.NowMs;
        Submit(Job);

        _cluster.Kill(_owners[1]);
        _cluster.RunFor(100);

        Assert.InRange(FirstPushMs(_owners[2], CellKind.Definition) - startMs, 0, 10);
    }

    [Fact]
    public void A_node_whose_disk_fills_up_still_sends_what_it_has_acknowledged()
    {
        Start();
        var id = Submit(Job).Id;

        _cluster.SetDiskFull(_owners[0], true);
        _cluster.RunFor(5);

        Assert.NotNull(_cluster.Replicas[new NodeId((ulong)_owners[2])].Find(id));
    }

    [Fact]
    public void A_task_that_was_claimed_just_before_the_disk_filled_up_starts_only_once()
    {
        Start();
        Submit("{tasks: [{id: w, wait_for: {delay: 1s}}, "
            + "{id: a, depends_on: [w], after(200, 1)}, {id: b, depends_on: [w], after(200, 1)}]}");
        _cluster.RunUntil(() => _cluster.Started == 2, 2_000);

        _cluster.SetDiskFull(_owners[0], true);
        _cluster.RunFor(5_000);

        Assert.Equal(2, _cluster.Started);
    }

    [Fact]
    public void A_successor_that_stops_answering_still_gets_awaited_writes_but_delays_nobody()
    {
        Start();
        _silentOwner = _owners[1];
        var id = Submit(DelayedJob).Id;
        _cluster.RunFor(100);
        var startMs = _cluster.NowMs;

        Assert.IsNotType<Refused>(_cluster.Ask(_owners[0], new CancelCommand("default", id)));

        Assert.InRange(_cluster.NowMs - startMs, 0, 10);
        Assert.Contains(_pushed, push => push.To == _owners[1] && push.AtMs >= startMs);
    }

    private void Start(int replicas = 3, int nodes = 0)
    {
        _cluster = new KernelCluster(Math.Max(replicas, nodes), replicas: replicas,
            meta: (node, usual) => usual with { IsDraining = node == _drainingOwner });
        _cluster.RunFor(3_000);
        _owners = [.. _cluster.Replicas.Values.First().Placement!.ActingOwners(Bucket).Select(static owner => (int)owner.Value)];
        _cluster.IsLost = (from, to, message) =>
        {
            if (message is PushCells push && (int)from.Value == _owners[0])
                _pushed.AddRange(push.Frames.Select(frame => (_cluster.NowMs, (int)to.Value, frame)));
            return (int)from.Value == _silentOwner;
        };
    }

    private Submitted Submit(string document, AckLevel level = AckLevel.K) =>
        Assert.IsType<Submitted>(_cluster.Ask(_owners[0], KernelCluster.Submission(Loose.Json(document), Key, level)));

    private long FirstPushMs(int owner, CellKind kind) =>
        _pushed.First(push => push.To == owner && push.Frame.Cells.Any(cell => cell.Key.Kind == kind)).AtMs;
}
