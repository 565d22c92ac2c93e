using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <content>Old versions and deleted schedules are freed, and nothing else is.</content>
public sealed partial class ScheduleTests
{
    private const int ChunksPerVersion = 2;

    private static readonly ForgettingOptions Brief =
        new() { Retention = TimeSpan.FromSeconds(20), Grace = TimeSpan.FromSeconds(4), HintTtl = TimeSpan.FromSeconds(1) };

    private static readonly WorkflowId ScheduleId = Command(default).Id;

    private List<WorkflowCells?> Copies => [.. _cluster.Replicas.Values.Select(static replica => replica.Find(ScheduleId))];

    private bool IsCollected => _cluster.Replicas.Values.All(static one => one.Find(ScheduleId) is null && !one.HasTombstone(ScheduleId));

    [Fact]
    public void Only_the_current_version_stays_also_after_a_restart()
    {
        UseBriefGrace();
        foreach (var version in "abcda") SaveVersion(version);
        AssertAllHold('a');
        Assert.All(_cluster.Replicas.Values, static replica => Assert.Equal(0, replica.UnexplainedCount));

        RestartAll();

        AssertAllHold('a');
    }

    [Fact]
    public void A_version_that_one_side_has_freed_can_be_saved_again_on_the_other()
    {
        UseBriefGrace();
        SaveVersion('a');
        _cluster.Cut(1);
        SaveVersion('b', node: 2);
        SaveVersion('a', node: 1);

        _cluster.Heal();

        AssertAllHold('a');
    }

    // Release 0.5 doesn't write the chunks that it has.
    [Fact]
    public void A_version_keeps_chunks_that_are_older_than_itself()
    {
        var node = new Replication.LoneReplica(new ReplicaSettings(new NodeId(1), 7), new Prng(1))
        {
            Now = new Now(0, StartMs),
            Outbox = new Outbox(),
        };
        node.Store.UseWriter(1);
        new ScheduleEditor(node.Call, node.Store, node.Writes, Version('a')).Apply();
        var first = ScheduleVersions.CurrentOf(node.Store.Find(ScheduleId))!;
        new ScheduleEditor(node.Call, node.Store, node.Writes, Version('b')).Apply();
        node.Writes.Write(first.Key, first.PayloadBytes);

        node.Store.BeginPurgingOldSchedules();

        Assert.True(HoldsOnly(node.Store.Find(ScheduleId), 'a'));
    }

    [Fact]
    public void Collection_waits_for_a_member_that_is_down_and_lasts_across_a_restart()
    {
        UseBriefGrace();
        SaveVersion('a');
        _cluster.Kill(3);
        Do(ScheduleAction.Delete);
        _cluster.RunFor(30_000);
        Assert.Empty(Copies[0]!.OfKind(CellKind.Chunk));

        _cluster.Reboot(3);
        Await(() => IsCollected);
        RestartAll();

        Assert.True(IsCollected);
        Assert.Empty(_runs);
    }

    [Theory]
    [Trait("Speed", "Slow")]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    public void A_schedule_that_is_created_again_during_its_collection_survives(bool isOnCollector, bool hasLowWaterMark)
    {
        UseBriefGrace();
        if (hasLowWaterMark)
        {
            SaveVersion('a');
            Do(ScheduleAction.Delete);
            Await(() => IsCollected);
        }

        SaveVersion('a');
        Do(ScheduleAction.Delete);
        Await(() => Copies.Contains(null));
        var node = 1 + Copies.FindIndex(cells => cells is null == isOnCollector);
        _cluster.Cut(node);
        SaveVersion('a', node);
        _cluster.RunFor(15_000);

        _cluster.Heal();

        AssertAllHold('a');
        RestartAll();
        AssertAllHold('a');
        _runs.Clear();
        _cluster.RunFor(30_000);
        Assert.Equal((3, 3), (Ticks.Count(), Ticks.Distinct().Count()));
        Assert.Empty(_cluster.Notices.OfType<WorkflowSetAside>());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void An_old_copy_of_a_disk_does_not_bring_a_collected_schedule_back(int node)
    {
        UseBriefGrace();
        SaveVersion('a');
        var records = _cluster.LogOf(node).Count;
        Do(ScheduleAction.Delete);
        Await(() => IsCollected);

        RestartFromOldLog(node, records);

        Await(() => IsCollected);
        Assert.Empty(_runs);
    }

    [Fact]
    public void An_old_copy_of_a_disk_does_not_pause_a_later_schedule_of_the_same_name()
    {
        UseBriefGrace();
        SaveVersion('a');
        Do(ScheduleAction.Pause);
        _cluster.RunFor(100);
        var records = _cluster.LogOf(3).Count;
        Do(ScheduleAction.Delete);
        Await(() => IsCollected);
        SaveVersion('b');

        RestartFromOldLog(3, records);

        AssertAllHold('b');
        Assert.False(Assert.IsType<ScheduleShown>(Do(ScheduleAction.Get)).View!.IsPaused);
    }

    [Fact]
    public void The_second_pass_of_a_backup_includes_a_schedule_that_was_recreated_during_the_first()
    {
        UseBriefGrace();
        SaveVersion('a');
        Do(ScheduleAction.Delete);
        _cluster.RunFor(1_000);
        var sinceMs = ScheduleVersions.SavedAt(Copies[0]!).PhysicalMs;
        Assert.Empty(SecondPassFilter.Filter(Copies[0]!.All, sinceMs));

        SaveVersion('b');

        Assert.Contains(ScheduleVersions.CurrentOf(Copies[0])!.Dot, SecondPassFilter.Filter(Copies[0]!.All, sinceMs).Select(static cell => cell.Dot));
    }

    [Fact]
    public void Listing_ten_times_as_many_schedules_allocates_ten_times_as_much() =>
        Assert.InRange(BytesToList(1_000), 0, 12 * BytesToList(100));

    private static long BytesToList(int count)
    {
        var cluster = new KernelCluster(1);
        var saving = Saving(new("@every 3600s"), 0);
        var names = Enumerable.Range(0, count).Select(static number => $"s{number}").ToList();
        foreach (var name in names.Append("deleted")) cluster.Ask(1, saving with { Name = name });
        cluster.Ask(1, saving with { Namespace = "other" });
        cluster.Ask(1, Command(ScheduleAction.Delete) with { Name = "deleted" });

        var before = GC.GetAllocatedBytesForCurrentThread();
        var listed = new List<ListedSchedule>();
        for (var pages = 0; pages <= count / 10; pages++)
        {
            var command = new ListSchedulesCommand("default", listed.LastOrDefault()?.Place ?? ListPlace.Start, 10, BucketSet.All());
            listed.AddRange(Assert.IsType<SchedulesListed>(cluster.Ask(1, command)).Schedules);
        }

        var bytes = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.Equal(names, listed.Select(static one => one.View.Name).Reverse());
        return bytes;
    }

    private static ScheduleCommand Version(char letter) => Saving(EveryTen, 0) with
    {
        Action = ScheduleAction.Replace,
        Input = Encoding.UTF8.GetBytes($"\"{new string(letter, Blob.ChunkBytes)}\""),
    };

    private static bool HoldsOnly(WorkflowCells? cells, char version) => StoredSchedule.Of(cells) is { } stored
        && cells!.BytesOf(stored.Input)?.Span[1] == version && cells.OfKind(CellKind.Chunk).Count() == ChunksPerVersion;

    private void UseBriefGrace() => _cluster = new KernelCluster(
        3, adjust: static (_, usual) => usual with { Forgetting = Brief })
    {
        Tool = Note,
    };

    private void SaveVersion(char letter, int node = 1)
    {
        Assert.IsType<ScheduleShown>(_cluster.Ask(node, Version(letter)));
        _cluster.RunFor(100);
    }

    private void AssertAllHold(char version)
    {
        _cluster.RunFor(10_000);
        Await(() => _cluster.Replicas.Values.DistinctBy(static replica => replica.DigestOf(Command(default).Bucket)).Count() == 1);
        Assert.All(Copies, cells => Assert.True(HoldsOnly(cells, version)));
    }

    private void Await(Func<bool> condition)
    {
        _cluster.RunUntil(condition, 60_000);
        Assert.True(condition());
    }

    private void RestartAll()
    {
        _cluster.StopAll([1, 2, 3], 1_000);
        _cluster.RestartJoined([1, 2, 3]);
    }

    private void RestartFromOldLog(int node, int records)
    {
        _cluster.Kill(node);
        _cluster.RunFor(10_000);
        _cluster.SetLogBack(node, records);
        _cluster.Reboot(node);
    }
}
