using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>The rules of reusable keys, without a cluster. All times are in milliseconds from now.</summary>
public sealed class KeyDecisionTests
{
    private const long NowMs = 1_800_000_000_000;

    private static readonly WorkflowId First = new(1, 1);
    private static readonly WorkflowId Second = new(2, 2);
    private static readonly KeyState Unused = new(new CallClock(NowMs, SetBackMs: 0), []);

    [Theory]
    [InlineData("SkipWhileOpen", "", "store")]
    [InlineData("SkipWhileOpen", "Waiting", "skip for 1")]
    [InlineData("SkipWhileOpen", "Started", "skip for 1")]
    [InlineData("SkipWhileOpen", "Stopped", "store")]
    [InlineData("SkipWhileOpen", "Started Waiting", "skip for 2")]
    [InlineData("SkipWhileOpen", "Started Stopped", "skip for 1")]
    [InlineData("SkipUntilStarted", "", "store")]
    [InlineData("SkipUntilStarted", "Waiting", "skip for 1")]
    [InlineData("SkipUntilStarted", "Started", "store")]
    [InlineData("SkipUntilStarted", "Stopped", "store")]
    [InlineData("SkipUntilStarted", "Started Waiting", "skip for 2")]
    [InlineData("Replace", "", "store")]
    [InlineData("Replace", "Waiting", "store")]
    [InlineData("Replace", "Started", "store")]
    public void A_call_follows_its_rule(string rule, string stages, string expected)
    {
        var jobs = stages.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Zip([First, Second], static (stage, id) =>
                Job(-1_000) with { Id = id, IsActive = stage != "Stopped", HasStarted = stage == "Started" });

        Assert.Equal(expected, Decide(Call(0, Enum.Parse<KeyPolicy>(rule)), Unused with { OpenJobs = [.. jobs] }));
    }

    [Theory]
    [InlineData(-100, null, -200, "skip for 1")]
    [InlineData(-300, null, -200, "store")]
    [InlineData(-100, -300, -200, "store")]
    [InlineData(-100, -150, -200, "skip for 1")]
    public void A_call_that_a_cancellation_has_overtaken_is_not_skipped(int callMs, int? chainStartMs, int cancelledMs, string expected)
    {
        var call = Call(callMs, KeyPolicy.SkipWhileOpen);
        if (chainStartMs is { } start) call = call with { Options = call.Options with { ChainStart = At(start) } };

        Assert.Equal(expected, Decide(call, Unused with { OpenJobs = [Job(-150)], Cancellation = At(cancelledMs) }));
    }

    [Theory]
    [InlineData("Waiting", "store")]
    [InlineData("Started", "store with the arguments of 2")]
    [InlineData("Withdrawn", "supersede by 2")]
    public void A_late_replacement_follows_the_newer_job(string stage, string expected) => Assert.Equal(
        expected, Decide(Call(-500), Unused with { Replacement = At(-100), NewerJob = new NewerJob(Second, Enum.Parse<JobStage>(stage)) }));

    [Theory]
    [InlineData("job", "", "store")]
    [InlineData("other", "", "KEY_TAKEN by 1")]
    [InlineData("other", "other", "store")]
    public void The_key_of_other_work_is_rejected_unless_that_is_an_alias(string holder, string alias, string expected) => Assert.Equal(
        expected, Decide(Call(0) with { Aliases = [alias] }, Unused with { OpenJobs = [Job(-1_000) with { Name = holder }] }));

    [Theory]
    // A new call must follow the latest call, and may be up to 500 ms ahead.
    [InlineData(true, 0, -1_000, 0, "store")]
    [InlineData(true, 500, -1_000, 0, "store")]
    [InlineData(true, 501, -1_000, 0, "CALL_OUT_OF_ORDER, offering 0")]
    [InlineData(true, -2_000, -1_000, 0, "CALL_OUT_OF_ORDER, offering 0")]
    [InlineData(true, 0, 400, 0, "CALL_OUT_OF_ORDER, offering 400.001")]
    // Any other call keeps its time, and waits if that is ahead.
    [InlineData(false, -2_000, -1_000, 0, "store")]
    [InlineData(false, 3_500, -1_000, 0, "CALL_AHEAD for 3001")]
    [InlineData(false, 3_600_000, -1_000, 0, "CALL_AHEAD for 60000")]
    [InlineData(false, 5_001, 5_000, 0, "store")]
    // The latest call shows that the clock was set back: by more than 2 s, or by more than 500 ms if the node has seen the step.
    [InlineData(false, 0, 2_000, 0, "store")]
    [InlineData(false, 0, 2_001, 0, "CALL_OUT_OF_ORDER, offering 2001.001")]
    [InlineData(false, -10_000, -9_500, 10_000, "store")]
    [InlineData(false, -10_000, -9_499, 10_000, "CALL_OUT_OF_ORDER, offering -9498.999")]
    // This call was made before the step too.
    [InlineData(false, -2_000, -1_000, 10_000, "store")]
    public void The_time_of_a_call_must_fit_the_latest_call(bool isNew, int callMs, int latestMs, int setBackMs, string expected)
    {
        var empty = Unused with { Clock = new CallClock(NowMs, setBackMs) };
        KeyState[] states =
        [
            empty with { OpenJobs = [Job(latestMs)] },
            empty with { Cancellation = At(latestMs) },
            empty with { Replacement = At(latestMs) },
        ];

        Assert.All(states, state => Assert.Equal(expected, Decide(Call(callMs) with { IsNew = isNew }, state)));
    }

    [Fact]
    public void A_repeated_call_is_not_behind_itself()
    {
        Assert.Null(KeyDecision.CheckOrder(At(-100), isNew: true, Unused with { Cancellation = At(-100) }));
        Assert.Null(KeyDecision.CheckOrder(At(-100), isNew: true, Unused with { Replacement = At(-100) }));
        Assert.Null(KeyDecision.CheckOrder(At(-100), isNew: true, Unused with { OpenJobs = [Job(-100)] }));
    }

    [Fact]
    public void A_call_that_was_accepted_is_neither_rejected_nor_skipped()
    {
        var call = Call(-500, KeyPolicy.SkipWhileOpen) with { IsNew = true, WasAccepted = true };

        Assert.Equal("store", Decide(call, Unused with { OpenJobs = [Job(-100) with { Name = "other" }] }));
    }

    private static CallId At(long ms) => new((NowMs + ms) * CallId.UsPerMs, 7);

    private static ArrivingCall Call(long ms, KeyPolicy rule = KeyPolicy.Replace) => new(new() { Policy = rule, Call = At(ms) }, "job");

    private static OpenJob Job(long ms) => new(First, "job", IsActive: true, HasStarted: false, At(ms), At(ms).UnixUs);

    private static string Decide(ArrivingCall call, KeyState state) => KeyDecision.For(call, state) switch
    {
        KeyDecision.Store => "store",
        KeyDecision.StoreWithArgumentsOf(var newer) => $"store with the arguments of {newer.Place}",
        KeyDecision.Supersede(var newer) => $"supersede by {newer.Place}",
        KeyDecision.Skip(var holder) => $"skip for {holder.Place}",
        KeyDecision.Reject({ Holder: { } holder } error) => $"{error.Code} by {holder.Place}",
        KeyDecision.Reject({ Call: { } offered } error) =>
            FormattableString.Invariant($"{error.Code}, offering {(offered.UnixUs - At(0).UnixUs) / 1_000m}"),
        KeyDecision.Reject(var error) => $"{error.Code} for {error.RetryAfter.TotalMilliseconds}",
        var other => $"{other}",
    };

    private sealed record OpenJob(WorkflowId Id, string? Name, bool IsActive, bool HasStarted, CallId LatestCall, long LatestUs) : IOpenJob;
}
