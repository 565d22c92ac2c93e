using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Outside;

namespace Swim.Simulation.Everything;

/// <summary>
/// Enqueues a job with a plain key, cancels it, repeats the first call, and begins again. It makes each call after the previous one was
/// answered, either directly or as the row of an outbox.
/// </summary>
internal sealed class RebookingClient(Simulator cluster, FreedKeysChecker checker, string key, bool isDirect)
{
    private const int RoundsMax = 5;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Caller _caller = new(cluster, key);
    private long _lastUs;

    public void Start(TimeSpan from, TimeSpan until) =>
        _caller.After(_caller.Prng.Between(from, until / 2), () => _caller.Repeat(Second, () => !cluster.IsHealed && !TryBegin()));

    // Below level 7, a cancelled job keeps its key.
    private bool TryBegin()
    {
        if (!cluster.UpNodes.Any() || cluster.UpNodes.Any(static node => node.Replica!.ClusterLevel < ClusterVersion.V7)) return false;
        Book(null, 1);
        return true;
    }

    private void Book(Booking? previous, int round)
    {
        var document = Documents.Keyed($"{key} {round}", 12 * Second, ReusableKeysChecker.JobTime);
        var id = WorkflowId.FromKey(Caller.Namespace, key, document.Definition, []);
        var submit = new SubmitCommand(id, Caller.Namespace, key, document.Definition, default, AckLevel.K)
        {
            Options = new SubmissionOptions { Call = NewCall() },
            IsNewCall = isDirect,
        };
        var booking = new Booking(submit, previous);
        checker.Bookings.Add(booking);
        Insist(submit, reply =>
        {
            (booking.Answer, booking.AnsweredAt) = ((reply as Submitted)?.Id ?? (reply as Refused)?.Holder, cluster.Elapsed);
            if (booking.IsStored && round < RoundsMax && !cluster.IsHealed) Pause(() => Cancel(booking, round));
        });
    }

    private void Cancel(Booking booking, int round)
    {
        var job = booking.Answer!.Value;
        booking.IsCancelSent = true;
        if (isDirect && _caller.Prng.Chance(500)) Insist(new CancelCommand(Caller.Namespace, job), OnReply);
        else Insist(new CancelKeyCommand(Caller.Namespace, key, NewCall()) { IsNewCall = isDirect }, OnReply);

        void OnReply(Reply reply)
        {
            if (reply is Refused { Call: { } offered }) Insist(new CancelKeyCommand(Caller.Namespace, key, offered), OnReply);
            else if (reply is Refused { Successor: { } copy }) Insist(new CancelCommand(Caller.Namespace, copy), OnReply);
            else if (reply is CancelAccepted { State: WorkflowState.Cancelling or WorkflowState.Cancelled } or Operated { Count: > 0 })
                Pause(() => Insist(booking.Submit, _ => Pause(() => Book(booking, round + 1))));
        }
    }

    private CallId NewCall() => new(_lastUs = Math.Max(_lastUs + 1, cluster.TrueMs * CallId.UsPerMs), _caller.Prng.NextUInt64());

    // Half of the calls follow at once, when not every owner knows of the previous one.
    private void Pause(Action next) =>
        _caller.After(_caller.Prng.Chance(500) ? TimeSpan.Zero : _caller.Prng.Between(TimeSpan.Zero, 3 * Second), next);

    private void Insist(Command command, Action<Reply> onAnswer)
    {
        var triesLeft = 6;
        Try();
        _caller.Repeat(3 * Second, Try);

        bool Try()
        {
            if (triesLeft-- > 0) _caller.Ask(command, OnReply);
            return triesLeft > 0;
        }

        void OnReply(Reply reply)
        {
            if (triesLeft < 0 || reply is Refused { Holder: null, Code: not JobKeyServer.OutOfOrder }) return;
            triesLeft = -1;
            onAnswer(reply);
        }
    }
}
