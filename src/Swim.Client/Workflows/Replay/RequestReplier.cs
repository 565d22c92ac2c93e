using System.Text;
using DecisionCommand = Swim.V1.DecisionCommand;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Runs the handler that a workflow method has registered for a request or an isolated signal, and turns its result or failure into the
/// reply. A replay doesn't compare replies.
/// </summary>
internal sealed class RequestReplier(StepTable steps, WorkflowScheduler scheduler, StepWarnings warnings)
{
    /// <summary>Runs the handler of a signal, which has no result, like that of a request.</summary>
    public Task HandleSignalAsync<T>(HandlerRun run, Func<T, Task> handler, T payload) => HandleAsync<object?>(run, async () =>
    {
        await handler(payload).ConfigureAwait(true);
        return null;
    });

    /// <summary>
    /// Runs the handler and adds the reply. A step failure or <c>TaskFailedException</c> becomes an error reply. Any other exception also
    /// propagates from <c>WaitUntilAsync</c>.
    /// </summary>
    public async Task HandleAsync<TReply>(HandlerRun run, Func<Task<TReply>> handler)
    {
        TReply reply;
        try
        {
            reply = await handler().ConfigureAwait(true);
        }
        catch (Exception exception) when (!run.IsAborted && EndCommands.FailureOf(exception) is { } failure)
        {
            steps.Draft.Reply(run.Wait, failure);
            if (!run.Wait.IsRequest) warnings.OnHandlerFailed(steps.Draft, run.Wait, exception);
            return;
        }
        catch (Exception exception) when (
            !run.IsAborted && (exception is not OperationCanceledException || !steps.Cancelled.IsCancellationRequested))
        {
            // Reply with an error before rethrowing. If the method catches the exception and continues, the sender would otherwise wait
            // until the run finishes.
            var message = $"The handler threw {exception.GetType().Name}. The request may have taken effect in part.";
            steps.Draft.Reply(run.Wait, new DecisionCommand { Code = SwimErrorCodes.NoReply, Message = message });
            throw;
        }

        if (run is { IsAborted: false, NeedsReply: true }) steps.Draft.Reply(run.Wait, Write(reply, run.Wait));
    }

    // A replay serializes the value too, because a getter or a lazy query in it may change the method's state.
    private DecisionCommand Write<TReply>(TReply reply, Step wait)
    {
        try
        {
            steps.Marks.Add(typeof(TReply));
            var written = steps.Json.Write(reply, typeof(TReply));
            if (Encoding.UTF8.GetByteCount(written) <= RunLimits.ReplyBytesMax) return new DecisionCommand { Json = written };
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            scheduler.Block(BlockReason.InvalidCall(exception, wait.Source));
        }

        return new DecisionCommand
        {
            Code = SwimErrorCodes.ResultTooLarge,
            KeepEffects = true,
            Message = $"The request was handled, but its reply has more than {RunLimits.ReplyBytesMax >> 10} KiB of JSON. "
                + "Return less, or let a step store the value and return its ID.",
        };
    }
}
