using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Workflows;
using Swim.Simulation.Entities;
using Swim.Simulation.Flows;
using Swim.Simulation.Messages;

namespace Swim.Simulation.Methods;

/// <summary>A workflow method in a worker's memory. It turns inputs into commands, and throws on an input that cannot be right.</summary>
internal sealed class MethodInstance
{
    private readonly SortedSet<int> _open = [];
    private readonly HashSet<int> _givenUp = [];
    private readonly Dictionary<int, DecisionInput> _ends = [];
    private List<DecisionCommand> _commands = [];
    private List<byte[]> _documents = [];
    private IMethodCode? _program;
    private IEnumerator<Func<bool>>? _code;
    private int _steps;
    private bool _isCancelled;
    private bool _hasEnded;

    /// <summary>The ID of the decision that it makes, or has made last.</summary>
    public ulong DecisionId { get; private set; }

    public long NowMs { get; private set; }

    /// <summary>True if the last decision has passed a <see cref="Statement.Throw"/>.</summary>
    public bool HasMetBug { get; set; }

    /// <summary>The ends of steps that the code has seen in the last decision.</summary>
    public List<DecisionInput> Received { get; private set; } = [];

    /// <summary>True if the run compensates its signals and its abandoned calls separately.</summary>
    public bool Isolates { get; set; }

    /// <summary>The calls that the code doesn't use if they succeed, because they have lost a race.</summary>
    public List<int> Losers { get; } = [];

    private bool Continues => _commands is [.., { Kind: CommandKind.Continue }, _];

    /// <exception cref="InvalidDataException">The inputs do not fit what the method has done.</exception>
    public DecisionAnswer Decide(ulong id, long timeMs, IReadOnlyList<DecisionInput> inputs)
    {
        Require(!_hasEnded, "a decision follows the end");
        Require(timeMs >= NowMs, "the time goes back");
        Require(inputs.Skip(1).All(static input => input.Kind != InputKind.Event), "an event is not the first input");
        DecisionId = id;
        NowMs = timeMs;
        HasMetBug = false;
        Received = [];
        _commands = [];
        _documents = [];
        _givenUp.Clear();
        foreach (var input in inputs.TakeWhile(_ => !_hasEnded)) Take(input);
        foreach (var unread in inputs.Where(input => _open.Contains(input.Step)))
            _commands.Insert(_commands.Count - (Continues ? 2 : 1), new DecisionCommand(CommandKind.Cancel, unread.Step));
        var unused = Losers.Where(step => Isolates && EndOf(step)?.Kind == InputKind.Succeeded);
        if (_commands is [.., { Kind: CommandKind.Return }])
            _commands.InsertRange(_commands.Count - 1, unused.Select(static step => new DecisionCommand(CommandKind.Unused, step)));
        return new DecisionAnswer(_documents, _commands) { CompensatesAbandoned = Isolates, IsolatesSignals = Isolates };
    }

    /// <exception cref="InvalidDataException">The code makes other commands than are stored.</exception>
    public void Replay(Decision stored)
    {
        Isolates |= stored.CompensatesAbandoned;
        var made = Decide(stored.Id, stored.TimeMs, stored.Inputs).Commands;

        // The node stores a cancelled run's attempt to continue as its cancellation.
        if (Continues && stored.Commands is [.., { Kind: CommandKind.Cancelled } end]) made = [.. made.SkipLast(2), end];
        Require(made.Select(TextOf).SequenceEqual(stored.Commands.Select(TextOf)), $"decision {stored.Id:x} replays to other commands");
    }

    /// <summary>Opens a call. Unless <paramref name="request"/> is zero, the call is compensated if that wait's request fails.</summary>
    public int Call(Callee callee, JsonObject arguments, bool waitsForStop = false, bool cleansUpInBackground = false, int request = 0)
    {
        var document = IndexOf(MethodDocuments.OfStep(callee));
        var json = CanonicalJson.Write(Formula.Fields(("call", arguments)));
        var call = new DecisionCommand(CommandKind.Call) { Name = callee.Name, Document = document, Json = json };
        if (request != 0) call = call with { RequestStep = request, RollsBackWithRequest = true };
        return Open(call with { WaitsForStop = waitsForStop, CleansUpInBackground = cleansUpInBackground });
    }

    public int Send(OutgoingMessage message, JsonObject payload, long deadlineMs = 0) => Open(new DecisionCommand(CommandKind.Send)
    {
        Name = message.HasSignal ? message.Signal : "enqueue",
        Json = CanonicalJson.Write(payload),
        DeadlineMs = deadlineMs,
        Outgoing = message,
    });

    public void Continue(byte[] document, byte[] input, bool followsChain = false) => Give(new DecisionCommand(CommandKind.Continue)
    {
        Name = MethodDocuments.Method,
        Document = IndexOf(document),
        Json = input,
        FollowsChain = followsChain,
    });

    /// <summary>Waits for an event unless the name is empty, and for a time unless that is zero.</summary>
    public int Wait(string name, int ms) => WaitUntil(name, ms == 0 ? 0 : NowMs + ms);

    public int WaitUntil(string name, long deadlineMs, bool isPoll = false) =>
        Open(new DecisionCommand(CommandKind.Wait) { Name = name, DeadlineMs = deadlineMs, IsPoll = isPoll });

    public void Cancel(int step)
    {
        if (!_open.Remove(step)) return;
        _givenUp.Add(step);
        _commands.Add(new DecisionCommand(CommandKind.Cancel, step));
    }

    public void Give(DecisionCommand command)
    {
        _commands.Add(command);
        _hasEnded = command.EndsRun;
    }

    /// <summary>Returns null while the code has not seen the step end.</summary>
    public DecisionInput? EndOf(int step) => _ends.GetValueOrDefault(step);

    private static string TextOf(DecisionCommand command) =>
        $"{command.Kind} {command.Step} {command.Name} {Encoding.UTF8.GetString(command.Json.Span)} {command.DeadlineMs} {command.Code}";

    private static void Require(bool holds, string otherwise)
    {
        if (!holds) throw new InvalidDataException(otherwise);
    }

    private int IndexOf(byte[] document)
    {
        if (!_documents.Contains(document)) _documents.Add(document);
        return _documents.IndexOf(document);
    }

    private int Open(DecisionCommand command)
    {
        _open.Add(++_steps);
        _commands.Add(command with { Step = _steps });
        return _steps;
    }

    private void Take(DecisionInput input)
    {
        Require(_program is null == (input.Kind == InputKind.Started), "the start is not the first input alone");
        if (input.Kind == InputKind.Started)
        {
            _program = MethodJson.Read(input.Json)["entity"] switch
            {
                JsonObject state when SenderProgram.Runs(state) => new SenderProgram(this, state),
                JsonObject state when AccountProgram.Runs(state) => new AccountProgram(this, state),
                JsonObject state => new EntityProgram(this, state),
                _ => MethodProgram.Read(this, input.Json),
            };
            _code = _program.Run().GetEnumerator();
        }
        else if (input.Kind == InputKind.Cancelled)
        {
            Require(!_isCancelled, "the cancel arrives twice");
            _isCancelled = true;
            foreach (var step in _open.ToList()) Cancel(step);
            _code = _program!.CleanUp().GetEnumerator();
        }
        else if (!_givenUp.Contains(input.Step))
        {
            Require(_open.Remove(input.Step), $"step {input.Step} is not open, and gets {input.Kind}");
            _ends[input.Step] = input;
            Received.Add(input);
        }

        while (!_hasEnded && _code!.Current?.Invoke() != false) _code.MoveNext();
    }
}
