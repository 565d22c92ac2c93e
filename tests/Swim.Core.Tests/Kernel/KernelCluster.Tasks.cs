using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Tests.Kernel;

/// <content>Plays the tools of the nodes.</content>
internal sealed partial class KernelCluster
{
    private void Stop(NodeId node, StopTask stop)
    {
        StopsMs.Add(NowMs);
        EndStopped(node, stop);
    }

    private void EndStopped(NodeId node, StopTask stop) => After(node, 0, kernel =>
    {
        var failure = new TaskFailure("STOPPED", "It was told to stop.", false);
        var outcome = new AttemptOutcome(AttemptOutcomeKind.Stopped, Written(stop.Attempt).Encode(), failure, Now.WallMs, Now.WallMs);
        kernel.OnTaskFinished(NowOf(node), stop.Attempt, outcome);
    });

    private void Run(NodeId node, StartTask task)
    {
        Started++;
        OnStart?.Invoke(task);
        StartsMs.Add(Now.WallMs);
        var arguments = (JsonObject)JsonNode.Parse(task.Arguments.Span)!;
        var outcome = Tool?.Invoke((int)node.Value, arguments) ?? BuiltinTools.Run(task.Tool, arguments);
        var began = Now.WallMs;
        After(node, outcome.Delay.Ticks, kernel => kernel.OnTaskFinished(NowOf(node), task.Attempt, new AttemptOutcome(
            outcome.IsSuccess ? AttemptOutcomeKind.Succeeded : AttemptOutcomeKind.Failed,
            outcome.IsSuccess ? outcome.OutputJson : Written(task.Attempt).Encode(),
            outcome.Failure is { } failure
                ? failure with { RetryAfter = TimeSpan.FromMilliseconds(RetryAfterMs) }
                : TaskFailure.None, began, Now.WallMs)));
    }
}
