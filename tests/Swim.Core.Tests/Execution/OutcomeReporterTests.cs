using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Execution;

public sealed class OutcomeReporterTests
{
    [Fact]
    public void A_full_queue_drops_the_oldest_outcomes_of_built_in_tools()
    {
        const int Extra = 3;
        var placement = PlacementView.Build(7, 3, ExecutorKernel.Self, new ExecutorKernel().Members, null);
        var context = new ExecutorContext(default, placement, new Outbox());
        var reporter = new OutcomeReporter();
        var numbers = Enumerable.Range(1, SchedulerCore.UnackedMax + Extra).ToList();
        reporter.AddFromWorker(context, OutcomeOf(0), ExecutorKernel.Planner);

        foreach (var number in numbers) reporter.Add(context, OutcomeOf(number), ExecutorKernel.Planner);

        Assert.Equal(numbers[..Extra], numbers.Prepend(0).Where(number => !reporter.Has(OutcomeOf(number).Attempt)));
    }

    private static AttemptEnded OutcomeOf(int number) => new(
        new AttemptId(new WorkflowId(1, (ulong)number), 0, 0, 1, 9),
        new AttemptOutcome(AttemptOutcomeKind.Succeeded, "1"u8.ToArray(), TaskFailure.None, 10, 20));
}
