using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation;

namespace Swim.Testing.Engine;

/// <summary>
/// Delivers the commands from the API services to the simulated nodes, and returns their replies. It is used only on the <c>Driver</c>
/// thread. Virtual time advances while a command is unanswered. A long poll is an exception: it waits here, and is rechecked only when the
/// cluster has nothing else to do, so that its timing doesn't depend on a real thread.
/// </summary>
internal sealed class Calls
{
    private static readonly Refused Down = new(RefusalReason.Unavailable, "UNREACHABLE", "This simulated node was killed.");

    private static readonly Refused Rests = new(
        RefusalReason.FailedPrecondition, "TEST_CLUSTER_RESTS",
        "The test cluster rests, and this workflow has not ended or replied: it waits for a time, an event or a worker. Call AdvanceAsync, "
        + "or send the event, before you wait for its result. ExplainAsync says what it waits for.");

    // A signal counts as a request only if its wait is positive.
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(1);

    private readonly Machines _machines;

    // The calls whose node is still starting. They are retried after each step.
    private readonly List<Call> _held = [];
    private readonly HashSet<Call> _asked = [];
    private readonly List<Call> _polls = [];
    private readonly Queue<(Call Call, Reply Reply)> _answers = new();

    public Calls(Machines machines)
    {
        _machines = machines;
        machines.Killed += OnKilled;
    }

    public bool HasUnanswered => _held.Count > 0 || _asked.Count > 0;

    /// <summary>True if there are replies that haven't been delivered to their callers yet.</summary>
    public bool HasAnswers => _answers.Count > 0;

    /// <summary>The workflows that the test itself is waiting for.</summary>
    public IEnumerable<WorkflowId> Awaited =>
        _polls.Where(static poll => poll.Turn is null).Select(static poll => ((WorkflowCommand)poll.Command).Id);

    public void Add(Call call)
    {
        if (!call.IsPoll)
        {
            Ask(call);
            return;
        }

        _polls.Add(call);
        call.Turn?.OnWaiting?.Invoke();
        call.Turn?.Polls += 1;

        // A request is stored immediately, and only its reply is polled for.
        if (!call.IsRead) Ask(call);
    }

    /// <summary>Removes a long poll that has been answered, or whose caller has given up.</summary>
    public void Drop(Call call)
    {
        if (_polls.Remove(call)) call.Turn?.Polls -= 1;
    }

    /// <summary>Advances virtual time a little, so that the unanswered calls can make progress.</summary>
    public void Step()
    {
        _machines.Pace.Step();
        List<Call> held = [.. _held];
        _held.Clear();
        held.ForEach(Ask);
    }

    public void DeliverAnswers()
    {
        while (_answers.TryDequeue(out var answer)) answer.Call.Answer.TrySetResult(answer.Reply);
    }

    /// <summary>
    /// Rechecks one long poll whose workflow may have changed, either from the application's code or from the test. Returns false if there
    /// is none.
    /// </summary>
    public bool TryLookFor(bool isOfTurns)
    {
        var changes = _machines.Pace.Changes;
        if (_polls.Find(poll => poll.Turn is not null == isOfTurns && poll.SeenChanges != changes) is not { } due) return false;
        due.SeenChanges = changes;
        Ask(due);
        return true;
    }

    /// <summary>
    /// Fails the test's long polls. The driver calls this after a long real time without activity, because an error is better than a test
    /// that hangs.
    /// </summary>
    public void GiveUpPolls()
    {
        foreach (var poll in _polls.FindAll(static poll => poll.Turn is null)) Answer(poll, Rests);
    }

    private static bool HasNews(Command poll, Reply reply) => (poll, reply) switch
    {
        (GetCommand get, Shown { View: var view }) => view.State.IsTerminal() || (get.Known != 0 && get.Known != view.Fingerprint()),
        _ => reply is not Submitted { Reply: null },
    };

    private static Command WithoutWait(Command command) => command switch
    {
        GetCommand get => get with { Wait = TimeSpan.Zero },
        SignalCommand { IsRequest: true } request => request with { Wait = ShortestWait },
        _ => command,
    };

    private void Ask(Call call)
    {
        var node = _machines.Nodes[call.Node];
        if (node.Serves)
        {
            _asked.Add(call);
            node.Ask(WithoutWait(call.Command), reply => OnReply(call, reply));
        }
        else if (_machines.IsStarting(call.Node))
        {
            _held.Add(call);
        }
        else
        {
            Answer(call, Down);
        }
    }

    private void OnReply(Call call, Reply reply)
    {
        _asked.Remove(call);

        // The client would retry a request in real time, but the virtual clock doesn't advance while a handler does so.
        if (call is { IsPoll: true, IsRead: false } && reply is Refused { Reason: RefusalReason.Unavailable } && _machines.IsRecovering)
            return;
        if (!call.IsPoll || HasNews(call.Command, reply)) Answer(call, reply);
    }

    private void OnKilled(int node)
    {
        foreach (var call in _asked.Where(call => call.Node == node).ToList()) OnReply(call, Down);
    }

    private void Answer(Call call, Reply reply)
    {
        Drop(call);
        call.Turn?.Renew();
        _answers.Enqueue((call, reply));
    }
}

/// <summary>A command for one simulated node, and the task through which its caller receives the reply.</summary>
/// <param name="node">The node's index.</param>
/// <param name="command">The command as the API service created it.</param>
/// <param name="turn">
/// The handler or background service that makes the call. It is null for the test itself, and for the application's endpoints.
/// </param>
internal sealed class Call(int node, Command command, Turn? turn)
{
    public int Node => node;

    public Command Command => command;

    public Turn? Turn => turn;

    public bool IsPoll => command is GetCommand { Wait.Ticks: > 0 } or SignalCommand { IsRequest: true };

    public bool IsRead => TimeJumps.IsRead(command);

    /// <summary>For a long poll, the cluster's change count when the poll was last checked.</summary>
    public long? SeenChanges { get; set; }

    public TaskCompletionSource<Reply> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}
