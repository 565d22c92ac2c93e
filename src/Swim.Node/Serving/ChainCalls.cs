using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Node.Calls;

namespace Swim.Node.Serving;

/// <summary>
/// Sends commands to a workflow method that may have continued as a new run. If the addressed run has a successor, the command is repeated
/// there, along the chain of runs. See docs/internals/entities.md.
/// </summary>
internal sealed class ChainCalls(IApiNode node, CoreCalls core)
{
    // Past this limit, the caller gets the error that names the next run.
    private const int RunsMax = 100;

    // The number of runs that a signal visits in order before it may skip ahead. Each finished run may have to be read from a history file.
    private const int RunsCheckedMax = 32;

    /// <summary>Sends a command that is safe to repeat, such as a cancellation, to the newest run.</summary>
    public async Task<T> SendAsync<T>(WorkflowCommand command, ServerCallContext context)
        where T : Reply
    {
        for (var runs = 1; ; runs++)
        {
            try
            {
                return await core.SendAsync<T>(command, context).ConfigureAwait(false);
            }
            catch (RpcException finished) when (runs < RunsMax && ApiErrors.SuccessorOf(finished) is { } successor)
            {
                command = command with { Id = successor };
            }
        }
    }

    /// <summary>
    /// Reads a workflow. If the command follows chains, the result can be a later run, and all runs share the command's wait time.
    /// </summary>
    public async Task<Shown> GetAsync(GetCommand get, ServerCallContext context)
    {
        var deadlineMs = node.NowMs + (long)get.Wait.TotalMilliseconds;
        for (var lateRuns = 0; ;)
        {
            try
            {
                return await core.SendAsync<Shown>(get, context, get.Wait).ConfigureAwait(false);
            }
            catch (RpcException finished) when (lateRuns < RunsMax && ApiErrors.SuccessorOf(finished) is { } successor)
            {
                var leftMs = Math.Clamp(deadlineMs - node.NowMs, 0, (long)get.Wait.TotalMilliseconds);
                if (leftMs == 0) lateRuns++;
                get = get with { Id = successor, Wait = TimeSpan.FromMilliseconds(leftMs), Seen = null };
            }
        }
    }

    /// <summary>Sends a signal, and returns the run that accepted it.</summary>
    /// <remarks>
    /// If the caller chose the event ID, an earlier call may have delivered the signal to any of the later runs. So each of them is tried
    /// in order, unless there are too many or they have been deleted. A caller that follows successors itself is told which run a skip
    /// leads to, because its retry could otherwise skip to a different run.
    /// </remarks>
    public async Task<(WorkflowId Run, Submitted Stored)> SignalAsync(SignalCommand signal, bool callerFollows, ServerCallContext context)
    {
        var deadlineMs = node.NowMs + (long)signal.Wait.TotalMilliseconds;
        WorkflowId? previous = null;
        for (var runs = 1; ; runs++)
        {
            try
            {
                return (signal.Id, await core.SendAsync<Submitted>(signal, context, signal.Wait).ConfigureAwait(false));
            }
            catch (RpcException finished) when (
                !(callerFollows && signal.MaySkipRuns) && runs < RunsMax && ApiErrors.SuccessorOf(finished) is { } successor)
            {
                previous = signal.Id;
                signal = signal with { Id = successor, IsForSuccessor = true, MaySkipRuns = signal.MaySkipRuns || runs >= RunsCheckedMax };
            }
            catch (RpcException deleted) when (deleted.StatusCode == StatusCode.NotFound && previous is not null && !signal.MaySkipRuns)
            {
                signal = signal with { Id = previous.Value, MaySkipRuns = true };
            }

            var leftMs = Math.Clamp(deadlineMs - node.NowMs, 1, SignalCommand.WaitMsMax);
            if (signal.IsRequest) signal = signal with { Wait = TimeSpan.FromMilliseconds(leftMs) };
        }
    }
}
