using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Entities;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Lies;

/// <summary>False terms, entries, forks, successors and forced cancels for a workflow, and false questions and votes about them.</summary>
internal sealed class JournalLies(Prng prng)
{
    public IEnumerable<Lie> About(WorkflowCells root)
    {
        var entries = root.OfKind(CellKind.JournalEntry).Select(static cell => JournalEntry.Of(cell).Entry).ToList();
        var known = entries.Count == 0 ? new JournalEntry(0, default, 0, 0) : prng.Chance(700) ? entries[^1] : prng.Pick(entries);
        var term = prng.Chance(500) ? known.Rank.Term : Near(known.Rank.Term);
        if (prng.Chance(150)) return [Of(CellKind.Term, term.Key, CellPayloads.Empty)];
        if (prng.Chance(100)) return [Of(CellKind.ForcedCancel, new Subkey((ulong)prng.CountNear(root.Generation)), CellPayloads.Empty)];
        if (prng.Chance(20)) return [Of(CellKind.ForcedCancel, new Subkey((ulong)root.Generation, 1), CellPayloads.Empty)];
        if (prng.Chance(60)) return [Of(CellKind.ChildForked, AnyChild(root), CellPayloads.Empty)];
        if (prng.Chance(120)) return [Of(CellKind.Successor, new Subkey((ulong)prng.Next(3)), AnyLink(root).Encode())];
        var entry = prng.Next(8) switch
        {
            0 => known with { PreviousId = prng.Chance(500) ? known.Id : known.PreviousId },
            1 => known with { Rank = Near(known.Rank) },
            2 or 3 => known with { Id = prng.NextUInt64(), Rank = known.Rank with { Term = term } },
            _ => new JournalEntry(prng.Chance(200) ? known.Id : prng.NextUInt64(), new EntryRank(term, known.Number + 1), known.Id, 0),
        };
        if (prng.Chance(250)) entry = entry with { RewindsTo = prng.Chance(500) ? prng.Next(entries.Count + 1) : prng.CountNear(known.Number) };
        var body = prng.Chance(entry.RewindsTo is null ? 30 : 800)
            ? RetryOf(root)
            : BodyOf(entry.Id, [.. entries.Select(one => StoredDecision.Of(root, one))]);
        var blob = Blob.Of(body);
        var chunks = Enumerable.Range(0, blob.ChunkCount).Select(at => Of(CellKind.Chunk, blob.KeyOf(at), Blob.ChunkOf(body, at).ToArray()));
        var register = prng.Pick([default, term.Key with { C = prng.Number() }, .. root.OfKind(CellKind.CommitMarker).Select(KeyOf)]);
        Lie[] lies = [Of(CellKind.JournalEntry, entry.Key, entry.Encode(blob)), Of(CellKind.CommitMarker, register, CommittedEntry.Encode(entry))];
        return [.. lies.Concat(chunks).Where(_ => prng.Chance(800))];

        Lie Of(CellKind kind, Subkey subkey, byte[] payload) => new(new CellKey(root.Id, kind, subkey), payload);
    }

    public TermAsk Changed(TermAsk ask, WorkflowId other) => prng.Next(4) switch
    {
        0 => ask with { Run = other, IsRepeated = true },
        1 => ask with { Tail = Near(ask.Tail) },
        2 => ask with { Serial = prng.CountNear((int)ask.Serial) },
        _ => ask with { Writes = Changed(ask.Writes) },
    };

    public TermVote Changed(TermVote vote, WorkflowId other) => prng.Next(5) switch
    {
        0 => vote with { Run = other },
        1 => vote with { Term = Near(vote.Term) },
        2 => vote with { Serial = prng.CountNear((int)vote.Serial) },
        3 => vote with { Head = Near(vote.Head) },
        _ => vote with { Writes = Changed(vote.Writes) },
    };

    private static Subkey KeyOf(Cell cell) => cell.Key.Subkey;

    private Subkey AnyChild(WorkflowCells root)
    {
        var id = prng.Pick(root.OwningBucket!.Workflows.ToList()).Id;
        return new Subkey(id.Place, prng.Chance(700) ? id.Content : prng.Number());
    }

    // A link may name the run itself, an earlier run, a stranger, or a workflow that doesn't exist.
    private SuccessorLink AnyLink(WorkflowCells root)
    {
        var id = prng.Chance(250) ? root.Id : prng.Pick(root.OwningBucket!.Workflows.ToList()).Id;
        return new SuccessorLink(prng.Chance(800) ? id : new WorkflowId(prng.Number(), prng.Number()), prng.CountNear(2), prng.Number());
    }

    private byte[] RetryOf(WorkflowCells root)
    {
        var steps = Enumerable.Range(1, prng.Next(6)).Select(step => (prng.Chance(700) ? step : prng.CountNear(step), prng.CountNear(0)));
        return new StoredRetry(prng.CountNear(root.Generation), [.. steps]).Encode();
    }

    private List<Dot> Changed(IReadOnlyList<Dot> writes) => [.. writes.Select(write => write with { Seq = prng.Number() })];

    private Term Near(Term term) => new(
        prng.Chance(100) ? Term.RoundMax - prng.Next(2) : Math.Min(Term.RoundMax, term.Round + prng.Next(3)),
        prng.Chance(300) ? new NodeId(prng.Number()) : term.Planner);

    private EntryRank Near(EntryRank rank) => new(Near(rank.Term), prng.CountNear(rank.Number));

    private byte[] AnyJson() => Encoding.UTF8.GetBytes(prng.Text());

    private byte[] BodyOf(ulong id, List<StoredDecision> stored)
    {
        if (prng.Chance(150)) return AnyJson();
        var steps = stored.Sum(static one => one.Decision.Commands.Count(static command => command.OpensStep));
        var inputs = Enumerable.Range(0, prng.Next(3))
            .Select(_ => new DecisionInput(prng.Pick(Enum.GetValues<InputKind>()), prng.CountNear(steps)) { Json = AnyJson() });
        var commands = Enumerable.Range(steps + 1, prng.Next(4)).Select(AnyCommand);
        if (prng.Chance(200)) commands = commands.Append(AnyCommand(prng.Next(steps + 1)) with { Kind = CommandKind.Reply });
        if (prng.Chance(200)) commands = [.. commands, AnyCommand(0) with { Kind = CommandKind.Continue }, new(CommandKind.Return)];
        var timeMs = prng.Pick([0, DecisionCommand.DeadlineMsMax, Packed.CountMax]);
        var called = MethodDocuments.OfStep(new Callee(prng.Pick([MethodDocuments.Method, MethodDocuments.Flow]), HasUndo: true));
        var known = stored.SelectMany(static one => one.Documents).TakeLast(3);
        byte[][] documents = [.. known, AnyJson(), MethodDocuments.OfRun(), EntityDocuments.OfRun, called];
        var decision = new Decision(prng.Chance(800) ? id : prng.Number(), timeMs, [.. inputs], [.. commands]);
        return new StoredDecision(decision, [prng.Pick(documents)]).Encode();
    }

    private DecisionCommand AnyCommand(int step) =>
        new(prng.Chance(400) ? CommandKind.Call : prng.Pick(Enum.GetValues<CommandKind>()), prng.Chance(700) ? step : prng.CountNear(step))
        {
            Name = prng.Pick(["", MethodDocuments.Approval, MethodDocuments.Charge, EntityDocuments.Ask]),
            Document = prng.Chance(850) ? 0 : prng.CountNear(0),
            Json = AnyJson(),
            DeadlineMs = prng.Pick([0, 1, DecisionCommand.DeadlineMsMax]),
        };
}
