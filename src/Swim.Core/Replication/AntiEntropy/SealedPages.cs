using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// Serves the repair requests of a peer that may be missing archived cells, on behalf of <c>RepairResponder</c>. It loads archive entries
/// in ID order until it has something to send or reaches the end of the bucket. The page is then built from memory, up to the first entry
/// that isn't loaded.
/// </summary>
internal sealed class SealedPages(ReplicaCall call, CellStore store, PackLoads loads, SealedPages.Answering answer)
{
    // This limit on one read job lets other reads run in between.
    private const int PacksMax = 4_096;

    // There is one request for each peer and bucket. A later request replaces an earlier one.
    private readonly Dictionary<(NodeId Peer, int Bucket), Question> _questions = [];

    /// <summary>
    /// Sends a page of the cells whose ID prefix is below <c>prefixEnd</c>. Returns false if that page would be empty but not the last.
    /// </summary>
    public delegate bool Answering(NodeId to, RepairAsk ask, int prefixEnd);

    public void OnAsk(NodeId from, RepairAsk ask)
    {
        var isNew = !_questions.ContainsKey((from, ask.Bucket));
        var question = new Question(ask);
        if (isNew && GoesOnInLargeWorkflow(ask) && TryAnswer(from, question, new PacksRead([], [], []))) return;
        _questions[(from, ask.Bucket)] = question;
        if (isNew) Read(from, ask.Bucket);
    }

    // Without this check, each page of a large workflow would load one more archive entry that isn't needed yet, until those entries fill
    // the memory.
    private bool GoesOnInLargeWorkflow(RepairAsk ask) =>
        ask.After is { } after && store.Find(ask.Bucket)?.Find(after.Workflow)?.HeldBytes > DeltaFrame.CellsBytesMax;

    private void Read(NodeId from, int bucket)
    {
        Question? question = null;
        loads.LoadInBackground(() => JobFor(question = _questions[(from, bucket)]), read => OnRead(from, question!, read));
    }

    private ReadPacks JobFor(Question question)
    {
        var (ask, bucket) = (question.Ask, store.Find(question.Ask.Bucket));
        List<PackAddress> missing = bucket?.Sealed is { } part
            ? [.. MissingOf(question, bucket).Select(part.AddressOf).Distinct().Take(PacksMax)]
            : [];
        return new ReadPacks(missing, loads.Options.StepBytes) { IsWanted = ask.Lacks };
    }

    private void OnRead(NodeId from, Question question, PacksRead? read)
    {
        var key = (from, question.Ask.Bucket);
        var isOutdated = _questions[key] != question;
        // After a failure no response is sent, and the peer restarts its exchange when that times out.
        var hasFailed = read is null or { LacksRoom: true } || read.Unreadable.Exists(static address => address.IsAlive) || call.IsDiskFull;
        if (isOutdated || (!hasFailed && !TryAnswer(from, question, read!))) Read(from, key.Bucket);
        else _questions.Remove(key);
    }

    private bool TryAnswer(NodeId to, Question question, PacksRead read)
    {
        question.Unwanted.UnionWith(read.Unwanted);
        if (store.Find(question.Ask.Bucket) is not { Sealed: { } part } bucket) return answer(to, question.Ask, IndexEntry.PrefixEnd);
        var end = MissingOf(question, bucket).Select(static entry => entry.Prefix).FirstOrDefault(IndexEntry.PrefixEnd);
        if (answer(to, question.Ask, end)) return true;
        question.Passed.UnionWith(part.From(question.FirstPrefix).TakeWhile(entry => entry.Prefix < end));
        return false;
    }

    private static IEnumerable<IndexEntry> MissingOf(Question question, Bucket bucket) =>
        from entry in bucket.Sealed!.From(question.FirstPrefix)
        where !question.Passed.Contains(entry)
        let address = bucket.Sealed.AddressOf(entry)
        where !bucket.IsLoaded(address) && !question.Unwanted.Contains(address)
        select entry;

    private sealed class Question(RepairAsk ask)
    {
        public RepairAsk Ask => ask;

        public int FirstPrefix => ask.After is { } after ? IndexEntry.PrefixOf(after.Workflow.Place) : 0;

        /// <summary>The archive entries that contain no cell that the peer is missing.</summary>
        public HashSet<PackAddress> Unwanted { get; } = [];

        /// <summary>
        /// The index entries at which there was nothing to send, although their archive entry has missing cells under other IDs.
        /// </summary>
        public HashSet<IndexEntry> Passed { get; } = [];
    }
}
