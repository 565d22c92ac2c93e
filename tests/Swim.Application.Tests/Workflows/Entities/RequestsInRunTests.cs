using Swim.Client.Workflows;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Workflows.Entities;

/// <summary>Workflow methods that turn off <c>IsolateRequests</c>.</summary>
public sealed class RequestsInRunTests
{
    private static readonly SwimRequest<string, int> Add = new("add");

    public interface ICart
    {
        [SwimWorkflow("cart")]
        Task RunAsync();
    }

    [Fact]
    public async Task The_steps_of_all_requests_have_the_runs_headers_and_are_compensated_with_the_run()
    {
        var user = "ada";
        await using var cluster = MethodCluster.Start(more: swim =>
            swim.AddWorkflows<Cart>().AddTasks<Stock>().Services.OnEnqueue((job, _) => job.Headers["user"] = user));
        var cart = cluster.Client.Entity("cart", (ICart c) => c.RunAsync());
        await cart.AskAsync(Add, "book");
        user = "bob";
        Assert.Equal("SOLD_OUT", (await Assert.ThrowsAsync<SwimRequestException>(() => cart.AskAsync(Add, "piano"))).Code);
        Assert.Equal(2, await cart.AskAsync(Add, "pen"));

        await (await cart.StartAsync()).CancelAsync();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(
            ["reserve book ada", "reserve piano ada", "reserve pen ada", "release pen ada", "release piano ada", "release book ada"],
            cluster.Effects().Done);
    }

    [Theory, InlineData("early bug"), InlineData("bug"), Trait("Speed", "Slow")]
    public async Task An_unexpected_exception_blocks_the_run_until_the_request_is_discarded(string item)
    {
        await using var app = await TestApp.NodeAsync(static swim =>
        {
            Scripted.AddTo(swim, new Effects());
            swim.AddWorkflows<Cart>().AddTasks<Stock>();
        });
        var run = await app.Client.EnqueueAsync<ICart>(c => c.RunAsync());

        var reply = run.AskAsync(Add, item, "bad");
        await TestCluster.UntilAsync("the run is blocked", async () =>
            $"{await app.Client.ExplainAsync(run.Id)}".Contains($"`swim discard {run.Id} add bad`", StringComparison.Ordinal));
        Assert.False(reply.IsCompleted);
        await app.Client.DiscardSignalAsync(new() { WorkflowId = run.Id, Name = Add.Name, EventId = "bad" });

        var error = await Record.ExceptionAsync(() => reply.WaitAsync(TestApp.Patience));
        Assert.Equal(SwimErrorCodes.NoReply, (error as SwimRequestException)?.Code ?? (error as SwimException)?.Code);
        Assert.Equal(1, await run.AskAsync(Add, "book").WaitAsync(TestApp.Patience));
    }

    public sealed class Cart(WorkflowContext wf) : ICart
    {
        [SwimWorkflow("cart", IsolateRequests = false)]
        public Task RunAsync()
        {
            var count = 0;
            wf.On(Add, async item =>
            {
                if (item == "early bug") throw new FormatException();
                await wf.CallAsync((Stock s) => s.Note("reserve", item, null), undo: s => s.Note("release", item, null));
                if (item == "bug") throw new FormatException();
                return item == "piano" ? throw new TaskFailedException("SOLD_OUT", "It is sold out.") : ++count;
            });
            return wf.WaitUntilAsync(static () => false);
        }
    }

    public sealed class Stock(Effects effects)
    {
        [SwimTask("stock:note")]
        public void Note(string action, string item, TaskContext? task) =>
            effects.Add(task, $"{action} {item} {task!.Headers.GetValueOrDefault("user")}");
    }
}
