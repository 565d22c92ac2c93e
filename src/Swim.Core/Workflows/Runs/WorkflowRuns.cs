using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Runs;

/// <summary>What the cells of a workflow say of its run.</summary>
public static class WorkflowRuns
{
    extension(WorkflowCells cells)
    {
        /// <summary>Where every task stands; follows the cells. Null until a definition that can be read arrived.</summary>
        public RunState? Run => DerivedRun.Of(cells).State;

        /// <summary>True when it can be run and a task of it has not ended.</summary>
        public bool IsOpen => DerivedRun.Of(cells).IsRestingJob || (cells.Run is { } run && !run.Outcome.IsTerminal());

        /// <summary>
        /// Who ran what twice and who was given a result that lost, derived once per change; null where nothing of that kind happened, and
        /// until a definition that can be read arrived.
        /// </summary>
        public MergeReport? Merges => DerivedRun.Of(cells).Merges;
    }
}
