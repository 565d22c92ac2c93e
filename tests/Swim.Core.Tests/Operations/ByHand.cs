using Swim.Core.Contract;
using Swim.Core.Tests.Control;
using Xunit;

namespace Swim.Core.Tests.Operations;

internal static class ByHand
{
    public static Reply Operate(this FlowCluster cluster, OperateCommand command) =>
        cluster.Nodes.Ask(cluster.Door, command with { RequestId = $"{cluster.Nodes.NowMs}", Reason = "mended", By = new("ada", "admin") });

    public static Operated Retry(this FlowCluster cluster, string task = "", bool from = false, bool newKey = false) =>
        Assert.IsType<Operated>(cluster.Operate(new RetryCommand("default", cluster.Id, task) { WithDependents = from, NewKey = newKey }));

    public static void SetPause(this FlowCluster cluster, bool isPaused) =>
        Assert.IsType<Operated>(cluster.Operate(new PauseCommand("default", cluster.Id, isPaused)));

    public static int KeysOf(this FlowCluster cluster, string task) =>
        cluster.Starts.Where(start => start.TaskName == task).DistinctBy(static start => start.IdempotencyKey).Count();
}
