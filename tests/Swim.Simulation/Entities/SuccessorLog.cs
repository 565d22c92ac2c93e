using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Evidence;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Entities;

/// <summary>
/// Adds each successor to the ledger as soon as a disk has it. The successor's input names the decision that it comes from, so the
/// chains in the ledger don't depend on the links that nodes keep.
/// </summary>
internal sealed class SuccessorLog(MethodLedger ledger) : IObserver
{
    // A crash can take these back, together with the decisions that they come from.
    private readonly List<(TrackedWrite Write, MadeDecision Decision)> _notDurable = [];

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind != CellKind.Definition) return;
        if (MethodJson.Read(CellPayloads.Definition(cell).Input.Inline)["entity"] is not JsonObject state) return;
        if (ledger.FindDecision(MethodJson.Hex(state["decision"])) is { } made && ledger.Cluster.Evidence.Writes.Find(cell) is { } write)
            _notDurable.Add((write, made));
    }

    public void OnSynced(int node, long records) => AddDurable();

    public void OnDurable(int node, long position) => AddDurable();

    public void OnRecovered(int node, long position) => AddDurable();

    private void AddDurable()
    {
        if (_notDurable.Count == 0) return;
        foreach (var (write, made) in _notDurable.Where(static one => one.Write.WasDurable)) Add(write, made);
        _notDurable.RemoveAll(static one => one.Write.WasDurable);
    }

    private void Add(TrackedWrite write, MadeDecision made)
    {
        if (ledger.Find(write.Workflow) is not null || ledger.Find(made.Run) is not EntityRun run) return;
        var successor = new EntityRun(run.Entity, run.Submit)
        {
            Id = write.Workflow,
            Previous = (run, made),
            IsAnswered = true,
            IsAcknowledged = true,
        };
        run.Successors.Add(successor);
        run.Entity.Runs.Add(successor);
        made.HasSuccessor = true;
        ledger.OnCarriedOut(made.Request.Id);
        new MethodClient(ledger, successor).Follow();
    }
}
