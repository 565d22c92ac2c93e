using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Describes an attempt (one execution of a task) that produced no result, because it failed, was lost or was stopped. A <c>TaskView</c>
/// lists these attempts so that clients can see what went wrong.
/// </summary>
/// <param name="Generation">The generation of the task, which counts how often the task was reopened.</param>
/// <param name="Attempt">The attempt number within the generation, starting at 1.</param>
/// <param name="Executor">The node that ran the attempt.</param>
/// <param name="Failure">
/// Why the attempt failed, was lost or was stopped, or <see cref="TaskFailure.None"/> if the reason is unknown.
/// </param>
/// <param name="EndedUnixMs">The time at which an owner stored the attempt's outcome, by that owner's clock.</param>
/// <param name="Written">The last part of the stdout and stderr of the attempt's program.</param>
internal sealed record AttemptView(int Generation, int Attempt, NodeId Executor, TaskFailure Failure, long EndedUnixMs, OutputTail Written)
{
    /// <summary>
    /// The size limit for all attempts in one view of a workflow, 512 KiB. The newest attempts of each task are included first.
    /// </summary>
    public const int InViewBytesMax = 512 * 1024;

    /// <summary>The size limit for the attempts in the view of a single task, 768 KiB.</summary>
    public const int OfTaskBytesMax = 768 * 1024;
}
