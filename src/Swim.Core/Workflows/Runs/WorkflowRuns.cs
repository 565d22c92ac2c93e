using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Extension properties that expose the derived state of a workflow on its cells (its replicated values). They are shortcuts to the
/// workflow's <c>DerivedRun</c>, which caches that state.
/// </summary>
internal static class WorkflowRuns
{
    extension(WorkflowCells cells)
    {
        /// <summary>
        /// The state of every task, which stays current as the cells change. Null until a readable definition has arrived.
        /// </summary>
        public RunState? Run => DerivedRun.Of(cells).State;

        /// <summary>True if the workflow's definition is readable and the workflow hasn't finished.</summary>
        public bool IsOpen => DerivedRun.Of(cells).IsIdleJob || (cells.Run is { } run && !run.Outcome.IsTerminal());

        /// <summary>
        /// The report of the tasks that ran twice and the attempts that used a replaced result. Null if neither has happened, and until a
        /// readable definition has arrived. It is derived at most once per change.
        /// </summary>
        public MergeReport? Merges => DerivedRun.Of(cells).Merges;
    }
}
