using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Replication.Handoff;
using Swim.Core.Runs;
using Swim.Simulation.Time;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>The rules of history files. Each holds, and its planted bug breaks it.</summary>
public sealed class HistoryRuleTests
{
    private static readonly Dictionary<Mutant, Func<bool>> Rules = new()
    {
        [Mutant.SealedKeyIsFree] = ARepeatedSubmissionFindsTheSealedWorkflow,
        [Mutant.ChangeLeavesPackAlive] = ALateCellStays,
        [Mutant.SealedCountsAsUnknown] = ALateCellHidesNothingOfItsWorkflow,
        [Mutant.OvertakenReadIsUsed] = AReadThatADeletionOvertakesLeavesNoTrace,
        [Mutant.SeenCellsAreRead] = CellsThatWereSeenCauseNoRead,
        [Mutant.DroppedFrameIsSeen] = AFrameWithoutRoomToWaitIsNotSeen,
        [Mutant.RepairSkipsSealed] = ANewOwnerGetsTheHistory,
        [Mutant.SealedLossIsNotSought] = ALossThatTheContextHidesIsMended,
        [Mutant.HandoffSkipsSealed] = HistoryIsDroppedOnlyOnceTheOwnerHasSeenIt,
        [Mutant.SealedWritersUnnamed] = SealedCellsKeepTheirWritersInUse,
        [Mutant.DueHistoryWaitsForRound] = AllThatIsDueGoesInOneRound,
        [Mutant.ChangedFamilyIsIndexed] = ACellThatComesWhileTheFileIsWrittenStays,
        [Mutant.FileDeletedBeforeCheckpoint] = ACrashAfterAThawLosesNothing,
        [Mutant.LostPacksStaySeen] = ALostPackIsNoLongerSeenAndComesBack,
        [Mutant.ShortDiskTakesWork] = AShortDiskRefusesNewWorkAndGoesOnDeleting,
        [Mutant.GapIsOverlooked] = AnOlderWorkflowCountsAsCopiedOnlyOnceItIsWhole,
        [Mutant.NobodyPlansForNewOwner] = AWorkflowRunsWhileItsFirstOwnerStillCopies,
    };

    public static TheoryData<string> Bugs { get; } = [.. InjectedBugs.OfHistory.Select(static bug => $"{bug}")];

    [Theory, MemberData(nameof(Bugs))]
    public void A_rule_holds_and_its_bug_breaks_it(string name)
    {
        var bug = Enum.Parse<Mutant>(name);

        Assert.True(Rules[bug](), "It does not hold.");
        Assert.False(InjectedBugs.Run(bug, Rules[bug]), "The bug goes unnoticed.");
    }

    private static IEnumerable<string> Keys() => Enumerable.Range(0, int.MaxValue).Select(static number => $"k{number}");

    private static IEnumerable<string> KeysIn(Func<int, bool> isFor) =>
        Keys().Where(key => isFor(Buckets.BucketOf(WorkflowId.PlaceOf("default", key))));

    private static bool ARepeatedSubmissionFindsTheSealedWorkflow()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        if (cluster.Ask(Submission("k")) is not Submitted { Existing: true }) return false;
        cluster.Run(2);
        return cluster.Ask(Submission("k", Fails)) is Refused { Code: "KEY_TAKEN" } refusal && refusal.Holder == id;
    }

    private static bool ALateCellStays()
    {
        var cluster = new SealingCluster();
        var late = cluster.LateCell(cluster.SealOne());
        cluster.Push(late);
        cluster.Run(3);
        return cluster.Has(late) && cluster[0].WorkflowCount == 0;
    }

    private static bool ALateCellHidesNothingOfItsWorkflow()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        cluster.Push(cluster.LateCell(id));
        cluster.Run(1);
        return cluster.Ask(Get(id)) is Shown { View.State: WorkflowState.Succeeded };
    }

    private static bool AReadThatADeletionOvertakesLeavesNoTrace()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        cluster.Nodes[0].Ask(new DeleteCommand("default", id), static _ => { });
        return cluster.Ask(Get(id)) is Refused { Code: "COLLECTED" } && cluster[0].DigestOf(BucketOf(id)) == 0;
    }

    private static bool CellsThatWereSeenCauseNoRead()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        cluster.Give(DeltaFrame.Repair(BucketOf(id), [.. cluster[0].Find(id)!.All], null));
        cluster.Run(1);
        return cluster[0].History.PacksRead == 0;
    }

    private static bool AFrameWithoutRoomToWaitIsNotSeen()
    {
        var cluster = new SealingCluster(adjust: static world => world.Sealing = AtOnce with { WaitingMax = 1 });
        var late = cluster.Seal(["a", "b"]).Select(id => cluster.LateCell(id)).ToList();
        late.ForEach(cluster.Push);
        cluster.Run(1);
        return cluster.Has(late[0]) && !cluster.Has(late[1]) && !cluster.OwnBucket(late[1].Key.Workflow).Context.Contains(late[1].Dot);
    }

    // In several pages of one bucket.
    private static bool ANewOwnerGetsTheHistory()
    {
        var cluster = new SealingCluster(3, joining: 1, static world => world.Sealing = AtOnce with { StepBytes = 700 });
        var ids = cluster.Seal(KeysIn(static bucket => bucket == 5).Take(12));
        cluster.Join();
        return cluster.RunUntil(() => cluster[2].History.Workflows == ids.Length) && cluster[2].DigestOf(5) == cluster[0].DigestOf(5);
    }

    private static bool ALossThatTheContextHidesIsMended()
    {
        var cluster = new SealingCluster(2);
        var id = cluster.SealOne();
        var bucket = cluster.OwnBucket(id);
        bucket.LosePacks(bucket.Sealed!.All.ToHashSet(), new PackSums());
        return cluster.RunUntil(() => cluster[0].Find(id) is not null, 10);
    }

    // Its own context cannot tell that the owner has everything: both former owners have lost theirs.
    private static bool HistoryIsDroppedOnlyOnceTheOwnerHasSeenIt()
    {
        var cluster = new SealingCluster(3, joining: 1, static world => world.Replicas = 2);
        foreach (var id in cluster.Seal(Keys().Take(30)))
        {
            cluster.OwnBucket(id, 0).LoseKnowledge();
            cluster.OwnBucket(id, 1).LoseKnowledge();
        }

        cluster.Join();
        foreach (var owner in cluster.Nodes.Skip(1)) owner.SlowLoop(TimeSpan.FromMinutes(1));
        cluster.Simulator.World.Observers.Add(new EmptyOwners(cluster.Simulator));
        cluster.Run(5);
        return cluster[0].Handoff is { Left: > 0, Dropped: 0 };
    }

    private static bool SealedCellsKeepTheirWritersInUse()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        var isNamed = cluster.OwnBucket(id).NamedWriters().Contains(cluster[0].Writer);
        cluster.Ask(Get(id));
        cluster.OwnBucket(id).Thaw(id.Place);
        return isNamed && !cluster.OwnBucket(id).Sealed!.Sums.Writers.Any();
    }

    // A round takes 5 s here.
    private static bool AllThatIsDueGoesInOneRound()
    {
        var cluster = new SealingCluster(adjust: static world => world.Forgetting = Keeping(320));
        var ids = cluster.Seal(Keys().Take(20));
        cluster.Run(310);
        var areKept = cluster[0].CollectedCount == 0;
        cluster.Run(18);
        return areKept && cluster[0].CollectedCount == ids.Length;
    }

    private static bool ACellThatComesWhileTheFileIsWrittenStays()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        var late = Enumerable.Range(1, 300).Select(number => cluster.LateCell(id, number)).ToList();
        foreach (var cell in late)
        {
            cluster.Push(cell);
            cluster.Run(0.002);
        }

        cluster.Run(2);
        return late.TrueForAll(cell => cluster.Has(cell));
    }

    private static bool ACrashAfterAThawLosesNothing()
    {
        var cluster = new SealingCluster();
        var id = cluster.SealOne();
        var checkpoints = cluster.Nodes[0].Checkpoints;
        foreach (var key in Keys().TakeWhile(_ => cluster.Nodes[0].Checkpoints == checkpoints)) cluster.Seal([key]);
        cluster.Push(cluster.LateCell(id));
        cluster.Run(0.15);
        cluster.Nodes[0].Disk.SyncDirectory();
        cluster.Restart();
        return cluster.Ask(Get(id)) is Shown;
    }

    private static bool ALostPackIsNoLongerSeenAndComesBack()
    {
        var options = AtOnce with { ScrubPeriod = TimeSpan.FromSeconds(5), RewriteAfter = TimeSpan.FromMinutes(2) };
        var cluster = new SealingCluster(2, adjust: world => world.Sealing = options);
        var id = cluster.SealOne();
        var (write, damaged) = (cluster[0].Find(id)!.All.First().Dot, cluster.FilesOf());
        cluster.DamagePacks();
        cluster.Nodes[0].SlowLoop(TimeSpan.FromMilliseconds(200));
        if (!cluster.RunUntil(() => cluster[0].History.PacksLost == 1) || cluster.OwnBucket(id).Context.Contains(write)) return false;
        cluster.Nodes[0].SlowLoop(TimeSpan.Zero);
        return cluster.RunUntil(() => cluster[0].History.Workflows == 1 && !cluster.FilesOf().Intersect(damaged).Any());
    }

    private static bool AShortDiskRefusesNewWorkAndGoesOnDeleting()
    {
        var cluster = new SealingCluster(2);
        var ids = cluster.Seal(Keys().Take(8));
        cluster[1].OnDiskShort(true);
        cluster.Run(2);
        if (Keys().Skip(8).Take(8).Any(key => cluster.Ask(Submission(key)) is not Refused { Code: "DISK_FULL" })) return false;
        var files = cluster.FilesOf(1);
        foreach (var id in ids) Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", id)));
        if (!cluster.RunUntil(() => !cluster.FilesOf(1).Intersect(files).Any())) return false;
        cluster[1].OnDiskShort(false);
        cluster.Run(6);
        return cluster.Ask(Submission("later")) is Submitted;
    }

    private static bool AnOlderWorkflowCountsAsCopiedOnlyOnceItIsWhole()
    {
        var (joining, job) = (new JoiningCluster(), JoiningCluster.Job(JoiningCluster.Sleeps));
        joining.Cluster.Ask(job);
        joining.Cluster.Run(2.5);
        joining.Join();
        return joining.AwaitEnd(job.Id) is Shown { View.Durable: AckLevel.K } && joining.Cluster[2].Find(job.Id)?.Submission is not null;
    }

    private static bool AWorkflowRunsWhileItsFirstOwnerStillCopies()
    {
        var cluster = new SealingCluster(3, joining: 1, static world => world.Sealing = AtOnce with { BatchBytes = 20_000 });
        foreach (var key in Keys().Take(700)) cluster.Nodes[0].Ask(Submission(key), static _ => { });
        cluster.Run(10);
        cluster.Join();
        foreach (var owner in cluster.Nodes.Skip(1)) owner.SlowLoop(TimeSpan.FromMilliseconds(400));
        cluster.Run(4);
        var (map, joiner) = (cluster[0].Placement!.Map, cluster.Nodes[2].Id);
        var lacked = Enumerable.Range(0, Buckets.Count).Where(one => cluster[2].IsInInitialSync(one) && map.HomeOwners(one)[0] == joiner)
            .ToList();
        var bucket = lacked[lacked.Count / 2];
        var job = Submission(KeysIn(one => one == bucket).Skip(2).First());
        cluster.Nodes[0].Ask(job, static _ => { });
        cluster.RunUntil(() => cluster[0].Find(job.Id)?.Run?.Outcome == WorkflowState.Succeeded);
        return cluster[2].IsInInitialSync(bucket);
    }

    // It answers each offer as an owner that has seen a later write, and has not copied anything yet.
    private sealed class EmptyOwners(Simulator cluster) : IObserver
    {
        public void OnSent(int from, int to, PeerMessage message)
        {
            if (message is not HandoffOffer offer) return;
            var seen = new DotContext();
            seen.Add(new Dot(77, 1));
            var answer = PeerCodec.Encode(new HandoffAnswer(offer.Request, offer.Bucket, true, 0, seen));
            cluster.Post(EventKind.Client, from, default, () => cluster.Nodes[from].Process!.State.OnFrame(cluster.Nodes[to].Id, answer));
        }
    }
}
