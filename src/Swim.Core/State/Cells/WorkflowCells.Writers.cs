namespace Swim.Core.State;

/// <content>Keeps the workflow's list of writers in line with the bucket's causal context.</content>
internal sealed partial class WorkflowCells
{
    /// <summary>Returns the stored cell of which this one is a reissued copy, or null.</summary>
    internal Cell? OriginalOf(Cell cell) =>
        cell.IsReissued && Find(cell.Key.Kind, cell.Key.Subkey) is { } stored && stored.HasSameContent(cell) ? stored : null;

    /// <summary>
    /// Forgets a retired writer whose cells have all been replaced. Its writes no longer count as seen, so they would keep the workflow
    /// from being archived.
    /// </summary>
    internal void ForgetWriter(ulong writer)
    {
        if (FirstWriteOf(writer) != 0 && !All.Any(cell => cell.Dot.Writer == writer))
            _lastWrites = Array.FindAll(Writes.ToArray(), write => write.Writer != writer);
    }
}
