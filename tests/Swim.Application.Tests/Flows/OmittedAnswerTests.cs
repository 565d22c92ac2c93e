using System.Text.Json.Serialization;
using Swim.Application.Tests.Workflows;

namespace Swim.Application.Tests.Flows;

/// <summary>Tests that a rejection doesn't turn into a signature, which approves, when its JSON omits default values.</summary>
public sealed class OmittedAnswerTests
{
    private const string Document = "tasks: [{ id: ask, wait_for: { event: approval } }]";

    private static readonly SwimEvent<Verdict> Approval = new("approval");

    [Theory, InlineData(true, WorkflowState.Succeeded), InlineData(false, WorkflowState.Failed)]
    public async Task A_client_sends_the_omitted_answer(bool isApproved, WorkflowState expected)
    {
        await using var cluster = MethodCluster.Start();
        var run = await cluster.Client.StartAsync(Document);

        await run.SignalAsync(Approval, new Verdict(isApproved, "Ada"));

        Assert.Equal(expected, (await run.EndAsync()).State);
    }

    [Fact]
    public async Task A_workflow_method_is_blocked()
    {
        await using var cluster = MethodCluster.Start();
        var run = await cluster.Client.StartAsync(Document);

        var blocked = await Assert.ThrowsAsync<InvalidOperationException>(
            () => cluster.RunAsync(wf => wf.Workflow(run.Id).SignalAsync(Approval, new Verdict(false, "Ada"))));

        Assert.Contains("omits members with default values", blocked.Message);
    }

    public sealed record Verdict([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Approved, string By);
}
