using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Parses the stored inputs and results that are needed to build one value, such as a task's arguments. It charges that work to the turn's
/// work budget, and fails before the value takes more time than one turn allows or more memory than the node has. Each
/// <c>FlowValueResolver</c> has one reader.
/// </summary>
internal sealed class ValueReader
{
    // A value is built within one turn, which must finish long before the watchdog considers the state loop stalled.
    private const long BytesMax = 1L << 30;

    // Smaller values are so quick to parse that they aren't cached.
    private const int CachedBytesMin = 1_024;

    // The number of bytes in memory that cost one unit of the turn's work budget.
    private const int BytesPerUnit = 8;

    // Results can be nested inside results, so the depth limit is generous here. The real limit is checked on the finished arguments.
    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = 32 * DocumentLimits.DepthMax };

    private long _bytesRead;

    /// <summary>The first failure, or null. Once it is set, all further reads that need memory fail.</summary>
    public TaskFailure? Failure { get; private set; }

    /// <summary>
    /// Returns the parsed value. Returns null if a chunk of it hasn't arrived, or if the read sets <see cref="Failure"/>.
    /// </summary>
    public DocumentNode? Read(WorkflowCells cells, Blob blob)
    {
        var cache = cells.OwningBucket!.Resources.ParsedValues;
        if (blob.Length >= CachedBytesMin && cache.Find(cells.Id, blob) is { } cached) return cached;
        if (cells.BytesOf(blob) is not { } json || JsonSize.InMemory(json.Span) is var bytes && !TryCharge(cells, bytes)) return null;
        var value = JsonDocumentReader.Read(json.Span).Root ?? DocumentNode.Null(0, 0);
        if (blob.Length >= CachedBytesMin) cache.Add(cells.Id, blob, value, bytes);
        return value;
    }

    /// <summary>
    /// Returns a copy of the value to insert into arguments. Null means either JSON null, or that <see cref="Failure"/> was set.
    /// </summary>
    public JsonNode? Copy(WorkflowCells cells, DocumentNode value, bool keepsSpelling)
    {
        if (CanonicalJson.WriteWithin(value, WorkflowLimits.ArgumentsBytesMax, keepsSpelling) is not { } json)
        {
            cells.OwningBucket!.Budget.Spend(WorkflowLimits.ArgumentsBytesMax);
            Failure ??= ArgumentResolver.TooManyBytes;
            return null;
        }

        if (!TryCharge(cells, JsonSize.InMemory(json))) return null;
        return value.Kind is DocumentKind.List or DocumentKind.Map or DocumentKind.Number
            ? JsonNode.Parse(json, documentOptions: AnyDepth)
            : value.ToJsonNode();
    }

    /// <summary>
    /// Returns true if this many bytes fit in addition to everything read so far. Otherwise it sets <see cref="Failure"/>.
    /// </summary>
    public bool HasCapacity(WorkflowCells cells, long bytes)
    {
        var shares = cells.OwningBucket!.Resources.Shares;
        if (_bytesRead + bytes > BytesMax) Failure ??= TooMuchWork();
        else if (_bytesRead + bytes > shares.OfWork) Failure ??= TooMuchMemory(shares);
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

    private bool TryCharge(WorkflowCells cells, long bytes)
    {
        cells.OwningBucket!.Budget.Spend(bytes / BytesPerUnit);
        if (!HasCapacity(cells, bytes)) return false;
        _bytesRead += bytes;
        return true;
    }
}
