using MessagePack;
using Swim.Core.Contract;

namespace Swim.Core.State;

/// <summary>Reads the cells that record who submitted a workflow and who cancelled it.</summary>
internal static class PrincipalCells
{
    extension(WorkflowCells cells)
    {
        /// <summary>
        /// The identity and grants of the caller that submitted the top-level workflow, or null if the node didn't use TLS.
        /// </summary>
        public Principal? Submitter => Find(cells.Root ?? cells, CellKind.Submitter);

        /// <summary>The caller that cancelled the workflow, or null if it wasn't cancelled or the node didn't use TLS.</summary>
        public Principal? Canceller => Find(cells, CellKind.Canceller);
    }

    private static Principal? Find(WorkflowCells cells, CellKind kind)
    {
        if (cells.Find(kind, default) is not { } cell) return null;
        var reader = new MessagePackReader(cell.Payload);
        return Principal.Read(ref reader);
    }
}
