using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Everything;
using Swim.Simulation.Lies;
using Swim.Simulation.Outside;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Methods;

/// <summary>Draws runs of workflow methods, and what clients do to them.</summary>
internal sealed class MethodWorkload(MethodLedger ledger, string name, TimeSpan from, TimeSpan until)
{
    private const int RetriesMax = 2;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Caller _caller = new(ledger.Cluster, name);
    private int _keys;

    /// <summary>Unless it is zero, all runs lie in so many buckets, the first ones.</summary>
    public int BucketCount { get; init; }

    /// <summary>The outside model that follows these runs too, or null. Only its operators resume a paused run.</summary>
    public Transcript? Transcript { get; init; }

    /// <summary>What clients do beside submitting, signalling, cancelling and retrying.</summary>
    public IReadOnlyCollection<Feature> Features { get; init; } = [];

    private Prng Chance => _caller.Prng;

    public void Start(int keys)
    {
        for (var left = keys; left > 0; left--)
        {
            var key = NextKey();
            var at = Chance.Between(from, until);
            Plan(at, Draw(key));
            if (Chance.Chance(250)) Plan(at + Within(Chance.Chance(500) ? 0.01 : 5), Draw(key));
        }

        if (Features.Contains(Feature.ReusableKeys)) PlanKeyRules(NextKey());
        if (Features.Contains(Feature.Keys)) PlanReuse(Draw(NextKey()));
    }

    /// <summary>Starts runs that keep deciding for about a minute, so that each side of every fault has something to decide.</summary>
    public void StartLongRuns(int keys)
    {
        for (var left = keys; left > 0; left--)
        {
            var key = NextKey();
            var program = Enumerable.Range(0, 14).Select(_ => Chance.Chance(100) ? Statement.Charge : Statement.Listen);
            var client = PlanSubmission(from, MethodDocuments.Submission(key, $"{Chance.NextUInt64():x}", program, MethodDocuments.OfRun()));
            for (var at = from + Within(15); at < until; at += Within(15)) BeforeHeal(at, () => client.Signal());
        }
    }

    /// <summary>Starts runs with the races that random programs rarely reach: a backlog at a deadline, and a child with cleanup.</summary>
    public void StartRaces()
    {
        Statement[][] programs =
        [
            [Statement.LateRace, Statement.LateRace, Statement.Auction, Statement.Drain],
            [Statement.RacedChild, Statement.Charge, Statement.Sleep, Statement.Back, Statement.Charge, Statement.Drain],
        ];
        foreach (var program in programs)
        {
            var at = Chance.Between(from, until);
            var submit = MethodDocuments.Submission(NextKey(), $"{Chance.NextUInt64():x}", program, MethodDocuments.OfRun());
            var client = PlanSubmission(at, submit);
            SignalDuringPolls(client);
            if (!program.Contains(Statement.Auction)) continue;
            for (var count = 1; count <= 12; count++) BeforeHeal(at + Within(count), () => client.Signal());
        }
    }

    private TimeSpan Within(double seconds) => Chance.Between(TimeSpan.Zero, seconds * Second);

    private string NextKey()
    {
        while (true)
        {
            var key = $"{name}-{_keys++}";
            if (BucketCount == 0 || Buckets.BucketOf(WorkflowId.PlaceOf(Caller.Namespace, key)) < BucketCount) return key;
        }
    }

    private SubmitCommand Draw(string key)
    {
        var document = MethodDocuments.OfRun(Chance.Chance(200) ? Chance.Next(4_000) : 0, Chance.Chance(150) ? 1_000 + Chance.Next(9_000) : 0);
        return MethodDocuments.Submission(key, $"{Chance.NextUInt64():x}", Programs.Draw(Chance), document);
    }

    private MethodClient PlanSubmission(TimeSpan at, SubmitCommand submit)
    {
        var client = new MethodClient(ledger, new SubmittedRun(submit));
        Transcript?.Expect(submit.Id, new ExpectedRun(submit.Definition.ToArray(), []));
        BeforeHeal(at, client.Submit);
        return client;
    }

    private void Plan(TimeSpan at, SubmitCommand submit)
    {
        var client = PlanSubmission(at, submit);
        for (var left = Chance.Next(7); left > 0; left--) BeforeHeal(at + Within(8), () => Signal(client));
        SignalDuringPolls(client);
        if (Chance.Chance(250)) BeforeHeal(at + Within(8), () => client.Cancel());
        if (Chance.Chance(200)) BeforeHeal(at + Within(8), () => client.Force(keepsEffects: Chance.Chance(500)));
        if (Chance.Chance(100)) BeforeHeal(at + Within(12), () => client.Retry());
        if (Chance.Chance(750)) RetryAfterFailures(client);
        client.Run.OnChild = PlanForChild;
        if (Chance.Chance(400)) Send(at + Within(10), submit);
        if (Features.Contains(Feature.Delete) && Chance.Chance(300)) Send(at + Within(20), new DeleteCommand(Caller.Namespace, submit.Id));
        if (Features.Contains(Feature.Pause) && Chance.Chance(250))
            Send(at + Within(5), new PauseCommand(Caller.Namespace, submit.Id, IsPaused: true) { RequestId = "pause" });
    }

    private void PlanForChild(MethodClient child)
    {
        for (var left = Chance.Next(3); left > 0; left--) BeforeHeal(Within(3), () => Signal(child));
        SignalDuringPolls(child);
        if (Chance.Chance(100)) BeforeHeal(Within(3), () => child.Cancel());
        if (Chance.Chance(100)) BeforeHeal(Within(3), () => child.Force());
    }

    private void Signal(MethodClient client)
    {
        var sent = client.Signal();
        if (Chance.Chance(100)) BeforeHeal(Within(0.5), () => client.Discard(sent));
    }

    private void SignalDuringPolls(MethodClient client) => client.Run.OnPoll = () =>
    {
        if (Chance.Chance(700)) BeforeHeal(Within(0.05), () => client.Signal());
    };

    private void RetryAfterFailures(MethodClient client) => _caller.Repeat(Second, () =>
    {
        var retries = client.Run.Retries;
        if (ledger.Cluster.IsHealed || retries.Count >= RetriesMax) return false;
        var hasFailed = client.Run is { HasEnded: true, View.State: not WorkflowState.Succeeded };
        if (hasFailed && retries.TrueForAll(static retry => retry.Answer is not null)) client.Retry();
        return true;
    });

    private void PlanKeyRules(string key)
    {
        var first = Chance.Between(from, until);
        for (var left = 3; left > 0; left--)
        {
            var at = first + Within(6);
            var call = new CallId((ledger.Cluster.TrueMs + (long)at.TotalMilliseconds) * CallId.UsPerMs, Chance.NextUInt64());
            var policy = Chance.Pick([KeyPolicy.SkipWhileOpen, KeyPolicy.SkipUntilStarted, KeyPolicy.Replace]);
            var terms = new SubmissionOptions { Policy = policy, Call = call };
            var plain = Draw(key);
            if (Chance.Chance(200)) Send(at, new CancelKeyCommand(Caller.Namespace, key, call));
            else Plan(at, plain with { Id = terms.AdjustId(plain.Id), Options = terms });
        }
    }

    // Once the run has expired or was deleted, the same ID begins a new history.
    private void PlanReuse(SubmitCommand submit)
    {
        PlanSubmission(from, submit);
        for (var at = from + Second; at < until; at += Within(4))
            Send(at, Features.Contains(Feature.Delete) && Chance.Chance(300) ? new DeleteCommand(Caller.Namespace, submit.Id) : submit);
    }

    private void Send(TimeSpan at, Command command) => BeforeHeal(at, () => _caller.Ask(command));

    private void BeforeHeal(TimeSpan at, Action act) => _caller.After(at, () =>
    {
        if (!ledger.Cluster.IsHealed) act();
    });
}
