using System.Globalization;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The result of inspecting the log and checkpoint in a node's data directory. An inspection changes nothing, and continues after the first
/// problem.
/// </summary>
/// <param name="Checkpoint">The newest checkpoint, or null if there is none or it can't be read.</param>
/// <param name="Segments">The log files, in order.</param>
/// <param name="Faults">All problems found. The list is empty if a node would recover everything that was durable.</param>
internal sealed record LogInspection(CheckpointSnapshot? Checkpoint, IReadOnlyList<SegmentLook> Segments, IReadOnlyList<LogFault> Faults)
{
    /// <summary>The node to which the log belongs, or null if no file identifies it.</summary>
    public NodeId? Owner { get; init; }

    /// <summary>True if the directory has neither a log nor a checkpoint.</summary>
    public bool IsEmpty => Checkpoint is null && Segments.Count == 0 && Faults.Count == 0;

    /// <summary>Inspects everything in <paramref name="disk"/>. Throws <see cref="DiskException"/> if the disk fails.</summary>
    public static LogInspection Of(IDisk disk) => Of(disk, LogReceiver.OfNobody);

    /// <summary>Inspects the directory, and passes everything readable to <paramref name="receiver"/>, as a starting node would.</summary>
    public static LogInspection Of(IDisk disk, LogReceiver receiver) => new LogInspector(disk, receiver).Run();
}

/// <summary>Describes the newest checkpoint.</summary>
/// <param name="Position">The position up to which log records needn't be replayed.</param>
/// <param name="Through">The position up to which the log was durable when the checkpoint was committed.</param>
/// <param name="Parts">The checkpoint's files, sorted by shard.</param>
internal sealed record CheckpointSnapshot(long Position, long Through, IReadOnlyList<PartLook> Parts)
{
    /// <summary>True if the checkpoint may need history files, in which case release 0.3 can't read it.</summary>
    public bool NamesHistory { get; init; }
}

/// <summary>Describes one file of a checkpoint.</summary>
/// <param name="File">The file's name.</param>
/// <param name="Shard">The shard (group of buckets) that the file holds.</param>
/// <param name="Position">The position of the checkpoint that wrote the file.</param>
/// <param name="Bytes">The file's expected length.</param>
/// <param name="Buckets">The number of blocks that can be read. Each bucket has one block, unless it is very large.</param>
/// <param name="Damaged">
/// The buckets that can't be read. If the file's structure is damaged, this can include buckets that it never contained.
/// </param>
internal sealed record PartLook(string File, int Shard, long Position, long Bytes, int Buckets, IReadOnlyCollection<int> Damaged);

/// <summary>Describes one file of the log.</summary>
/// <param name="File">The file's name.</param>
/// <param name="First">The position of the file's first record.</param>
/// <param name="Records">The number of records that can be read.</param>
/// <param name="Used">The bytes that the file's header and those records use.</param>
/// <param name="Bytes">The file's length.</param>
/// <param name="TornBytes">
/// The bytes at the end of the last file that a crash left of records that were never durable. Startup removes them.
/// </param>
internal sealed record SegmentLook(string File, long First, long Records, long Used, long Bytes, long TornBytes);

/// <summary>Describes a problem in a data directory.</summary>
/// <param name="File">The affected file.</param>
/// <param name="Message">A description of the problem.</param>
/// <param name="RefusesStart">
/// True if no node can start with this problem. If false, a node with peers starts and copies the affected buckets from them, and a node
/// without peers starts only if it is told to accept the damage.
/// </param>
internal sealed record LogFault(string File, string Message, bool RefusesStart);

/// <summary>Reads all log and checkpoint files of a directory to produce a <c>LogInspection</c>. An instance is used once.</summary>
internal sealed class LogInspector(IDisk disk, LogReceiver receiver)
{
    private readonly List<LogFault> _faults = [];
    private readonly List<SegmentLook> _segments = [];
    private NodeId? _owner;
    private CheckpointManifest? _manifest;
    private LogEnd? _logEnd;

    /// <summary>Runs the inspection.</summary>
    public LogInspection Run()
    {
        var checkpoint = TryInspect(CheckpointManifest.FileName, InspectCheckpoint);
        var firstPositions = Segment.ListFirstPositions(disk);
        if (firstPositions.Count > 0 && firstPositions[0] > (_manifest?.Base ?? 0) + 1)
            AddDamage(Segment.NameOf(firstPositions[0]), $"record {(_manifest?.Base ?? 0) + 1} is missing before this file");
        foreach (var first in firstPositions.Where(_ => _owner is null)) TryInspect(Segment.NameOf(first), () => ReadOwner(first));
        _owner ??= LogEnd.TryRead(disk)?.Owner;
        _logEnd = LogEnd.TryRead(disk, _owner);
        for (var i = 0; i < firstPositions.Count; i++)
        {
            var (first, next) = (firstPositions[i], i + 1 < firstPositions.Count ? firstPositions[i + 1] : (long?)null);
            if (TryInspect(Segment.NameOf(first), () => InspectSegment(first, next)) is { } segment) _segments.Add(segment);
        }

        if (firstPositions.Count == 0 && _logEnd?.IsMissingAfter(0) == true)
            AddDamage(Segment.NameOf(_logEnd.FirstPosition), "the log is missing");
        else if (firstPositions.Count == 0 && _manifest is not null)
            AddDamage(CheckpointManifest.FileName, "the log after the checkpoint is missing");
        return new LogInspection(checkpoint, _segments, [.. _faults.Distinct()]) { Owner = _owner };
    }

    private CheckpointSnapshot? InspectCheckpoint()
    {
        try
        {
            _manifest = CheckpointManifest.TryRead(disk);
        }
        catch (CorruptLogException damage)
        {
            AddDamage(CheckpointManifest.FileName, damage.What);
        }

        if (_manifest is null) return null;
        _owner = _manifest.Owner;
        receiver.OnMeta(_manifest.Meta);
        return new CheckpointSnapshot(
            _manifest.Base, _manifest.Through, [.. _manifest.Shards.Select(entry => InspectShard(entry.Key, entry.Value))])
        {
            NamesHistory = _manifest.UsesHistoryFiles,
        };
    }

    private PartLook InspectShard(int shard, ShardEntry entry)
    {
        var buckets = 0;
        var reader = new ShardReader(disk, _owner!.Value, shard, entry);
        var damaged = reader.Read((bucket, block) =>
        {
            buckets++;
            receiver.OnBlock(bucket, block);
        });
        foreach (var bucket in damaged) receiver.OnDamagedBucket(bucket);
        if (damaged.Count > 0)
            AddDamage(reader.Name, string.Create(CultureInfo.InvariantCulture, $"these buckets are damaged: {string.Join(", ", damaged)}"));
        return new PartLook(reader.Name, shard, entry.Position, entry.Bytes, buckets, damaged);
    }

    // Reads the owner from a log file's header. That header may be damaged, so the caller tries each file in turn. The result is always
    // null, and exists only to fit `TryInspect`.
    private object? ReadOwner(long first)
    {
        using var file = disk.Open(Segment.NameOf(first));
        _owner = SegmentHeader.TryRead(file)?.Owner;
        return null;
    }

    private SegmentLook InspectSegment(long first, long? firstOfNext)
    {
        using var file = disk.Open(Segment.NameOf(first));
        var header = new SegmentHeader(_owner ?? default, first);
        if (header.ReadVersion(file) is null) AddDamage(file.Name, "the header has a bad checksum");
        var scanner = new SegmentScanner(new SegmentReader(file, header.Seed), first, firstOfNext, _manifest?.Through ?? 0)
        {
            OnRecord = OnRecord,
            OnDamage = damage => OnDamage(file.Name, damage),
            KnownEnd = _logEnd,
        };
        scanner.Run();
        return new SegmentLook(file.Name, first, scanner.RecordCount, scanner.EndOffset, file.Length, firstOfNext is null
            ? scanner.TornBytes
            : 0);
    }

    // Records that the checkpoint already contains are skipped.
    private void OnRecord(long position, ReadOnlyMemory<byte> record)
    {
        if (position > (_manifest?.Base ?? 0)) receiver.OnRecord(position, record);
    }

    private void OnDamage(string file, LogDamage damage)
    {
        AddDamage(file, damage.LostEndReason ?? Describe(damage));
        if (damage.Buckets is null) receiver.OnAllDamaged();
        foreach (var bucket in damage.Buckets ?? []) receiver.OnDamagedBucket(bucket);
    }

    private static string Describe(LogDamage damage) => string.Create(
        CultureInfo.InvariantCulture,
        $"{(damage.Records == 1 ? $"record {damage.First} is" : $"records {damage.First} to {damage.Last} are")} damaged ({damage.Bytes} bytes at offset {damage.Offset}, buckets: {(damage.Buckets is null ? "all" : string.Join(", ", damage.Buckets))})");

    private T? TryInspect<T>(string file, Func<T?> inspect) where T : class
    {
        try
        {
            return inspect();
        }
        catch (Exception exception) when (exception is CorruptLogException or LogFormatException)
        {
            AddFatalFault(file, exception.Message);
            return null;
        }
    }

    private void AddDamage(string file, string message) => _faults.Add(new LogFault(file, message, RefusesStart: false));

    private void AddFatalFault(string file, string message) => _faults.Add(new LogFault(file, message, RefusesStart: true));
}
