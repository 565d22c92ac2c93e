using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Runs;

/// <summary>
/// Reads inputs and results for one value, such as the arguments of a task. Pays for it from the call's budget, and fails before the
/// value takes more time than a call has, or more memory than the node has.
/// </summary>
internal sealed class ValueReads
{
    // One value is made in one call of the core, which must end long before the loop counts as standing still.
    private const long BytesMax = 1L << 30;

    // What is parsed quickly is not kept.
    private const int WorthKeepingBytes = 1_024;

    // Bytes in memory for one unit of the call's budget.
    private const int BytesPerUnit = 8;

    // Results may stand inside results. The depth of arguments is judged once they are put in.
    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = 32 * DocumentLimits.DepthMax };

    private long _bytes;

    /// <summary>The first one.</summary>
    public TaskFailure? Failure { get; private set; }

    /// <summary>The value; null while a part of it is missing, and with a <see cref="Failure"/>.</summary>
    public DocumentNode? Read(WorkflowCells cells, Blob blob)
    {
        var parsed = cells.Home!.Commons.Parsed;
        if (blob.Length >= WorthKeepingBytes && parsed.Find(cells.Id, blob) is { } known) return known;
        if (cells.BytesOf(blob) is not { } json || JsonSize.InMemory(json.Span) is var bytes && !TryTake(cells, bytes)) return null;
        var value = JsonDocumentReader.Read(json.Span).Root ?? DocumentNode.Null(0, 0);
        if (blob.Length >= WorthKeepingBytes) parsed.Keep(cells.Id, blob, value, bytes);
        return value;
    }

    /// <summary>A copy to be put into arguments; null also with a <see cref="Failure"/>.</summary>
    public JsonNode? Copy(WorkflowCells cells, DocumentNode value)
    {
        if (CanonicalJson.WriteWithin(value, WorkflowLimits.ArgumentsBytesMax) is not { } json)
        {
            cells.Home!.Budget.Spend(WorkflowLimits.ArgumentsBytesMax);
            Failure ??= ArgumentResolver.TooManyBytes;
            return null;
        }

        if (!TryTake(cells, JsonSize.InMemory(json))) return null;
        return value.Kind is DocumentKind.List or DocumentKind.Map ? JsonNode.Parse(json, documentOptions: AnyDepth) : value.ToJsonNode();
    }

    /// <summary>True where there is room for so many bytes beside all that was read; else there is a <see cref="Failure"/>.</summary>
    public bool HasRoom(WorkflowCells cells, long bytes)
    {
        var shares = cells.Home!.Commons.Shares;
        if (_bytes + bytes > BytesMax) Failure ??= TooMuchWork();
        else if (_bytes + bytes > shares.OfWork) Failure ??= TooMuchMemory(shares);
        return Failure is null;
    }

    private static TaskFailure TooMuchWork() => new(
        ArgumentResolver.TooLarge,
        $"The outputs that this refers to take over {MemoryShares.Text(BytesMax)} once they are read: combine them in tasks between.",
        Retryable: false);

    private static TaskFailure TooMuchMemory(MemoryShares shares) => new(
        MemoryShares.NotEnough,
        $"Its values take over {MemoryShares.Text(shares.OfWork)}, a third of the node's memory: pass large data by reference, or give "
        + "the nodes more memory.",
        Retryable: false);

    private bool TryTake(WorkflowCells cells, long bytes)
    {
        cells.Home!.Budget.Spend(bytes / BytesPerUnit);
        if (!HasRoom(cells, bytes)) return false;
        _bytes += bytes;
        return true;
    }
}
