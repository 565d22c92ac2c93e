using System.Collections.Concurrent;
using Swim.Core.State;
using Swim.Node.Disk;
using Xunit;

namespace Swim.Node.Tests.Disk;

[Trait("Speed", "Slow")]
public sealed class CheckpointWritingTests : IDisposable
{
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(30);
    private static readonly CellLogOptions _options = new() { SegmentBytes = 4096, CheckpointBytes = 16_384 };
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Trait("Speed", "Long")]
    public void A_log_that_is_written_to_without_end_stays_small_on_a_real_disk()
    {
        using (var disk = LinuxDisk.OpenDirectory(_directory.Path))
        {
            using var ended = new BlockingCollection<CheckpointStep>();
            using var due = new BlockingCollection<bool>();
            var log = CellLog.Open(disk, _options, _ => { }, out _);
            using var writer = new DiskWriter(log, new DiskWriterOptions(), new DiskEvents(_ => { }, failure => throw failure, _ => { })
            {
                OnCheckpointDue = () => due.Add(true),
                OnPieceWritten = ended.Add,
            });
            for (var round = 1; round <= 5; round++)
            {
                var position = AppendUntilDue(writer, due);
                writer.Write(Piece(position, 3) with { BeginsRound = true });
                Assert.Equal(CheckpointStep.Written, Next(ended));
                writer.Write(Piece(position, 64) with { EndsRound = true });
                Assert.Equal(CheckpointStep.Completed, Next(ended));
                Assert.InRange(writer.LogBytes, 1, 3 * 16_384);
                Assert.True(writer.CheckpointBytes > 0);
            }
        }

        Assert.InRange(Directory.EnumerateFiles(_directory.Path, "cells-*.log").Sum(static file => new FileInfo(file).Length), 1, 5 * 16_384);
        var buckets = new List<int>();
        using var again = LinuxDisk.OpenDirectory(_directory.Path);
        var receiver = LogReceiver.WithoutCheckpoint(_ => { }) with { OnMeta = _ => { }, OnBlock = (bucket, _) => buckets.Add(bucket) };
        CellLog.Open(again, _options, receiver, out var report).Dispose();
        Assert.Equal([3, 64], buckets);
        Assert.True(report.CheckpointPosition > 0 && report.LastPosition >= report.CheckpointPosition, $"{report}");
    }

    [Fact]
    public void A_paced_piece_waits_until_the_log_has_grown_by_a_quarter_of_its_size_and_delays_no_record()
    {
        using var disk = LinuxDisk.OpenDirectory(_directory.Path);
        using var ended = new BlockingCollection<CheckpointStep>();
        using var persisted = new BlockingCollection<long>();
        using var writer = new DiskWriter(
            CellLog.Open(disk, _options, _ => { }, out _), new DiskWriterOptions { CheckpointBytesPerSecond = 1 },
            new DiskEvents(persisted.Add, failure => throw failure, _ => { }) { OnPieceWritten = ended.Add });
        var position = writer.Append(new byte[100]);
        Assert.Equal(position, Next(persisted));

        writer.Write(Piece(position, 3) with { BeginsRound = true, EndsRound = true, PacedBytes = 1_600 });
        for (var record = 0; record < 3; record++) Assert.Equal(writer.Append(new byte[100]), Next(persisted));
        Assert.Empty(ended);

        writer.Append(new byte[100]);
        Assert.Equal(CheckpointStep.Completed, Next(ended));
    }

    [Fact]
    public void A_requested_checkpoint_is_not_paced()
    {
        using var disk = LinuxDisk.OpenDirectory(_directory.Path);
        using var ended = new BlockingCollection<CheckpointStep>();
        using var writer = new DiskWriter(
            CellLog.Open(disk, _options, _ => { }, out _), new DiskWriterOptions { CheckpointBytesPerSecond = 1 },
            new DiskEvents(_ => { }, failure => throw failure, _ => { }) { OnPieceWritten = ended.Add });

        writer.ExpediteCheckpoint();
        writer.Write(Piece(writer.Append(new byte[100]), 3) with { BeginsRound = true, EndsRound = true, PacedBytes = 256 << 10 });

        Assert.Equal(CheckpointStep.Completed, Next(ended));
    }

    [Fact]
    public void A_paced_piece_is_written_even_if_no_record_follows()
    {
        using var disk = LinuxDisk.OpenDirectory(_directory.Path);
        using var ended = new BlockingCollection<CheckpointStep>();
        using var writer = new DiskWriter(
            CellLog.Open(disk, _options, _ => { }, out _), new DiskWriterOptions(),
            new DiskEvents(_ => { }, failure => throw failure, _ => { }) { OnPieceWritten = ended.Add });

        writer.Write(Piece(writer.Append(new byte[100]), 3) with { BeginsRound = true, EndsRound = true, PacedBytes = 256 << 10 });

        Assert.Equal(CheckpointStep.Completed, Next(ended));
    }

    // Gives the position of the last record. Nobody is asked twice before the first answer.
    private static long AppendUntilDue(DiskWriter writer, BlockingCollection<bool> due)
    {
        for (var appended = 0; appended < 10_000; appended++)
        {
            var position = writer.Append(new byte[100]);
            if (!due.TryTake(out _)) continue;
            Assert.Empty(due);
            return position;
        }

        Assert.True(due.TryTake(out _, _patience), "no checkpoint was due");
        return writer.Append(new byte[100]);
    }

    private static CheckpointPiece Piece(long position, int bucket) =>
        new(position, position, Shards.Of(bucket), [new CheckpointBlock(bucket, new byte[] { 1, 2, 3 })]) { EndsShard = true, Meta = new byte[] { 4 } };

    private static T Next<T>(BlockingCollection<T> items)
    {
        Assert.True(items.TryTake(out var item, _patience), "nothing came");
        return item;
    }
}
