using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Detects and reports a fork: a workflow method's journal in which two different branches were committed. That can only happen if
/// consensus is violated, for example by lost disks. The whole tree of workflows then halts until an operator intervenes, because one
/// branch might refund an order that the other has shipped. A <c>CommitMarker</c> cell records that a journal entry was committed.
/// </summary>
internal static class Forks
{
    // Error: FORKED (retry). The run has two conflicting histories. It can't be retried, and can't be deleted until you resolve the
    // conflict.
    // Remedy: See `FORKED` under [Blocked runs](docs/reference/error-codes.md#blocked-runs).
    // Error: FORKED (blocked run). The run has [two conflicting histories](docs/reference/workflow-guarantees.md#forked-histories).
    // Remedy: Review both with `swim merges ID`, resolve their effects, and run `swim cancel --force ID`.
    public const string Code = "FORKED";

    private const int NameBytesMax = 128;

    extension(WorkflowCells cells)
    {
        /// <summary>True for a run whose journal has forked, and for the top-level workflow of such a run.</summary>
        public bool HasFork => cells is { HasCommittedEntry: true, Method: { } method }
            && (method.HasForked || (cells.MayHave(CellKind.ChildForked) && cells.OfKind(CellKind.ChildForked).Any()));

        /// <summary>True from a fork in the workflow's tree until a forced cancellation resolves it.</summary>
        public bool IsHaltedByFork => cells.MethodRoot is { } root && (root.HasFork || (cells != root && cells.HasFork))
            && root.Find(CellKind.ForcedCancel, ForcedCancelKeyOf(root)) is null;
    }

    public static TaskFailure BlockReasonOf(WorkflowCells run) => new(
        Code,
        $"The run has had two histories, so no further step or undo starts. Compare them with 'swim merges {run.RootId}', "
        + $"and end it with 'swim cancel --force {run.RootId}'. To keep effects, add --keep-effects, or use 'swim waive' first.",
        Retryable: false);

    /// <summary>
    /// Returns the subkey of the cell that records a forced cancellation. It includes whether a fork was known, so that a cancellation
    /// doesn't resolve a fork that is discovered later.
    /// </summary>
    public static Subkey ForcedCancelKeyOf(WorkflowCells run) => new((ulong)run.Generation, run.HasFork ? 1UL : 0);

    /// <summary>Returns the key of the cell in the top-level workflow which records that this child has forked.</summary>
    public static CellKey MarkerKeyOf(WorkflowCells child) =>
        new(child.RootId, CellKind.ChildForked, new Subkey(child.Id.Place, child.Id.Content));

    /// <summary>Returns true for a forked child whose fork isn't recorded in its top-level workflow yet.</summary>
    public static bool IsUnreported(WorkflowCells child) =>
        child is { HasFork: true, Root: { } root } && root.Find(CellKind.ChildForked, MarkerKeyOf(child).Subkey) is null;

    /// <summary>Adds the first calls of each branch to the run's merge report, if the run has forked.</summary>
    public static MergeReport AddTo(MergeReport report, WorkflowCells run)
    {
        if (!run.HasFork) return report;
        var chain = run.Method!.Chain;
        var winningBranch = chain.Lost.FirstOrDefault() is { } first ? chain.Committed.Skip(first.Number - 1) : [];
        var markers = run.OfKind(CellKind.ChildForked);

        // A marker's subkey holds the two halves of the forked child's ID.
        var children = markers.Take(ForkReport.ShownMax + 1).Select(static cell => new WorkflowId(cell.Key.Subkey.A, cell.Key.Subkey.B));
        var latestMs = markers.Concat(run.OfKind(CellKind.CommitMarker)).Max(static cell => cell.Timestamp.PhysicalMs);
        return report with
        {
            Fork = new ForkReport(StepsOf(run, winningBranch), StepsOf(run, chain.Lost), [.. children]).Truncate(ForkReport.ShownMax),
            LatestUnixMs = Math.Max(report.LatestUnixMs, latestMs),
        };
    }

    private static List<BranchStep> StepsOf(WorkflowCells run, IEnumerable<JournalEntry> branch) =>
        [.. AllStepsOf(run, branch).Take(ForkReport.ShownMax + 1)];

    private static IEnumerable<BranchStep> AllStepsOf(WorkflowCells run, IEnumerable<JournalEntry> branch) =>
        from entry in branch
        where entry.IsDecision
        from command in StoredDecision.Of(run, entry).Decision.Commands
        where command.IsIrrevocable
        select command.Kind == CommandKind.Call
            ? CallOf(run, entry, command)
            : new BranchStep(0, Clip(MethodRunText.Describe(command)), "", null);

    private static BranchStep CallOf(WorkflowCells run, JournalEntry entry, DecisionCommand call) =>
        new(call.Step, Clip(call.Name), Clip(call.Source), entry.ChildOf(run.Id, run.Method!.Task.Index, call.Step));

    private static string Clip(string text) => CellPayloads.Clip(text, NameBytesMax);
}
