using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Execution;

public sealed class SharedSlotsTests
{
    private static readonly ServedPool[] Pools =
        [new("a", 8, [new("a:b", 1, TimeSpan.FromHours(1))]), new("c", 8, [new("c:d", 1, TimeSpan.FromHours(1))])];

    private readonly WorkerKernel _kernel = new();

    [Fact]
    public void A_slot_passes_between_pools_without_waiting_for_a_timer()
    {
        Connect(1);
        foreach (var tool in new[] { "a:b", "c:d", "a:b", "c:d" })
        {
            _kernel.Ask(_kernel.Submission(tasks: 3, tool: tool));
            for (var task = 0; task < 3; task++) _kernel.End(TakeOnly(tool));
        }
    }

    [Fact]
    public void An_attempt_still_counts_after_its_worker_reconnects()
    {
        Connect(1);
        _kernel.Ask(_kernel.Submission());
        var running = TakeOnly("a:b");
        _kernel.Ask(_kernel.Submission(tool: "c:d"));

        Connect(2, running.Token);

        Assert.Empty(_kernel.Assigned);
        _kernel.End(running with { Connection = 2 });
        TakeOnly("c:d");
    }

    [Fact]
    public void A_preempted_slot_goes_to_the_task_that_caused_the_preemption()
    {
        Connect(1);
        _kernel.Ask(_kernel.Submission(fields: ""","priority":"low","preemptible":true"""));
        _kernel.Pass(1_000);
        var victim = TakeOnly("a:b");
        _kernel.Ask(_kernel.Submission(tool: "c:d"));
        _kernel.Ask(_kernel.Submission(fields: ",\"priority\":\"critical\""));
        _kernel.Pass(2_000);

        Assert.Equal(victim.Token, Assert.Single(_kernel.Cancelled).Token);
        _kernel.Say(1, new ResultInput(victim.Token, AttemptOutcomeKind.Stopped, default, TaskFailure.None));

        Assert.NotEqual(victim.Dispatch.Attempt.Workflow, TakeOnly("a:b").Dispatch.Attempt.Workflow);
    }

    [Theory, InlineData(-1), InlineData(10_001)]
    public void An_invalid_total_is_rejected(int total) =>
        Assert.Contains("total_slots", Assert.Single(HelloRules.FaultsIn(new WorkerHello("w", Pools, [], []) { TotalSlots = total })));

    private void Connect(long connection, params string[] tokens)
    {
        _kernel.Say(connection, new WorkerHello("w", Pools, [], tokens) { TotalSlots = 1 });
        _kernel.Pass(2_000);
    }

    private AssignToWorker TakeOnly(string tool)
    {
        Assert.Equal(tool, Assert.Single(_kernel.Assigned).Dispatch.Tool);
        return _kernel.Assigned.Dequeue();
    }
}
