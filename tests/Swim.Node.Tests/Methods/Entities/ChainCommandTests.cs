using System.Text.Json.Nodes;
using Swim.Client.Workflows.Journals;
using Xunit;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Node.Tests.Methods.Entities;

/// <summary>Tests what the commands print for a run that has continued, and for its successors.</summary>
[Collection(nameof(TallyNode))]
public sealed class ChainCommandTests(TallyNode node)
{
    [Theory]
    [InlineData("get", "get")]
    [InlineData("history", "history")]
    [InlineData("explain", "explain")]
    public async Task A_command_that_reads_a_continued_run_names_the_next_and_the_newest_run(string command, string suggested)
    {
        var runs = await node.StartChainAsync(3);

        var text = await node.PrintAsync(command, runs[0]);

        Assert.Contains($"continued as run 2: swim {suggested} {runs[1]}\nnewest run: swim {suggested} {runs[2]}\n", text);
        Assert.DoesNotContain("of a chain", text);
    }

    [Fact]
    public async Task Watch_prints_the_same_chain_in_JSON_as_get_does_for_the_last_run()
    {
        var runs = await node.StartChainAsync(4);
        await node.PrintAsync("cancel", runs[0]);

        var watched = JsonNode.Parse((await node.SwimAsync("watch", runs[1], "-o", "json")).Out.Trim().Split('\n')[^1])!["chain"];

        var read = JsonNode.Parse((await node.SwimAsync("get", runs[3], "-o", "json")).Out)!["chain"]!;
        Assert.Contains(runs[3], read.ToJsonString());
        Assert.Equal(read.ToJsonString(), watched?.ToJsonString());
    }

    [Fact]
    public async Task Get_shows_cancelled_waits_as_cancelled()
    {
        var runs = await node.StartChainAsync(2);

        var text = await node.PrintAsync("get", runs[0]);

        Assert.Matches(@"\n1 +CANCELLED .* event 'add'\n", text);
        Assert.DoesNotContain("waits for", text);
    }

    [Fact]
    public async Task An_empty_signal_name_is_rejected_in_terms_of_signals()
    {
        var runs = await node.StartChainAsync(1);

        var error = await Assert.ThrowsAsync<Client.SwimException>(() => node.Client.SignalAsync(new() { WorkflowId = runs[0] }));

        Assert.EndsWith("The signal name must have 1 to 256 characters in one line.", error.Message);
    }

    [Fact]
    public async Task A_run_in_the_middle_of_a_finished_chain_names_all_related_runs()
    {
        var runs = await node.StartChainAsync(5);
        await node.PrintAsync("cancel", runs[0]);
        await node.Client.WaitAsync(runs[4]);

        var text = await node.PrintAsync("get", runs[2]);

        Assert.Contains($"run 3 of a chain: previous {runs[1]}, first {runs[0]}\n", text);
        Assert.Contains($"continued as run 4: swim get {runs[3]}\nnewest run: swim get {runs[4]}\n", text);
        Assert.DoesNotContain("continued as", await node.PrintAsync("get", runs[4]));
    }

    [Fact]
    public async Task Signal_pause_and_resume_name_the_run_that_they_affect()
    {
        var runs = await node.StartChainAsync(2);
        var remark = $"(a later run of {runs[0]})\n";

        Assert.Equal($"{runs[1]}  has the event 'add' {remark}", await node.PrintAsync("signal", runs[0], "add", "--payload", "1"));
        Assert.Equal($"{runs[1]}  is paused {remark}", await node.PrintAsync("pause", runs[0]));
        Assert.True((await node.Client.GetAsync(runs[1])).Paused);
        Assert.Equal($"{runs[1]}  is resumed {remark}", await node.PrintAsync("resume", runs[0]));
        Assert.Equal($"{runs[1]}  is paused\n", await node.PrintAsync("pause", runs[1]));
    }

    [Theory]
    [InlineData("cancel")]
    [InlineData("cancel --force")]
    [InlineData("cancel --keep-effects")]
    public async Task Cancel_prints_the_state_of_the_newest_run(string command)
    {
        var runs = await node.StartChainAsync(3);

        var text = await node.PrintAsync([.. command.Split(' '), runs[1]]);

        Assert.Matches($@"^{runs[2]}  is CANCELL(ING|ED) \(a later run of {runs[1]}\)\n$", text);
        Assert.Equal(V1.WorkflowState.Cancelled, (await node.Client.WaitAsync(runs[2])).State);
    }

    [Fact]
    public async Task Delete_applies_to_one_run_and_keeps_the_first_run_while_the_newest_exists()
    {
        var runs = await node.StartChainAsync(3);

        Assert.Equal($"{runs[1]}  is deleted\n", await node.PrintAsync("delete", runs[1]));
        Assert.Matches($"WORKFLOW_CONTINUED: .*{runs[2]}", (await node.SwimAsync("delete", runs[0])).Error);
    }

    [Fact]
    public async Task The_journal_of_a_continued_run_has_its_reply_and_its_continuation()
    {
        var runs = await node.StartChainAsync(2);

        var journal = JournalText.Read(await node.PrintAsync("journal", runs[0], "--pending"), "The output");

        var kinds = journal.Decisions[^1].Commands.Select(static command => command.Kind).Where(static kind => kind != Kind.Cancel);
        Assert.Equal([Kind.Reply, Kind.Continue, Kind.Return], kinds);
    }
}
