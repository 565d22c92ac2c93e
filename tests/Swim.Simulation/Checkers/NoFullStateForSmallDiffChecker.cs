using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Simulation.Checkers;

/// <summary>
/// Neither an answer of repair nor what is sent back or handed over holds what the other said it had seen, and what was sent is not sent back or handed over
/// before the other was asked again what it has: at every moment. What comes from several at once, or by another way while it is
/// on its way, is known when it comes; after the faults that is never more than each holds of the buckets that were asked for.
/// </summary>
internal sealed class NoFullStateForSmallDiffChecker : IChecker, IObserver, IWatcher
{
    private const int KnownAnyway = 64;
    private readonly Dictionary<(int Asker, int Asked, long Request), RepairAsk> _asks = [];
    private readonly HashSet<(int Giver, int To, int Bucket)> _coded = [];
    private readonly Dictionary<(int From, int To, int Bucket), List<Dot>> _sent = [];
    private readonly Dictionary<(int From, int To, int Bucket), long> _offered = [];
    private readonly RepairTally _tally = new();
    private Simulator? _cluster;
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "NoFullStateForSmallDiff";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public void Look(Simulator cluster) => _cluster = cluster;

    /// <inheritdoc/>
    public void OnSent(int from, int to, PeerMessage message)
    {
        if (message is RepairAsk asked) _asks[(from, to, asked.Request)] = asked;
        NoteQuestions(from, to, message);
        // Those that symbols found are sent though both have seen the writes: in that exchange.
        if (message is RepairSymbols symbols) _coded.Add((from, to, symbols.Bucket));
        if (message is RepairOpen) _coded.RemoveWhere(coded => coded.Giver == to && coded.To == from);
        if (message is RepairCells cells) OnCells(from, to, cells);
        if (_cluster is { IsHealed: true } cluster) _tally.Count(from, to, message, cluster.Nodes[from].Replica, cluster.Nodes[to].Replica);
    }

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster)
    {
        var most = _tally.Held + KnownAnyway;
        if (_violation is not null) return _violation;
        return _tally.Known <= most ? null : $"repair sent {_tally.Known} cells that were known, of {_tally.Buckets} buckets, besides {_tally.Lacked} that were not; at most {most} were to be";
    }

    // Who is asked after it was sent cells has them when it answers, or lost them: then they may be sent again.
    private void NoteQuestions(int from, int to, PeerMessage message)
    {
        if (message is RepairAsk asked) _sent.Remove((from, to, asked.Bucket));
        if (message is HandoffOffer offer) _offered[(from, to, offer.Bucket)] = offer.Request;
        if (message is HandoffAnswer answer && _offered.GetValueOrDefault((to, from, answer.Bucket)) == answer.Request) _sent.Remove((to, from, answer.Bucket));
    }

    private void OnCells(int from, int to, RepairCells cells)
    {
        var way = (from, to, cells.Frame.Bucket);
        if (_asks.TryGetValue((to, from, cells.Request), out var ask))
        {
            Compare(from, to, ask, cells);
            if (cells.Last && ask is { After: null, Wants.Count: 0 }) NoteSent(way, cells);
        }

        if (cells is not { Request: 0, Since: { } since }) return;
        var before = _sent.GetValueOrDefault(way);
        NoteSent(way, cells);
        if (_coded.Remove((to, from, cells.Frame.Bucket))) return;
        if (before is not null && cells.Frame.Cells.Any(cell => before.Contains(cell.Dot))) _violation ??= $"n{from} sends n{to} cells of bucket {cells.Frame.Bucket} twice";
        var known = cells.Frame.Cells.Count(cell => since.Contains(cell.Dot));
        if (known > 0) _violation ??= $"n{from} sends n{to} back {known} cells of bucket {cells.Frame.Bucket} of which that said it had seen the writes";
    }

    // What answers an offer of before tells nothing of them.
    private void NoteSent((int From, int To, int Bucket) way, RepairCells cells)
    {
        _sent[way] = [.. cells.Frame.Cells.Select(static cell => cell.Dot)];
        _offered.Remove(way);
    }

    private void Compare(int from, int to, RepairAsk ask, RepairCells answer)
    {
        var told = answer.Frame.Cells.Count(cell => ask.Context.Contains(cell.Dot) && !ask.Wants.Contains(cell.Digest));
        if (told > 0) _violation ??= $"n{from} sends n{to} {told} cells of bucket {ask.Bucket} of which that said it had seen the writes";
    }
}
