using System.Globalization;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Sagas;

/// <summary>A loop that fits into the memory has undos that, all together, do not.</summary>
[Trait("Speed", "Slow")]
public sealed class LargeRollbackTests
{
    private const int Elements = 200;
    private const long Memory = 16 << 20;

    [Theory]
    [InlineData("together")]
    [InlineData("each")]
    [Trait("Speed", "Long")]
    public void A_rollback_fits_into_the_memory_that_accepted_its_workflow(string mode)
    {
        var orders = new Orders(mode) { ReceiptBytes = 50_000 };

        var rollback = orders.RollBack();

        Assert.Equal((Elements, 0, 0), (rollback.Undone, rollback.Owed, rollback.Failed));
        Assert.Equal((Elements, Elements), (orders.Refunds.Count, orders.Refunds.Distinct().Count()));
        Assert.InRange(orders.PeakBytes, 1, Memory / 3);
    }

    [Fact]
    public void With_enough_memory_every_undo_is_kept()
    {
        var orders = new Orders("together", 64 * Memory);

        var effects = orders.RollBack().Effects;

        Assert.Equal(Elements, effects.Count(effect => orders.Show(effect.Undo).State == WorkflowState.Succeeded));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Failed_undos_that_were_deleted_show_their_error_and_can_be_retried()
    {
        var orders = new Orders("together") { IsBankDown = true };
        var failed = orders.RollBack();
        Assert.Equal(Elements, failed.Failed);
        Assert.Contains(failed.Effects, static effect => effect is { Code: "DOWN", Message.Length: > 0 and <= 128 } && effect.Undo == default);
        orders.IsBankDown = false;

        orders.Cluster.Ask(1, new RetryCommand("default", orders.Id));

        Assert.Equal(Elements, orders.End().Undone);
        Assert.Equal(Elements, orders.Refunds.Distinct().Count());
        Assert.InRange(orders.PeakBytes, 1, Memory / 3);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void The_bound_holds_when_the_planner_dies_half_way_and_returns()
    {
        var orders = new Orders("together", nodes: 3);
        var placement = orders.Cluster.Replicas[new NodeId(1)].Placement!;
        var victim = (int)placement.ActingOwners(Buckets.BucketOf(orders.Id.Place))[0].Value;
        orders.Cluster.Ask(1, new RollbackCommand("default", orders.Id));
        orders.Cluster.RunUntil(() => orders.Refunds.Count >= Elements / 2, 600_000);

        orders.Cluster.Kill(victim);
        orders.Cluster.RunFor(3_000);
        orders.Cluster.Restart(victim);

        Assert.Equal(Elements, orders.End().Undone);
        Assert.Equal(Elements, orders.Refunds.Distinct().Count());
        Assert.InRange(orders.PeakBytes, 1, Memory / 2);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void An_undo_whose_result_has_no_room_has_succeeded()
    {
        var orders = new Orders("together") { ReceiptBytes = 300_000 };

        Assert.Equal(Elements, orders.RollBack().Undone);
    }

    private sealed class Orders
    {
        public Orders(string mode, long memory = Memory, int nodes = 1)
        {
            Cluster = new KernelCluster(nodes, slots: 2 * Elements, adjust: (_, usual) => usual with { MemoryBytes = memory })
            {
                Tool = (_, arguments) => arguments["value"] is JsonObject ? Refund() : null,
                OnStart = OnStart,
            };
            var items = string.Join(',', Enumerable.Range(0, Elements).Select(static item => item.ToString(CultureInfo.InvariantCulture)));
            // Each element that is a saga has its own copy of the document.
            var terms = new string('x', mode == "each" ? 1 : 90_000);
            var submit = KernelCluster.Submission(Loose.Json($$"""
                {tasks: [{id: all, foreach: [{{items}}], rollback: {{mode}}, tasks: [
                  {id: charge, after(10000, paid), compensate: {echo({terms: {{terms}} }), retry: {max_attempts: 1} } }]}]}
                """));
            Id = submit.Id;
            Cluster.RunFor(1_000);
            Assert.IsType<Submitted>(Cluster.Ask(1, submit));
            Assert.Equal(WorkflowState.Succeeded, Show(Id).State);
        }

        public KernelCluster Cluster { get; }

        public WorkflowId Id { get; }

        public bool IsBankDown { get; set; }

        public int ReceiptBytes { get; init; }

        public List<ulong> Refunds { get; } = [];

        public long PeakBytes { get; private set; }

        public WorkflowView Show(WorkflowId id) =>
            Assert.IsType<Shown>(Cluster.Ask(1, new GetCommand("default", id, TimeSpan.FromMinutes(3)), 200_000)).View;

        public RollbackView RollBack()
        {
            Assert.IsType<Operated>(Cluster.Ask(1, new RollbackCommand("default", Id)));
            return End();
        }

        public RollbackView End()
        {
            var view = Show(Id);
            Assert.True(view.State.IsTerminal());
            return view.Facts!.Rollback!;
        }

        private ToolOutcome Refund() =>
            IsBankDown ? ToolOutcome.Failed("DOWN", new string('e', 1_000)) : ToolOutcome.Succeeded(new string('r', ReceiptBytes));

        private void OnStart(StartTask task)
        {
            if (task.Tool == "builtin:echo" && !IsBankDown) Refunds.Add(task.IdempotencyKey);
            PeakBytes = Math.Max(PeakBytes, Cluster.Replicas.Values.Max(static replica => replica.HeldBytes));
        }
    }
}
