using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Kernel;

public sealed class AdmissionControllerTests
{
    private readonly AdmissionController _admission = new();
    private readonly Queue<LinkedListNode<(long SinceTicks, long Bytes)>> _waiting = new();
    private Now _now = new(TimeSpan.FromHours(1).Ticks, 0);

    [Fact]
    public void A_burst_is_taken_in_by_a_node_that_had_little_to_do()
    {
        Assert.Equal(AdmissionController.BurstMax, EnterUntilRefused(10_000));
        Assert.Null(_admission.Enter(_now, 1, out var comeBack));
        Assert.Equal(TimeSpan.FromSeconds(5), comeBack);
    }

    [Fact]
    public void A_quick_node_takes_more_than_a_burst()
    {
        Run(TimeSpan.FromSeconds(3), answeredEachMs: 4);
        Assert.InRange(EnterUntilRefused(20_000), 9_900, 10_100);
        Assert.Null(_admission.Enter(_now, 1, out var comeBack));
        Assert.Equal(2.5, comeBack.TotalSeconds, 1);
    }

    [Fact]
    public void Those_who_would_wait_too_long_are_refused_and_those_accepted_are_answered_in_time()
    {
        EnterUntilRefused(AdmissionController.BurstMax);
        // 200 a second: the burst was too much for it, and takes 25 s. Nobody is added to those before all but 500 have their answers.
        var refused = 0;
        for (var ms = 0; ms < 60_000; ms += 5)
        {
            Pass(5);
            Answer();
            if (_admission.Enter(_now, 1, out var comeBack) is { } place) _waiting.Enqueue(place);
            else refused += comeBack >= TimeSpan.FromSeconds(1) ? 1 : 0;
        }

        Assert.InRange(refused, 4_000, 6_000);
        Assert.InRange(_now.Since(_waiting.Peek().Value.SinceTicks).TotalSeconds, 0, AdmissionController.WaitMax.TotalSeconds + 0.1);
    }

    [Fact]
    public void A_few_may_wait_for_a_node_that_answers_nobody()
    {
        Assert.Equal(1, EnterUntilRefused(1));
        Pass(2_000);
        Assert.Equal(AdmissionController.AlwaysAdmitted - 1, EnterUntilRefused(1_000));
    }

    [Fact]
    public void Large_documents_do_not_fill_the_memory()
    {
        Assert.NotNull(_admission.Enter(_now, AdmissionController.BytesMax + 1, out _));
        Assert.Null(_admission.Enter(_now, 1, out _));
    }

    [Fact]
    public void Places_of_those_who_gave_up_are_free_again()
    {
        EnterUntilRefused(AdmissionController.BurstMax);
        while (_waiting.TryDequeue(out var place)) _admission.Leave(_now, place, isAnswered: false);
        Pass(10_000);
        Assert.Equal(AdmissionController.BurstMax, EnterUntilRefused(10_000));
    }

    [Fact]
    public void A_submission_that_is_answered_out_of_order_frees_its_bytes()
    {
        EnterUntilRefused(1);
        var large = _admission.Enter(_now, AdmissionController.BytesMax - 1, out _)!;
        Assert.Equal(0, EnterUntilRefused(1));
        _admission.Leave(_now, large, isAnswered: true);
        Assert.Equal(1, EnterUntilRefused(1));
    }

    private void Run(TimeSpan time, int answeredEachMs)
    {
        for (var ms = 0; ms < time.TotalMilliseconds; ms++)
        {
            EnterUntilRefused(answeredEachMs);
            Pass(1);
            for (var i = 0; i < answeredEachMs; i++) Answer();
        }
    }

    private int EnterUntilRefused(int most)
    {
        for (var entered = 0; entered < most; entered++)
        {
            if (_admission.Enter(_now, 1, out _) is not { } place) return entered;
            _waiting.Enqueue(place);
        }

        return most;
    }

    private void Answer()
    {
        if (_waiting.TryDequeue(out var place)) _admission.Leave(_now, place, isAnswered: true);
    }

    private void Pass(int ms) => _now = new Now(_now.Ticks + (ms * Now.TicksPerMs), 0);
}
