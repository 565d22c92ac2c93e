using System.Text.Json.Serialization;
using Task = System.Threading.Tasks.Task;

namespace Swim.Application.Tests.Failures;

/// <summary>A step between a charge and a failure returns null for the order 0, and a value for any other.</summary>
public sealed class NullResultTests
{
    private static readonly FlowStep<int, Voucher?> Redeeming = Flow.Step((Vouchers v, int order) => v.Redeem(order));

    [Theory, InlineData(0, "back nothing"), InlineData(7, "back 7 a+ä")]
    public async Task An_undo_gets_a_nullable_record_as_it_was_returned(int order, string undo) => Assert.Equal(
        $"{undo}, refund {order}; 2 undone",
        await RollBackAsync(Redeeming.Undo(Flow.Step((Vouchers v, Voucher? used) => v.GiveBack(used))), order));

    [Theory, InlineData(0, "drop nothing"), InlineData(7, "drop 7")]
    public async Task An_undo_gets_a_nullable_struct_as_it_was_returned(int order, string undo) => Assert.Equal(
        $"{undo}, refund {order}; 2 undone",
        await RollBackAsync(
            Flow.Step((Vouchers v, int order) => v.Stamp(order)).Undo(Flow.Step((Vouchers v, Stamp? stamp) => v.Drop(stamp))), order));

    [Fact]
    public async Task An_undo_that_is_told_all_gets_null_as_the_output() => Assert.Equal(
        "told True True, refund 0; 2 undone",
        await RollBackAsync(Redeeming.Undo(Flow.Step((Vouchers v, FlowUndo<int, Voucher?> told) => v.Tell(told)), FlowIfUnknown.Run), 0));

    [Fact]
    public async Task An_undo_that_needs_a_property_of_null_fails_and_the_charge_is_refunded() => Assert.Equal(
        "refund 0; 1 undone",
        await RollBackAsync(Redeeming.Undo(Flow.Step((Vouchers v, Voucher? used) => v.Void(used!.Number))), 0));

    private static async Task<string> RollBackAsync<T>(Flow<int, T> step, int order)
    {
        await using var cluster = Clusters.Mailing(out var journal, static swim => swim.AddTasks<Vouchers>());
        var charge = Flow.Step((Vouchers v, int order) => v.Charge(order)).Undo(Flow.Step((Vouchers v, int order) => v.Refund(order)));
        var run = await cluster.Client.StartAsync(charge.Then(step).Then(Flow.Step((Vouchers v, T _) => v.Ship())), order);
        var undone = (await run.Workflow.EndAsync()).Rollback.Undone;
        return $"{string.Join(", ", journal.Lines.Skip(1))}; {undone} undone";
    }
}

[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record Voucher(int Number, string? Note);

public readonly record struct Stamp(int Number);

public sealed class Vouchers(Journal journal)
{
    private readonly string _note = "a+ä";

    [SwimTask("shop:charge")]
    public void Charge(int order) => journal.Add($"charge {order}");

    [SwimTask("shop:refund")]
    public void Refund(int order) => journal.Add($"refund {order}");

    [SwimTask("shop:redeem")]
    public Voucher? Redeem(int order) => order == 0 ? null : new Voucher(order, _note);

    [SwimTask("shop:give-back")]
    public void GiveBack(Voucher? used) => journal.Add(used is null ? "back nothing" : $"back {used.Number} {used.Note}");

    [SwimTask("shop:stamp")]
    public Stamp? Stamp(int order) => Redeem(order) is { } voucher ? new Stamp(voucher.Number) : null;

    [SwimTask("shop:drop")]
    public void Drop(Stamp? stamp) => journal.Add(stamp is null ? "drop nothing" : $"drop {stamp.Value.Number}");

    [SwimTask("shop:tell")]
    public void Tell(FlowUndo<int, Voucher?> told) => journal.Add($"told {told.HasSucceeded} {told.Output is null}");

    [SwimTask("shop:void")]
    public void Void(int number) => journal.Add($"void {number}");

    [SwimTask("shop:ship")]
    public void Ship() => throw new TaskFailedException("SOLD_OUT", _note) { Retryable = false };
}
