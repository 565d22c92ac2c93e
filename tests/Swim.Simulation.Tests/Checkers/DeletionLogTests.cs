using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Everything;
using Swim.Simulation.Faults;
using Xunit;

namespace Swim.Simulation.Tests.Checkers;

/// <summary>A deletion is also judged by the writes that the deleting node hasn't received.</summary>
public sealed class DeletionLogTests
{
    private const int RetentionSeconds = 10;

    private readonly Simulator _cluster = new(seed: 1, nodes: 3);
    private readonly WorkflowId _job;

    public DeletionLogTests()
    {
        _cluster.CollectEvidence();
        foreach (var node in _cluster.Nodes) node.Start();
        Run(5);
        var definition = Documents.Delayed("job", TimeSpan.FromSeconds(1)).Definition;
        _job = WorkflowId.FromRandom(1, definition, []);
        _cluster.Nodes[0].Ask(new SubmitCommand(_job, Caller.Namespace, "", definition, default, AckLevel.K), static _ => { });
        Run(3);
        _cluster.Inflict(new CutFault([1], [0, 2]));

        // The running nodes keep their long retention, so only the test deletes the job.
        _cluster.World.Retention = new() { Retention = TimeSpan.FromSeconds(RetentionSeconds) };
    }

    private Subkey SecondAttempt => CellPayloads.AttemptEndKey(0, 0, 2, _cluster.Nodes[1].Replica!.Internals().Turn.Self);

    [Fact]
    public void A_duplicate_success_after_the_retention_does_not_restart_it()
    {
        Run(RetentionSeconds);
        WriteDuplicate();
        Run(1);

        Delete();

        Assert.Null(_cluster.Evidence.Deletions.Violation);
        Assert.True(_cluster.Evidence.Deletions.WasDeleted(_job));
    }

    [Fact]
    public void A_duplicate_success_during_the_retention_restarts_it()
    {
        Run(RetentionSeconds / 2);
        WriteDuplicate();
        Run(RetentionSeconds / 2);

        Delete();

        Assert.EndsWith("after its last change on n1", _cluster.Evidence.Deletions.Violation, StringComparison.Ordinal);
    }

    private void WriteDuplicate() => Write(1, CellKind.Duplicate, SecondAttempt, RunPayloads.Encode(new DuplicateValue(1, 1)));

    private void Delete()
    {
        var tombstone = new TombstoneValue(_cluster.Nodes[0].Replica!.Find(_job)!.Created, WorkflowState.Succeeded);
        Write(0, CellKind.Tombstone, default, CellPayloads.Encode(tombstone));
    }

    private void Write(int node, CellKind kind, Subkey subkey, byte[] payload) =>
        _cluster.Nodes[node].Replica!.Internals().Writes.Write(new CellKey(_job, kind, subkey), payload);

    private void Run(int seconds) => _cluster.RunFor(TimeSpan.FromSeconds(seconds));
}
