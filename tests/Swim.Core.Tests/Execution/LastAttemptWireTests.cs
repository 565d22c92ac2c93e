using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Execution;

public sealed class LastAttemptWireTests
{
    private static readonly WorkerTerms Plain = new(7, "", "default", "", default);

    [Theory, InlineData(0, 0, null), InlineData(2, 0, false), InlineData(3, 0, true), InlineData(2, 2, true), InlineData(3, 4, false)]
    public void The_executor_receives_the_retry_counts(int counted, int max, bool? isLast)
    {
        var terms = Plain with { CountedAttempt = counted, MaxAttempts = max };

        Assert.True(PeerCodec.TryDecode(Encode(terms), out var read));

        Assert.Equal(isLast, Assert.IsType<Dispatch>(read).ForWorker!.IsLastAttempt(handlerAttempts: 3));
    }

    private static byte[] Encode(WorkerTerms terms) => PeerCodec.Encode(
        new Dispatch(new AttemptId(new WorkflowId(1, 2), 0, 0, 5, 9), 1, 2, 3, "a:b", "{}"u8.ToArray(), default) { ForWorker = terms });
}
