using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Everything;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Entities;

/// <summary>
/// Delivers one message, as the client library does: it repeats the message at the same run after an unclear response, and follows
/// successors. Until the heal, it also loses some responses.
/// </summary>
internal sealed class EntityCall(MethodLedger ledger, Caller caller, Entity entity, EntityMessage message)
{
    // A member that lies can make successors form a cycle.
    private const int RedirectsMax = 200;
    private static readonly TimeSpan ReplyWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(700);
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(1);

    private WorkflowId _target;
    private int _redirects;

    public bool MaySkipRuns { get; init; }

    /// <summary>Called with the final response, and the run that gave it.</summary>
    public Action<Reply, WorkflowId>? OnFinished { get; init; }

    public void Start(WorkflowId run)
    {
        entity.PendingCalls++;
        _target = run;
        Send();
    }

    private void Send()
    {
        var (run, isOver) = (_target, false);
        var signal = new SignalCommand(Caller.Namespace, run, message.Name, message.Id, CanonicalJson.Write(message.Id))
        {
            Wait = message.IsRequest ? ReplyWait : TimeSpan.Zero,
            MaySkipRuns = MaySkipRuns,
            HasCustomId = message.HasCustomId,
            DeadlineMs = message.DeadlineMs,
        };
        caller.Ask(signal, reply =>
        {
            Record(run, reply);
            Conclude(!ledger.Cluster.IsHealed && caller.Prng.Chance(80) ? null : reply);
        });
        caller.After(Timeout, () => Conclude(null));

        void Conclude(Reply? reply)
        {
            if (isOver) return;
            isOver = true;
            Continue(reply);
        }
    }

    private void Record(WorkflowId run, Reply reply)
    {
        message.WasTooLate |= reply is Refused { Code: "WORKFLOW_ENDED", Successor: null, Holder: null };
        message.WasUnanswered |= reply is Refused { Code: "NO_REPLY" };
        message.HasExpired |= reply is Refused { Code: SignalCommand.Expired };
        if (reply is not Submitted stored) return;
        message.Acknowledged ??= (ledger.Cluster.Elapsed, ledger.Cluster.TrueMs);
        message.TakenBy ??= ledger.Find(run) as EntityRun;
        if (stored.Reply is not { } answer) return;
        message.Replies.Add(answer);
        ledger.OnCarriedOut(MethodJson.MarkOf(answer));
    }

    private void Continue(Reply? reply)
    {
        switch (reply)
        {
            case null or Refused { Reason: RefusalReason.Unavailable or RefusalReason.ResourceExhausted }:
                caller.After(caller.Prng.Between(RoundTrip, 2 * RetryDelay), Send);
                break;
            case Refused refused when (refused.Successor ?? refused.Holder) is { } next && _redirects++ < RedirectsMax:
                _target = next;
                caller.After(RoundTrip, Send);
                break;
            case Submitted { Reply: null } when message.IsRequest:
                caller.After(RoundTrip, Send);
                break;
            default:
                entity.PendingCalls--;
                OnFinished?.Invoke(reply, _target);
                break;
        }
    }
}
