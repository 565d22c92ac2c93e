using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Replication.Repair;

/// <summary>
/// Answers an asker who may lack sealed cells. It reads the packs in the order of their places, until it has something to send or has come
/// to the end. The page is then made from memory, as far as no pack is missing there.
/// </summary>
internal sealed class SealedPages(ReplicaCall call, CellStore store, PackLoads loads, SealedPages.Answering answer)
{
    // Packs that one job looks at, so that other reads get their turn.
    private const int PacksMax = 4_096;

    // One for each asker and bucket: a later question takes the place of an earlier one.
    private readonly Dictionary<(NodeId Peer, int Bucket), Question> _questions = [];

    /// <summary>Sends the page of what lies before a prefix. False where that would be empty, and not the last.</summary>
    public delegate bool Answering(NodeId to, RepairAsk ask, int prefixEnd);

    public void OnAsk(NodeId from, RepairAsk ask)
    {
        var isNew = !_questions.ContainsKey((from, ask.Bucket));
        var question = new Question(ask);
        if (isNew && GoesOnInLargeWorkflow(ask) && TryAnswer(from, question, new PacksRead([], [], []))) return;
        _questions[(from, ask.Bucket)] = question;
        if (isNew) Read(from, ask.Bucket);
    }

    // Each of its pages would otherwise load one more pack that is not needed yet, until they have filled the memory.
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
        // The asker begins anew when it hears nothing.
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

        /// <summary>Packs that have nothing for the asker.</summary>
        public HashSet<PackAddress> Unwanted { get; } = [];

        /// <summary>Places of a pack at which it has nothing, although it has at others.</summary>
        public HashSet<IndexEntry> Passed { get; } = [];
    }
}
