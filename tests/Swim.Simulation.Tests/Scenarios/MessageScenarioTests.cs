using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Simulation.Entities;
using Swim.Simulation.Messages;
using Swim.Simulation.Methods;
using Swim.Simulation.Scenarios;
using Xunit;

namespace Swim.Simulation.Tests.Scenarios;

[Trait("Speed", "Long")]
public sealed class MessageScenarioTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Messages_keep_their_invariants_under_faults(int nodes)
    {
        var ledgers = Enumerable.Range(1, 3).Select(seed => Run(nodes, (ulong)seed)).ToList();

        // The checkers would accept methods that send nothing.
        var messages = ledgers.SelectMany(static ledger => ledger.CarriedOut).SelectMany(static made => made.Messages).ToList();
        Assert.Contains(messages, static message => message.Jobs.Count == 1);
        Assert.Contains(messages, static message => message.Addressed.Count > 1);
        Assert.Contains(messages, static message => message.Errors.Contains(SignalCommand.Expired));
        Assert.Contains(messages, static message => message.Errors.Contains(MessageDocuments.Declined));
        Assert.Contains(ledgers.SelectMany(static ledger => ledger.Executions), static execution => execution.IsUndo);
        var stored = ledgers.SelectMany(static ledger => ledger.Runs).OfType<EntityRun>().SelectMany(static run => run.Entity.Messages);
        Assert.Contains(stored, static message => message is { HasCustomId: true, Replies.Count: > 1 });
    }

    [Fact]
    public void A_run_that_is_paused_as_it_continues_still_delivers_its_messages()
    {
        var ledger = Run(nodes: 3, seed: 14);

        var continued = ledger.Runs.OfType<EntityRun>().Where(static run => run.Successors.Count > 0);
        Assert.Contains(continued, run => ledger.LastOf(run)?.Messages.Count > 0
            && ledger.Cluster.Evidence.Writes.Of(run.Id).Any(static write => write.Kind == CellKind.Paused));
    }

    // In this run, the owner that answers the sender has an earlier time than the planner that has discarded the request.
    [Fact]
    public void An_expired_request_is_reported_as_expired_by_an_owner_whose_clock_is_behind()
    {
        var messages = Run(nodes: 2, seed: 37).Decisions.SelectMany(static made => made.Messages);

        Assert.Contains(messages, static message => message.Errors.Contains(SignalCommand.Expired));
        Assert.DoesNotContain(messages, static message => message.Errors.Contains("NO_REPLY"));
    }

    private static MethodLedger Run(int nodes, ulong seed)
    {
        Simulator? simulator = null;
        var result = ScenarioRunner.Run(MessagesScenario.Scenario, nodes, seed, prepared => simulator = prepared);
        Assert.True(result.IsOk, $"{result.Spec.Command}\n{string.Join('\n', result.Broken)}");
        return simulator!.Methods!;
    }
}
