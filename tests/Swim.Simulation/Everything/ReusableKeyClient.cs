using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Outside;

namespace Swim.Simulation.Everything;

/// <summary>
/// Enqueues and cancels under one reusable key, with every rule. Some calls are direct, from a clock that may be wrong. The others come
/// late, out of order and repeated, as the rows of an outbox do.
/// </summary>
internal sealed class ReusableKeyClient(Simulator cluster, Transcript transcript, ReusableKeysChecker checker, string key)
{
    private const int CallsMax = 14;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly KeyPolicy[] Policies = [KeyPolicy.SkipWhileOpen, KeyPolicy.SkipUntilStarted, KeyPolicy.Replace];

    private readonly Caller _caller = new(cluster, key);
    private int _made;

    public void Start(TimeSpan from, TimeSpan until)
    {
        for (var count = 0; count < CallsMax; count += 2)
        {
            var at = _caller.Prng.Between(from, until);
            _caller.After(at, Call);
            _caller.After(at + _caller.Prng.Between(TimeSpan.Zero, Second), Call);
        }
    }

    private void Call()
    {
        if (cluster.IsHealed) return;
        var prng = _caller.Prng;
        var isDirect = prng.Chance(500);
        var errorMs = isDirect && prng.Chance(300) ? prng.Next(6_000) - 3_000 : 0;
        var id = new CallId((cluster.TrueMs + errorMs) * CallId.UsPerMs, prng.NextUInt64());
        KeyPolicy? policy = prng.Chance(150) ? null : Policies[prng.Next(Policies.Length)];
        var delay = prng.Chance(500) ? prng.Between(Second, 6 * Second) : TimeSpan.Zero;
        _caller.After(isDirect ? TimeSpan.Zero : prng.Between(TimeSpan.Zero, 3 * Second), () => Send(id, policy, delay, isDirect));
    }

    // A policy of null stands for a cancel.
    private void Send(CallId id, KeyPolicy? policy, TimeSpan delay, bool isNew, bool isRedrawn = false)
    {
        BucketCommand command = policy is null
            ? new CancelKeyCommand(Caller.Namespace, key, id) { IsNewCall = isNew }
            : SubmissionOf(new SubmissionOptions { Policy = policy.Value, Call = id }, delay) with { IsNewCall = isNew };
        var call = new KeyCall(key, id, (command as SubmitCommand)?.Id)
        {
            SentAt = cluster.Elapsed,
            IsReplace = policy == KeyPolicy.Replace,
            IsRedrawn = isRedrawn,
        };
        checker.Calls.Add(call);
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
            if (triesLeft < 0 || reply is Refused { Code: not JobKeyServer.OutOfOrder }) return;
            triesLeft = -1;
            if (reply is Refused { Call: { } redrawn })
            {
                _caller.After(TimeSpan.Zero, () => Send(redrawn, policy, delay, isNew: false, isRedrawn: true));
                return;
            }

            call.Answer = (reply as Submitted)?.Id;
            call.AnsweredAt = cluster.Elapsed;
        }
    }

    private SubmitCommand SubmissionOf(SubmissionOptions terms, TimeSpan delay)
    {
        var document = Documents.Keyed($"{key} {_made++}", delay, ReusableKeysChecker.JobTime);
        var id = terms.AdjustId(WorkflowId.FromKey(Caller.Namespace, key, document.Definition, []));
        transcript.Expect(id, document);
        return new SubmitCommand(id, Caller.Namespace, key, document.Definition, default, AckLevel.K) { Options = terms };
    }
}
