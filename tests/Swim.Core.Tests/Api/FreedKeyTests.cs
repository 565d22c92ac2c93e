using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Api;

/// <summary>What a cancellation or a replacement does to a job key before and after the cluster uses level 7.</summary>
public sealed class FreedKeyTests
{
    private const string Key = "order";

    private readonly KernelCluster _cluster = new(3);
    private ulong _calls;

    public FreedKeyTests() => _cluster.CatchUp();

    [Fact]
    public void A_cancelled_job_keeps_its_key_until_the_level_is_raised()
    {
        var first = Submit(new SubmissionOptions());
        Assert.Equal(1, CancelKey().Count);
        var skipped = Submit(new SubmissionOptions());
        Assert.Equal((first.Id, true), (skipped.Id, skipped.Existing));

        RaiseLevel();

        var second = Submit(new SubmissionOptions());
        Assert.Equal((false, WorkflowState.Running), (second.Existing, StateOf(second.Id)));
        Assert.Equal(WorkflowState.Cancelled, StateOf(first.Id));
    }

    [Fact]
    public void A_continuation_is_cancelled_by_its_key_once_the_level_is_raised()
    {
        var parent = Submit(new SubmissionOptions(), "parent");
        var continuation = Submit(new SubmissionOptions { After = parent.Id });
        Assert.Equal(0, CancelKey().Count);

        RaiseLevel();

        Assert.Equal([$"{continuation.Id}"], CancelKey().Tasks);
        Assert.Equal(WorkflowState.Cancelled, StateOf(continuation.Id));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Replace_cancels_a_document_that_has_started_from_level_7(bool isRaised)
    {
        if (isRaised) RaiseLevel();
        var first = Submit(new SubmissionOptions { Policy = KeyPolicy.Replace });
        Submit(new SubmissionOptions { Policy = KeyPolicy.Replace });

        Assert.Equal(isRaised ? WorkflowState.Cancelled : WorkflowState.Running, StateOf(first.Id));
    }

    private CallId NewCall() => new(_cluster.NowMs * CallId.UsPerMs, ++_calls);

    private void RaiseLevel() => Ask<LevelAccepted>(new RaiseLevelCommand(ClusterVersion.V7));

    private Operated CancelKey() => Ask<Operated>(new CancelKeyCommand("default", Key, NewCall()) { IsNewCall = true });

    private WorkflowState StateOf(WorkflowId id) => Ask<Shown>(new GetCommand("default", id, TimeSpan.Zero)).View.State;

    private Submitted Submit(SubmissionOptions options, string key = Key)
    {
        const string Document = "{name: job, tasks: [{id: a, echo(1)}, {id: w, depends_on: [a], wait_for: {delay: 1h}}]}";
        var plain = KernelCluster.Submission(Loose.Json(Document), key);
        options = options with { Call = NewCall() };
        return Ask<Submitted>(plain with { Id = options.AdjustId(plain.Id), Options = options, IsNewCall = true });
    }

    private T Ask<T>(Command command)
    {
        var reply = Assert.IsType<T>(_cluster.Ask(1, command));
        _cluster.RunFor(1_000);
        return reply;
    }
}
