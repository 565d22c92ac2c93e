using Swim.Client.Workflows;

namespace Swim.Application.Tests.Workflows.Versions;

/// <summary>Releases of an entity, which differ in its handlers, its parameters and the types of its state and requests.</summary>
public static class Baskets
{
    public static readonly SwimRequest<int> Count = new("count");
    public static readonly SwimEvent<string> Continue = new("continue");
    public static readonly SwimEvent<int> Rest = new("rest");

    private static readonly SwimEvent<int> Clear = new("clear");

    /// <summary>The first release.</summary>
    public class Basket<TState, TRequest>(WorkflowContext wf)
    {
        public static readonly SwimRequest<TRequest, int> Offer = new("offer");

        protected WorkflowContext Context => wf;

        protected virtual bool HandlesRest => true;

        [SwimWorkflow("basket")]
        public virtual async Task RunAsync(TState[] quotes)
        {
            string? way = null;
            var offers = 0;
            wf.On(Offer, _ => ++offers > 1 ? throw new TaskFailedException("FULL", "The basket is full.") : offers);
            wf.On(Count, () => ReplyFor(offers));
            wf.On(Continue, how => way = how);
            if (HandlesRest) wf.On(Rest, days => wf.DelayAsync(TimeSpan.FromDays(days)));
            await wf.WaitUntilAsync(() => way is not null);
            if (way == "slowly")
            {
                // The successor can't start until this child has stopped.
                await Task.WhenAny(wf.CallAsync((SlowToStop child) => child.RunAsync()), wf.DelayAsync(TimeSpan.FromMinutes(1)));
            }

            wf.ContinueAs((Basket<TState, TRequest> basket) => basket.RunAsync(quotes));
        }

        protected virtual int ReplyFor(int offers) => offers;
    }

    public class Unchanged(WorkflowContext wf) : Basket<Quotes.Original, Quotes.Original>(wf);

    public sealed class OtherReply(WorkflowContext wf) : Unchanged(wf)
    {
        protected override int ReplyFor(int offers) => offers + 100;
    }

    public sealed class HandlerRemoved(WorkflowContext wf) : Unchanged(wf)
    {
        protected override bool HandlesRest => false;
    }

    public sealed class HandlerRemovedWithGuard(WorkflowContext wf) : Unchanged(wf)
    {
        protected override bool HandlesRest => !Context.Since(2);

        [SwimWorkflow("basket", Version = 2)]
        public override Task RunAsync(Quotes.Original[] quotes) => base.RunAsync(quotes);
    }

    public sealed class HandlerAdded(WorkflowContext wf) : Unchanged(wf)
    {
        public override Task RunAsync(Quotes.Original[] quotes)
        {
            Context.On(Clear, _ => Array.Clear(quotes));
            return base.RunAsync(quotes);
        }
    }

    public sealed class HandlerAddedWithGuard(WorkflowContext wf) : Unchanged(wf)
    {
        [SwimWorkflow("basket", Version = 2)]
        public override Task RunAsync(Quotes.Original[] quotes)
        {
            if (Context.Since(2)) Context.On(Clear, _ => Array.Clear(quotes));
            return base.RunAsync(quotes);
        }
    }

    public sealed class ParameterRenamed(WorkflowContext wf)
    {
        [SwimWorkflow("basket")]
        public Task RunAsync(Quotes.Original[]? items = null) => new Unchanged(wf).RunAsync(items ?? []);
    }

    public sealed class SlowToStop(WorkflowContext wf)
    {
        [SwimWorkflow("slow-to-stop")]
        public async Task RunAsync()
        {
            try
            {
                await wf.DelayAsync(TimeSpan.MaxValue);
            }
            finally
            {
                await wf.CleanupDelayAsync(TimeSpan.FromDays(1));
            }
        }
    }
}
