using MessagePack;
using Swim.Core.Contract;

namespace Swim.Core.Cells;

/// <summary>The cells that say who submitted a workflow and who cancelled it.</summary>
public static class PrincipalCells
{
    extension(WorkflowCells cells)
    {
        /// <summary>Who submitted it, with what grants; null if that was to a node without TLS.</summary>
        public Principal? Submitter => Find(cells.Root ?? cells, CellKind.Submitter);

        /// <summary>Who cancelled it; null if nobody did, or through a node without TLS.</summary>
        public Principal? Canceller => Find(cells, CellKind.Canceller);
    }

    private static Principal? Find(WorkflowCells cells, CellKind kind)
    {
        if (cells.Find(kind, default) is not { } cell) return null;
        var reader = new MessagePackReader(cell.Payload);
        return Principal.Read(ref reader);
    }
}
