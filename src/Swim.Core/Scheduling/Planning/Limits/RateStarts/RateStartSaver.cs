using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Scheduling;

/// <summary>
/// Asks the host to add bytes to its <see cref="RateStartFile"/>, or to replace the file's content. Nothing waits for the write.
/// </summary>
internal sealed record SaveRateStarts(byte[] Bytes, bool ReplacesFile) : Notice;

/// <summary>
/// Decides what the host writes to its <see cref="RateStartFile"/>. New starts are appended, and the file is rewritten when most of its
/// starts have expired, or when any has been expired for a while.
/// </summary>
internal sealed class RateStartSaver(TurnContext turn, RateStartLedger ledger)
{
    // A small file isn't worth rewriting.
    private const int ExpiredStartsMin = 1_024;

    // A limit's key can be personal data, so an expired start must leave the file even on a quiet node.
    private static readonly TimeSpan ErasureDelay = TimeSpan.FromMinutes(30);

    private readonly List<RateStart> _unsaved = [];
    private int _startsInFile;
    private bool _mustRewrite;

    // When the file must be rewritten, or null while none of its starts has expired.
    private long? _erasureTicks;

    /// <summary>Fills the ledger from the file's content. Returns false if any part of the content is damaged.</summary>
    public bool Restore(Now now, ReadOnlyMemory<byte> content)
    {
        // Rewriting removes any damage, after which appended blocks would be unreadable, and corrects the times if the clock was set back.
        _mustRewrite = !content.IsEmpty;
        return RateStartFormat.Decode(now, content, ledger);
    }

    public void OnAdded(RateStart start) => _unsaved.Add(start);

    public void Flush()
    {
        _startsInFile += _unsaved.Count;
        if (_startsInFile > ledger.Count) _erasureTicks ??= turn.Now.After(ErasureDelay);
        if (_mustRewrite || turn.Now.Ticks >= _erasureTicks || _startsInFile > (2 * ledger.Count) + ExpiredStartsMin)
        {
            Save(ledger.Counts.SelectMany(static count => count.Starts.Values), replacesFile: true);
            (_startsInFile, _mustRewrite, _erasureTicks) = (ledger.Count, false, null);
        }
        else if (_unsaved.Count > 0)
        {
            Save(_unsaved, replacesFile: false);
        }

        _unsaved.Clear();
    }

    private void Save(IEnumerable<RateStart> starts, bool replacesFile) =>
        turn.Outbox.Notify(new SaveRateStarts(RateStartFormat.Encode(turn.Now, starts), replacesFile));
}
