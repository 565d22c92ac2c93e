using System.Buffers.Binary;
using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>Defines the wire format of the messages for repair (anti-entropy) and handoff, and of the related rejections.</summary>
/// <remarks>
/// In a repair, two nodes compare hashes (digests) of the data that they share: first of everything, then of groups of buckets, and then of
/// single buckets. For a bucket that differs, a node sends its causal context (the set of writes that it has seen), and receives the cells
/// (replicated values) that it is missing. In a handoff, a former owner offers a bucket to the bucket's home owners. See
/// docs/internals/protocol.md.
/// </remarks>
internal static class RepairCodec
{
    private const int KeyFields = 6;

    public static void AddTo(WireTable<MessageType, PeerMessage> table)
    {
        AddExchanges(table);
        AddBuckets(table);
        AddHandoff(table);
    }

    private static void AddExchanges(WireTable<MessageType, PeerMessage> table)
    {
        // Opens an exchange with the hash of all shared buckets. `Asked` lists buckets that the sender has just gained, and `Groups` the
        // groups whose bucket digests it requests. `IsOfDrainingPartner` says that the sender is one of two members, and is preparing to
        // shut down.
        table.Add(MessageType.RepairOpen, new WireForm<RepairOpen>(
            2,
            static (ref to, open) =>
            {
                to.Write(open.Exchange);
                to.Write(open.Root);
            },
            static (ref from) => new(from.ReadInt64(), from.ReadUInt64()))
            .Then(
                static open => open.Asked is not null,
                static (ref to, open) => to.WriteOptional(open.Asked, static (ref inner, asked) => inner.Write(asked.Bytes)),
                static (ref from, open) => open with { Asked = from.ReadOptional(Packed.ReadBuckets) })
            .Then(
                static open => open.Groups is not null,
                static (ref to, open) => to.WriteOptional(open.Groups, WriteGroupNumbers),
                static (ref from, open) => open with { Groups = from.ReadOptional(ReadGroupNumbers) })
            .Then(
                static open => open.IsOfDrainingPartner,
                static (ref to, open) => to.Write(open.IsOfDrainingPartner),
                static (ref from, open) => open with { IsOfDrainingPartner = from.ReadBoolean() }));

        // This message and the next are the responses. `Ring` is the fingerprint of the sender's hash ring. `Newest` is the opener's newest
        // writer ID that the sender knows, from which the opener can tell that its disk was restored from an old copy.
        table.Add(MessageType.RepairGroups, new WireForm<RepairGroups>(
            4,
            static (ref to, groups) =>
            {
                to.Write(groups.Exchange);
                WriteDigests(ref to, groups.Digests);
                to.Write(groups.Ring);
                to.Write(groups.WallMs);
            },
            static (ref from) => new(from.ReadInt64(), ReadGroupDigests(ref from), from.ReadUInt64(), from.ReadInt64()))
            .Then(
                static groups => groups.Newest != 0,
                static (ref to, groups) => to.Write(groups.Newest),
                static (ref from, groups) => groups with { Newest = from.ReadUInt64() }));

        table.Add(MessageType.RepairDigests, new WireForm<RepairDigests>(
            5,
            static (ref to, digests) =>
            {
                to.Write(digests.Exchange);
                to.Write(digests.Equal);
                to.WritePairs(digests.Buckets, WriteBucket);
                to.Write(digests.Ring);
                to.Write(digests.WallMs);
            },
            static (ref from) => new(from.ReadInt64(), from.ReadBoolean(), from.ReadPairs(ReadBucket), from.ReadUInt64(), from.ReadInt64()))
            .Then(
                static digests => digests.Newest != 0,
                static (ref to, digests) => to.Write(digests.Newest),
                static (ref from, digests) => digests with { Newest = from.ReadUInt64() }));

        // Tells the receiver to repair a bucket with the sender. If `Whole` is true, the receiver must request every cell.
        table.Add(MessageType.RepairNudge, new WireForm<RepairNudge>(
            2,
            static (ref to, nudge) =>
            {
                to.Write(nudge.Bucket);
                to.Write(nudge.Whole);
            },
            static (ref from) => new(Buckets.Read(ref from), from.ReadBoolean())));
    }

    private static void AddBuckets(WireTable<MessageType, PeerMessage> table)
    {
        // Requests the page of cells after the key `After`. `Wants` has the digests of cells that the sender is missing although it has
        // seen their writes. `OldWorkflows` lists its old open workflows, so that the receiver can reject those that it has purged.
        table.Add(MessageType.RepairAsk, new WireForm<RepairAsk>(
            5,
            static (ref to, request) =>
            {
                to.Write(request.Request);
                to.Write(request.Bucket);
                ContextRanges.WriteWithoutRanges(ref to, request.Context);
                WriteKey(ref to, request.After);
                WriteDigests(ref to, request.Wants);
            },
            static (ref from) =>
                new(from.ReadInt64(), Buckets.Read(ref from), DotContext.Read(ref from), ReadKey(ref from), ReadDigests(ref from)))
            .Then(
                static request => request.OldWorkflows.Count > 0,
                static (ref to, request) => OldWorkflow.WriteList(ref to, request.OldWorkflows),
                static (ref from, request) => request with { OldWorkflows = OldWorkflow.ReadList(ref from) })
            .Then(
                static request => ContextRanges.AreWorthwhile(request.Context),
                static (ref to, request) => ContextRanges.Write(ref to, request.Context),
                static (ref from, request) => request with { Context = ContextRanges.Read(ref from, request.Context) }));

        // Carries a page of cells. If the page is unrequested, `Since` is the receiver's last reported context, whose cells were left out.
        // `Pause` has the cells that pause the cluster or its pools. Unknown workflows that are older than `LowWaterMark` count as deleted.
        table.Add(MessageType.RepairCells, new WireForm<RepairCells>(
            5,
            static (ref to, cells) =>
            {
                to.Write(cells.Request);
                DeltaFrameCodec.Write(ref to, cells.Frame);
                WriteDigest(ref to, cells.Digest);
                to.Write(cells.Last);
                to.WriteOptional(cells.Since, static (ref inner, since) => since.Write(ref inner));
            },
            static (ref from) => new(from.ReadInt64(), DeltaFrameCodec.Read(ref from), ReadDigest(ref from), from.ReadBoolean())
            {
                Since = from.ReadOptional(DotContext.Read),
            })
            .Then(
                static cells => cells.Pause is not null,
                static (ref to, cells) =>
                    to.WriteOptional(cells.Pause, static (ref inner, pause) => DeltaFrameCodec.Write(ref inner, pause)),
                static (ref from, cells) => cells with { Pause = from.ReadOptional(DeltaFrameCodec.Read) })
            .Then(
                static cells => cells.LowWaterMark != HlcTimestamp.Zero,
                static (ref to, cells) => to.Write(cells.LowWaterMark.Value),
                static (ref from, cells) => cells with { LowWaterMark = new HlcTimestamp(from.ReadUInt64()) }));

        // If the cells differ although the contexts are equal, this message and the next find the difference with a sketch, which is a
        // sequence of coded symbols over the cells' digests.
        table.Add(MessageType.RepairSketchAsk, new WireForm<RepairSketchAsk>(
            5,
            static (ref to, request) =>
            {
                to.Write(request.Request);
                to.Write(request.Bucket);
                to.Write(request.Snapshot);
                to.Write(request.From);
                to.Write(request.Count);
            },
            ReadSketchAsk));

        table.Add(MessageType.RepairSymbols, new WireForm<RepairSymbols>(
            5,
            static (ref to, symbols) =>
            {
                to.Write(symbols.Request);
                to.Write(symbols.Bucket);
                to.Write(symbols.Snapshot);
                to.Write(symbols.From);
                to.Write(SymbolCodec.Write(symbols.Symbols));
            },
            ReadSymbols));

        // Rejects workflows as already deleted. `Origins` is a digest of the cluster origins (records of members) that the sender knows.
        table.Add(MessageType.WorkflowsRefused, new WireForm<WorkflowsRefused>(
            2,
            static (ref to, refused) =>
            {
                to.Write(refused.Bucket);
                to.WritePairs(refused.Workflows, Packed.WriteIdFields);
            },
            static (ref from) => new(Buckets.Read(ref from), from.ReadPairs(Packed.ReadIdFields)))
            .Then(
                static refused => refused.Origins != 0,
                static (ref to, refused) => to.Write(refused.Origins),
                static (ref from, refused) => refused with { Origins = from.ReadUInt64() }));

        // Lists superseded writer IDs that the sender has dropped from its context. `Nexts` has the ID that superseded each of them.
        table.Add(MessageType.WritersRetired, new WireForm<WritersRetired>(
            3,
            static (ref to, retired) =>
            {
                to.Write(retired.Bucket);

                // Writer IDs have 8 bytes each, so they use the encoding of digests.
                WriteDigests(ref to, retired.Writers);
                WriteDigests(ref to, retired.Nexts);
            },
            ReadRetired));
    }

    private static void AddHandoff(WireTable<MessageType, PeerMessage> table)
    {
        table.Add(MessageType.HandoffOffer, new WireForm<HandoffOffer>(
            2,
            static (ref to, offer) =>
            {
                to.Write(offer.Request);
                to.Write(offer.Bucket);
            },
            static (ref from) => new(from.ReadInt64(), Buckets.Read(ref from))));

        // Summarizes what the sender has on disk for the offered bucket. `IsHome` says that it considers itself a home owner.
        table.Add(MessageType.HandoffAnswer, new WireForm<HandoffAnswer>(
            5,
            static (ref to, answer) =>
            {
                to.Write(answer.Request);
                to.Write(answer.Bucket);
                to.Write(answer.IsHome);
                WriteDigest(ref to, answer.Digest);
                answer.Context.Write(ref to);
            },
            static (ref from) =>
                new(from.ReadInt64(), Buckets.Read(ref from), from.ReadBoolean(), ReadDigest(ref from), DotContext.Read(ref from))));

        // A node that was removed from the cluster requests a bucket's context to check its old data. `ContextTell` is the response.
        table.Add(MessageType.ContextAsk, new WireForm<ContextAsk>(
            1,
            static (ref to, request) => to.Write(request.Bucket),
            static (ref from) => new(Buckets.Read(ref from))));

        table.Add(MessageType.ContextTell, new WireForm<ContextTell>(
            2,
            static (ref to, response) =>
            {
                to.Write(response.Bucket);
                response.Context.Write(ref to);
            },
            static (ref from) => new(Buckets.Read(ref from), DotContext.Read(ref from))));
    }

    // In this class, the text of an error states the rule that the malformed message has violated.
    private static WritersRetired ReadRetired(ref MessagePackReader reader)
    {
        var retired = new WritersRetired(Buckets.Read(ref reader), ReadDigests(ref reader), ReadDigests(ref reader));
        var count = retired.Writers.Count;
        Malformed.ThrowUnless(count == retired.Nexts.Count && count <= WritersRetired.CountMax, "each of a few writers has a next one");
        return retired;
    }

    private static RepairSketchAsk ReadSketchAsk(ref MessagePackReader reader)
    {
        var request = new RepairSketchAsk(
            reader.ReadInt64(), Buckets.Read(ref reader), reader.ReadInt64(), reader.ReadIndex(), reader.ReadIndex());
        Malformed.ThrowUnless(
            request.Count > 0 && request.Count <= RepairSymbols.CountMax - request.From, "symbols are within their limit");
        return request;
    }

    private static RepairSymbols ReadSymbols(ref MessagePackReader reader)
    {
        var (request, bucket, snapshot) = (reader.ReadInt64(), Buckets.Read(ref reader), reader.ReadInt64());
        var from = (int)reader.ReadCount(RepairSymbols.CountMax);
        var bytes = reader.ReadBinary(RepairSymbols.CountMax * SymbolCodec.SymbolBytesMax);
        Malformed.ThrowUnless(SymbolCodec.TryRead(bytes, RepairSymbols.CountMax - from, out var symbols), "symbols are whole");
        return new RepairSymbols(request, bucket, snapshot, from, symbols);
    }

    private static void WriteBucket(ref MessagePackWriter writer, BucketDigest bucket)
    {
        writer.Write(bucket.Bucket);
        writer.Write(bucket.Digest);
    }

    private static BucketDigest ReadBucket(ref MessagePackReader reader) => new(Buckets.Read(ref reader), reader.ReadUInt64());

    private static ulong[] ReadGroupDigests(ref MessagePackReader reader) =>
        ReadDigests(ref reader) is { Length: BucketGroups.Count } digests
        ? digests
        : throw new MessagePackSerializationException("Each group has a digest.");

    private static void WriteGroupNumbers(ref MessagePackWriter writer, IReadOnlyCollection<int> groups) =>
        writer.WriteList<int>([.. groups], static (ref to, group) => to.Write(group));

    // Writes the 128-bit digest of a bucket's cells. In contrast, `WriteDigests` writes a list of 64-bit values.
    private static void WriteDigest(ref MessagePackWriter writer, UInt128 digest)
    {
        writer.WriteBinHeader(16);
        BinaryPrimitives.WriteUInt128BigEndian(writer.GetSpan(16), digest);
        writer.Advance(16);
    }

    private static UInt128 ReadDigest(ref MessagePackReader reader)
    {
        var digest = reader.ReadBinary(16);
        Malformed.ThrowUnless(digest.Length == 16, "a digest has 16 bytes");
        return BinaryPrimitives.ReadUInt128BigEndian(digest);
    }

    private static List<int> ReadGroupNumbers(ref MessagePackReader reader)
    {
        var groups = reader.ReadList(static (ref from) => (int)from.ReadCount(BucketGroups.Count - 1), BucketGroups.Count);
        Malformed.ThrowUnless(groups.SequenceEqual(groups.Distinct().Order()), "groups ascend");
        return groups;
    }

    private static void WriteKey(ref MessagePackWriter writer, CellKey? key)
    {
        if (key is not { } cellKey)
        {
            writer.WriteNil();
            return;
        }

        writer.WriteArrayHeader(KeyFields);
        writer.WriteIdFields(cellKey.Workflow);
        writer.Write((byte)cellKey.Kind);

        // The subkey consists of three numbers, whose meaning depends on the kind of the cell.
        writer.Write(cellKey.Subkey.A);
        writer.Write(cellKey.Subkey.B);
        writer.Write(cellKey.Subkey.C);
    }

    private static CellKey? ReadKey(ref MessagePackReader reader)
    {
        if (reader.TryReadNil()) return null;
        reader.ExpectFields(KeyFields);
        return new CellKey(
            reader.ReadIdFields(), (CellKind)reader.ReadByte(), new Subkey(reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadUInt64()));
    }

    private static void WriteDigests(ref MessagePackWriter writer, IReadOnlyList<ulong> digests)
    {
        var bytes = new byte[digests.Count * 8];
        for (var i = 0; i < digests.Count; i++) BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(i * 8), digests[i]);
        writer.Write(bytes);
    }

    private static ulong[] ReadDigests(ref MessagePackReader reader)
    {
        var bytes = reader.ReadBinary(RepairAsk.WantsMax * 8);
        Malformed.ThrowUnless(bytes.Length % 8 == 0, "digests have 8 bytes each");
        var digests = new ulong[bytes.Length / 8];
        for (var i = 0; i < digests.Length; i++) digests[i] = BinaryPrimitives.ReadUInt64BigEndian(bytes.AsSpan(i * 8));
        return digests;
    }
}
