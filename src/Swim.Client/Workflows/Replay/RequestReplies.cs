using System.Text;
using Swim.Client.Values;
using DecisionCommand = Swim.V1.DecisionCommand;

namespace Swim.Client.Workflows.Replay;

/// <summary>Turns the outcome of a request's handler into its reply. A replay doesn't compare replies.</summary>
internal sealed class RequestReplies(StepTable steps, WorkflowScheduler scheduler, ValueJson json)
{
    /// <summary>Runs the handler. Only a deliberate failure is caught: any other exception also leaves <c>WaitUntilAsync</c>.</summary>
    public async Task AnswerAsync<TReply>(Step wait, Func<Task<TReply>> handler)
    {
        TReply reply;
        try
        {
            reply = await handler().ConfigureAwait(true);
        }
        catch (Exception fault) when (RunEnds.FailureOf(fault) is { } failure)
        {
            steps.Draft.Reply(wait, failure);
            return;
        }
        catch (Exception fault) when (fault is not OperationCanceledException || !steps.Cancelled.IsCancellationRequested)
        {
            // If the method catches this and continues, the sender would otherwise wait until the run finishes.
            var message = $"The handler threw {fault.GetType().Name}. The request may have taken effect in part.";
            steps.Draft.Reply(wait, new DecisionCommand { Code = SwimErrorCodes.NoReply, Message = message });
            throw;
        }

        steps.Draft.Reply(wait, Write(reply, wait));
    }

    // A replay writes the value too, because a getter or a query in it may change the method's state.
    private DecisionCommand Write<TReply>(TReply reply, Step wait)
    {
        try
        {
            var written = json.Write(reply, typeof(TReply));
            if (Encoding.UTF8.GetByteCount(written) <= RunLimits.ReplyBytesMax) return new DecisionCommand { Json = written };
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            scheduler.Block(Blockage.InvalidCall(fault, wait.Source));
        }

        return new DecisionCommand
        {
            Code = SwimErrorCodes.ResultTooLarge,
            Message = $"The request was handled, but its reply has more than {RunLimits.ReplyBytesMax >> 10} KiB of JSON. "
                + "Return less, or let a step store the value and return its ID.",
        };
    }
}
