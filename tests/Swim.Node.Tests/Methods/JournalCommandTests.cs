using Swim.Client.Workflows.Journals;
using Swim.Node.Tests.Language;
using Xunit;
using static Swim.Node.Tests.Methods.HandWorker;

namespace Swim.Node.Tests.Methods;

[Collection(nameof(TwoNodes))]
[Trait("Speed", "Slow")]
public sealed class JournalCommandTests(TwoNodes nodes)
{
    [Fact]
    [Trait("Speed", "Long")]
    public async Task All_pages_are_printed_with_their_versions()
    {
        using var worker = await StartAsync(nodes);
        var input = $$"""{"n":"ü{{new string('x', 1 << 20)}}"}""";
        await worker.DecideAsync(Call(1, input));
        await worker.SendAsync(new() { Token = (await worker.NextAssignmentAsync()).Token, OutputJson = "1" });

        // The first answer needs more than its own version, and is refused.
        foreach (var needs in (int[])[4, 2])
        {
            var answer = new V1.DecisionAnswer { Version = 3, Needs = needs, Commands = { Wait(2, "go") } };
            await worker.SendAsync(new() { Token = (await worker.NextAssignmentAsync()).Token, Decided = answer });
        }

        await nodes.PrintAsync("signal", worker.Run, "go", "--namespace", worker.Name);
        Assert.Equal(2, (await worker.NextAssignmentAsync()).Assignment.Decide.Needs);

        var journal = JournalText.Read(await nodes.PrintAsync("journal", "@latest", "--namespace", worker.Name), "The output");
        Assert.Equal(new V1.JournalRun { Namespace = worker.Name, WorkflowId = worker.Run, Tool = $"{worker.Name}:method" }, journal.Run);
        Assert.Equal([(0, 0), (3, 2)], journal.Decisions.Select(static one => (one.Version, one.Needs)));
        Assert.Equal(input, journal.Decisions[0].Commands[0].Json);
    }

    [Fact]
    public async Task Another_kind_of_workflow_has_no_journal()
    {
        var run = await nodes.RunAsync("tasks: [{ id: a, tool: 'builtin:echo', arguments: { value: journal } }]");

        var (code, printed, error) = await nodes.SwimAsync("journal", run.WorkflowId);

        Assert.Equal((true, ""), (code != 0, printed));
        Assert.Contains("NOT_A_METHOD", error);
    }
}
