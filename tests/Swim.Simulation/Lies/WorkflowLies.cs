using System.Text;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using TaskStatus = Swim.Core.State.TaskStatus;

namespace Swim.Simulation.Lies;

/// <summary>Lies about one workflow's place in its tree, and about its tasks. <paramref name="all"/> are those of its bucket.</summary>
internal sealed class WorkflowLies(Prng prng, WorkflowCells cells, IReadOnlyList<WorkflowCells> all, Dot dot)
{
    private readonly int _task = prng.Chance(50) ? prng.CountNear(100) : prng.Next(cells.All.Count(IsStatus) + 1);

    /// <summary>Another parent, root, task or source. It may be the workflow itself, or one of its children.</summary>
    public IEnumerable<Lie> Lineage() => [Of(CellKind.Lineage, default, Changed(cells.Lineage ?? Below(AnyId())).Encode())];

    /// <summary>New children whose parents follow them: one, a chain of hundreds, or a circle.</summary>
    public IEnumerable<Lie> Children()
    {
        var model = prng.Pick(all.Where(static one => one.Lineage is not null).Append(cells).ToList());
        var first = Below(cells.Id) with { Covers = model.Lineage?.Covers ?? 0, Source = model.Lineage?.Source ?? default };
        var (lineage, lies) = (prng.Chance(500) ? Changed(first) : first, new List<Lie>());
        var ids = new List<WorkflowId>();
        for (var left = prng.Chance(6) ? 400 : 1 + prng.Next(2); left > 0; left--)
        {
            var place = Core.State.Lineage.PlaceOf(lineage.Parent, lineage.Task, lineage.Round);
            var id = new WorkflowId(Buckets.BucketOf(place) == cells.Bucket ? place : cells.Id.Place, prng.NextUInt64());
            lies.AddRange(model.All.Where(IsFounding).Select(cell => new Lie(cell.Key with { Workflow = id }, cell.Payload.ToArray())));
            lies.Add(new Lie(new CellKey(id, CellKind.Lineage, default), lineage.Encode()));
            if (Buckets.BucketOf(lineage.Parent.Place) == cells.Bucket) lies.Add(Following(lineage, id));
            ids.Add(id);
            lineage = lineage with { Parent = id, Task = 0 };
        }

        if (prng.Chance(300)) lies.Insert(0, new Lie(new CellKey(ids[0], CellKind.Lineage, default), lineage.Encode()));
        return lies;
    }

    /// <summary>Any state in any generation, with the details of this task, of another, or of none.</summary>
    public IEnumerable<Lie> Status()
    {
        var state = (TaskState)((int)TaskState.Pending + prng.Next(TaskState.Cancelled - TaskState.Pending + 1));
        return [StatusOf(cells.Id, _task, state, Detail())];
    }

    /// <summary>A result that no attempt gave. It may name any workflow as the child that holds its values.</summary>
    public IEnumerable<Lie> Success()
    {
        var namesChild = prng.Chance(300);
        var json = Encoding.UTF8.GetBytes(namesChild ? $$"""{"child":"{{AnyId()}}"}""" : prng.Text());
        var known = cells.StatusOf(_task);
        var result = new ResultValue(prng.CountNear(known?.Generation ?? 0), prng.CountNear(1), NodeId.None, prng.Number(), Blob.Of(json))
        {
            RefersToChild = namesChild,
        };
        var named = StatusOf(cells.Id, _task, TaskState.Succeeded, Detail() with { Result = dot, Token = 0 });
        var lie = Of(CellKind.Result, CellPayloads.ResultKey(_task, dot), RunPayloads.Encode(result));
        // The chunks of a long result are all there, and may not be what its hash names.
        var bytes = prng.Chance(500) ? json : new byte[json.Length];
        var chunks = Enumerable.Range(0, result.Output.ChunkCount)
            .Select(chunk => Of(CellKind.Chunk, result.Output.KeyOf(chunk), Blob.ChunkOf(bytes, chunk).ToArray()));
        return prng.Chance(800) ? [lie, named, .. chunks] : [lie];
    }

    /// <summary>Any phase with any cause, also such as do not exist.</summary>
    public IEnumerable<Lie> Phase()
    {
        var by = prng.Chance(500) ? AnyId() : default;
        var entry = new PhaseEntry(prng.CountNear(cells.Generation), (WorkflowPhase)prng.Next(4), (StopCause)prng.Next(9), by)
        {
            ParentGeneration = prng.CountNear(0),
        };
        return [Of(CellKind.PhaseEntered, entry.Key, entry.Encode())];
    }

    /// <summary>A retry that nobody asked for.</summary>
    public IEnumerable<Lie> Retry()
    {
        var key = Generations.KeyOf(_task, prng.CountNear(1), prng.CountNear(0), prng.CountNear(0));
        return [Of(CellKind.Reopened, key, NotePayload.Encode(prng.Text()))];
    }

    private static bool IsStatus(Cell cell) => cell.Key.Kind == CellKind.Status;

    private static bool IsFounding(Cell cell) => cell.Key.Kind is CellKind.Definition or CellKind.Plan or CellKind.Chunk;

    private Lie Of(CellKind kind, Subkey subkey, byte[] payload) => new(new CellKey(cells.Id, kind, subkey), payload);

    private WorkflowId AnyId() => prng.Chance(300) ? cells.Id : prng.Pick(all).Id;

    private Lineage Below(WorkflowId parent) => new(cells.RootId, parent, _task, prng.Next(2), 1, prng.Number(), 0, [], default);

    private Lineage Changed(Lineage lineage) => prng.Next(8) switch
    {
        0 or 1 => lineage with { Parent = AnyId() },
        2 => lineage with { Root = AnyId() },
        3 => lineage with { Task = prng.CountNear(lineage.Task) },
        4 => lineage with { Round = prng.CountNear(lineage.Round), Attempt = prng.CountNear(lineage.Attempt) },
        5 => lineage with { Source = AnyId() },
        6 => lineage with { InputOutcomes = [.. Enumerable.Range(0, 4).Select(AnyEnd)] },
        _ => lineage with { Saga = prng.Number(), SagaChild = AnyId(), Covers = (ulong)prng.Next(2) },
    };

    private DependencyOutcome AnyEnd(int task) => new(task, (TaskState)prng.Next(12), prng.Number());

    private Lie Following(Lineage lineage, WorkflowId child)
    {
        var detail = ControlStatus.Encode(new ChildTarget(child, lineage.Round)) with { StartedUnixMs = 1 };
        return StatusOf(lineage.Parent, lineage.Task, TaskState.Running, detail);
    }

    private Lie StatusOf(WorkflowId workflow, int task, TaskState state, TaskStatusDetail detail)
    {
        var known = cells.StatusOf(task);
        var generation = prng.CountNear(known?.Generation ?? 0);
        var status = new TaskStatus(generation, state, prng.CountNear(known?.Attempt ?? 0), default, default, detail);
        return new Lie(new CellKey(workflow, CellKind.Status, new Subkey((ulong)task)), CellPayloads.Encode(status));
    }

    private TaskStatusDetail Detail()
    {
        var others = prng.Pick(all).OfKind(CellKind.Status).ToList();
        var model = prng.Chance(600) ? cells.StatusOf(_task) : others.Count > 0 ? prng.Pick(others).Status : null;
        var detail = model?.Detail ?? TaskStatusDetail.Empty;
        return prng.Next(8) switch
        {
            0 or 4 => detail with { RetryAtUnixMs = (long)prng.Number() },
            1 => detail with { StartedUnixMs = (long)prng.Number() },
            2 => detail with { Executor = new NodeId(prng.Number()) },
            3 => detail with { Failure = new TaskFailure(prng.Text(), "", prng.Chance(500)) },
            _ => detail,
        };
    }
}
