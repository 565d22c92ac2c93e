using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Disk;
using Swim.Simulation.Tests.History;
using Xunit;
using static Swim.Simulation.Tests.Backups.BackupTrials;

namespace Swim.Simulation.Tests.Backups;

/// <summary>The file: that of format 1 is restored by every later version, and no damaged one by any.</summary>
public sealed class BackupFileTests
{
    // Made by a simulated node: the jobs "done" and "failed" from history files, "open" that waits, a schedule, and a namespace's limit.
    private static readonly byte[] FormatOne = Convert.FromBase64String("""
        U1dJTUJLVVABAAAALAAAACvsdzMgAAAAgw+AlAGpc2ltdWxhdGVkzwAAAZt22w5iks82a9COzPsWIQEDLgEAAJrt7NkpAQAAA5QAAICqqqrqn1UdAgLA/R6nBSAE4qgAARGH
        OGic4nJzAAeHAIswdQsD11A1CFM1gwADA/DDyQE8HALAAcwCwA8BELc4BdwDHOwYARp3v8ThEodThE7uay313I4HxeMxMQw8hjtORXF4cslb/rUzB8ACa4rtwAOPYfhzgdBP
        DkM2G578/j/0F+F8+j3//Ns7WgTX7q/fn2dYrsAAxtC9Pb3GahJ57V5spkyvayo61qpQmuSZIBfl05zkqKLoPvF3yricZEWqUMaRpMRSLSiNSVJJgpy1miRNtC1lGaWOalGV
        162ItFckT2tBscqUifMra0iOqKSxGCtGTHjtU+1SI9XNraV6XHdYYRcCddzDXAKcozto0WPAEe051usNAsCaYjvwH5sBAwEAAAIIWqr3AAAAA3uAkwKcAs0IqgAAAAHPAZt2
        2wxuAACSz4qgwIi/U1Bmz3NjaGVkdWxlkc82a9COzPsWIZHPdJwcoLSdgACSmAABAAAAAADELJWnZGVmYXVsdKADxB17IiRsZXZlbCI6MiwiJHNjaGVkdWxlIjp0cnVlfcQA
        mAAOAAABAQDEeZilZGFpbHmod29ya2Zsb3eWqkBldmVyeSAyNGijVVRDAAAAAM8AAAGbdtsMbsREeyJ0YXNrcyI6W3siYXJndW1lbnRzIjp7InZhbHVlIjoxfSwiaWQiOiJh
        IiwidG9vbCI6ImJ1aWx0aW46ZWNobyJ9XX3EAJCSoKDAwgN3AAAAL5EvfmsAAAADNYCTApwCzRAAAAAAAc8Bm3bbC3QAAJIAAJHPNmvQjsz7FiGRz3ScHKC0nYAAkpgABgIA
        AAAAxBOSzzZr0I7M+xYhzwAAAZt22wt0mAAYz71wkEfqbudvAAHOAfQAAADECpWkc2hvcAUAAADAwgMOAQAAoRxdSwIBAACDgICTApwCzQZbAAAAAc8Bm3bayBIAAJLPZbsi
        Oxs0QEbPH+ol6cR2RKCRzzZr0I7M+xYhkc90nBygtJ2AAJOYAAEAAAAAAMReladkZWZhdWx0pmZhaWxlZAPESXsidGFza3MiOlt7ImFyZ3VtZW50cyI6eyJtZXNzYWdlIjoi
        bm8ifSwiaWQiOiJhIiwidG9vbCI6ImJ1aWx0aW46ZmFpbCJ9XX3EAJkAQQAAAwIAxCmcAAYBAM8Bm3bayBIAAQCrVEFTS19GQUlMRUSibm/DAM8AAAGbdtrIEgCYAMyBkwAB
        zzZr0I7M+xYhAAICAMQSlMKrVEFTS19GQUlMRUSibm/DwMMDCAEAACQQIfv8AAAAg32AkwKcAs0LNAAAAAHPAZt22r9IAACSz7NA1me1RU+gz/1eCnBbt+VPkc82a9COzPsW
        IZHPdJwcoLSdgACTmAABAAAAAADEV5WnZGVmYXVsdKRkb25lA8REeyJ0YXNrcyI6W3siYXJndW1lbnRzIjp7InZhbHVlIjoxfSwiaWQiOiJhIiwidG9vbCI6ImJ1aWx0aW46
        ZWNobyJ9XX3EAJkAQQAAA84AAQAAAMQcnAAFAQDPdJwcoLSdgAADoKDCAM8AAAGbdtq/SQCYAMyCkwDPdJwcoLSdgAADAALOAAEAAADEGJUAAc82a9COzPsWIc8Bm3bav0gA
        AcQBMcDDAw4BAAAZkCvgAgEAAIOAgJMCnALNBY4AAAABzwGbdtsLdQAAks9Y4DsAzwpnHs9wgFgv7fx5CpHPNmvQjsz7FiGRz3ScHKC0nYAAkpgAAQAAAQEAxK6Vp2RlZmF1
        bHSkb3BlbgPEm3siJGxldmVsIjoyLCJ0YXNrcyI6W3siYXJndW1lbnRzIjp7ImV2ZW50IjoiZ28ifSwiaWQiOiJ3IiwidG9vbCI6ImZsb3c6d2FpdCJ9LHsiYXJndW1lbnRz
        Ijp7InZhbHVlIjoxfSwiZGVwZW5kc19vbiI6WyJ3Il0sImlkIjoiYSIsInRvb2wiOiJidWlsdGluOmVjaG8ifV19xACYAAcAAAAAAMQCxADAwgMDAQAAQGQ8qvcAAAADe4CT
        ApwCzQiqAAAAAc8Bm3bbDG4AAJLPiqDAiL9TUGbPc2NoZWR1bGWRzzZr0I7M+xYhkc90nBygtJ2AAJKYAAEAAAAAAMQsladkZWZhdWx0oAPEHXsiJGxldmVsIjoyLCIkc2No
        ZWR1bGUiOnRydWV9xACYAA4AAAEBAMR5mKVkYWlseah3b3JrZmxvd5aqQGV2ZXJ5IDI0aKNVVEMAAAAAzwAAAZt22wxuxER7InRhc2tzIjpbeyJhcmd1bWVudHMiOnsidmFs
        dWUiOjF9LCJpZCI6ImEiLCJ0b29sIjoiYnVpbHRpbjplY2hvIn1dfcQAkJKgoMDCAykAAAByMlEhHQAAAAMOgJMDzwAAAZt22w5jxBCZM+3Gfgq0BVTebKZ6vrkDAw==
        """);

    [Fact]
    public void A_file_of_format_1_is_restored()
    {
        var cluster = new SealingCluster();
        cluster.Run(60);
        var restored = cluster.Restore(FormatOne, batchBytes: 1);

        Assert.Equal(new Restored(Workflows: 3, Open: 1, Schedules: 1), restored.Restored);
        Assert.Equal("1"u8.ToArray(), restored.Show(Find("done")).Tasks[0].Output.ToArray());
        Assert.Equal("no", restored.Show(Find("failed")).Tasks[0].Failure?.Message);
        Assert.Equal("shop", Assert.IsType<NamespacesShown>(restored.Ask(new NamespacesCommand(null))).All.Single().Name);
        restored.Resume();
        Assert.Null(restored.Ask(Go(Find("open"))) as Refused);
        restored.Run(1);
        Assert.Equal(WorkflowState.Succeeded, restored.Show(Find("open")).State);

        WorkflowId Find(string key) => Assert.IsType<Found>(restored.Ask(new FindCommand("default", key))).Id;
    }

    [Fact]
    public void A_file_that_is_cut_anywhere_is_refused()
    {
        Assert.Equal("It is empty.", FaultOf([]));
        for (var length = 1; length < FormatOne.Length; length++) Assert.StartsWith("It is cut short", FaultOf(FormatOne[..length]), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_file_with_any_bit_flipped_is_refused()
    {
        for (var bit = 0; bit < 8 * FormatOne.Length; bit++)
        {
            var file = FormatOne.ToArray();
            file[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.NotEmpty(FaultOf(file));
        }
    }

    [Fact]
    public void What_is_appended_newer_or_another_kind_of_file_is_named()
    {
        Assert.Contains("appended", FaultOf([.. FormatOne, (byte)'\n']), StringComparison.Ordinal);
        Assert.Contains("format 2", FaultOf([.. FormatOne[..8], 2, .. FormatOne[9..]]), StringComparison.Ordinal);
        Assert.Contains("compressed", FaultOf([0x1F, 0x8B, 8, 0]), StringComparison.Ordinal);
        var level = CellOf(SystemCells.KeyOfLevel(ClusterVersion.Latest + 1), SystemCells.Encode(new NodeId(1), 1));
        Assert.Contains("newer swim", FaultOf(FileOf("a", DeltaFrame.Repair(Buckets.System, [level], null))), StringComparison.Ordinal);
    }

    [Fact]
    public void A_block_of_another_backup_is_noticed()
    {
        var (one, other) = (FileOf("a"), FileOf("b"));
        var endOfHead = 16 + BitConverter.ToInt32(one, 12);
        Assert.Equal("It is damaged: its checksum is wrong.", FaultOf([.. one[..endOfHead], .. other[endOfHead..]]));
    }

    [Fact]
    public void Cells_that_no_node_would_hold_are_refused_although_their_checksum_is_right()
    {
        var key = new CellKey(new WorkflowId(0, 1), CellKind.Definition, default);
        Assert.StartsWith("It is damaged", FaultOf(FileOf("a", DeltaFrame.Repair(0, [CellOf(key, [1])], null))), StringComparison.Ordinal);
        var misplaced = CellOf(key with { Kind = CellKind.Trace }, [1]);
        Assert.StartsWith("It is damaged", FaultOf(FileOf("a", DeltaFrame.Repair(1, [misplaced], null))), StringComparison.Ordinal);
    }

    [Fact]
    public void Open_workflows_that_do_not_fit_the_memory_are_refused()
    {
        using var file = new MemoryStream(FormatOne);
        var restore = new Restore(new SimDisk(), new NodeId(1), memoryBytes: 2_000);
        Assert.Contains("more memory", Assert.Throws<BackupException>(() => restore.Run(file, default, new Prng(1))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Open_workflows_count_with_the_memory_that_they_take_on_a_running_node()
    {
        var cluster = new SealingCluster();
        var tasks = Enumerable.Range(0, 50).Select(static task => $$$"""{"id":"t{{{task}}}","depends_on":["w"],"wait_for":{"event":"on"}}""");
        var wide = $$$"""{"tasks":[{"id":"w","wait_for":{"event":"go"}},{{{string.Join(',', tasks)}}}]}""";
        for (var key = 0; key < 200; key++) cluster.Submit($"k{key}", wide);
        var (bytes, held) = (cluster.BackUp(), cluster[0].HeldBytes);
        Restored RestoreWith(long memory) => new Restore(new SimDisk(), new NodeId(1), memory).Run(new MemoryStream(bytes), default, new Prng(1));

        Assert.Throws<BackupException>(() => RestoreWith(held));
        Assert.Equal(200, RestoreWith(held * 4 / 3).Open);
    }

    [Fact]
    public void A_restore_knows_each_file_that_it_writes_as_its_own()
    {
        var cluster = new SealingCluster();
        cluster.SealOne();
        cluster.Submit("open", BackupTrials.Waits);
        var disk = new SimDisk();
        RestoreMarks.Begin(disk);
        new Restore(disk, new NodeId(1), 1 << 30) { BatchBytes = 1 }.Run(new MemoryStream(cluster.BackUp()), default, new Prng(1));
        RestoreMarks.End(disk, "new");

        Assert.Contains(disk.List(), static name => name.StartsWith("history-", StringComparison.Ordinal));
        Assert.All(disk.List(), static name => Assert.True(RestoreMarks.IsOfRestore(name), name));
    }

    private static Cell CellOf(CellKey key, byte[] payload) => new(key, HlcTimestamp.From(1, 0), new NodeId(1), new Dot(1, 1), payload);

    private static byte[] FileOf(string cluster, params DeltaFrame[] frames)
    {
        var writer = new BackupWriter();
        writer.Begin(new BackupHead(cluster, 1, []));
        foreach (var frame in frames) writer.Add(new BackupCells(frame, IsArchived: false));
        writer.End(2);
        return writer.TakeBytes();
    }

    private static string FaultOf(byte[] bytes)
    {
        using var file = new MemoryStream(bytes);
        return Assert.Throws<BackupException>(() => CheckedBackup.Of(file, static _ => { })).Message;
    }
}
