using System.Text;
using Swim.Client.Buffers;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Node.Hosting;

/// <summary>
/// Limits the memory for parsing and validating workflow documents, which is many times a document's size. Calls that don't fit at the same
/// time wait in order. This class is thread-safe.
/// </summary>
internal sealed class DocumentMemoryQuota(MemoryShares shares)
{
    // A document is in memory as a tree, as a definition, and as the definition that is read back from its stored form.
    private const int Copies = 2;

    // A rough estimate may be too high, so it is used only if it takes no more than one such part of the quota.
    private const int PartsForRoughEstimate = 16;

    private readonly BufferQuota _quota = new(shares.OfWork);

    /// <summary>Estimates the memory that is needed to validate these JSON or YAML documents together.</summary>
    public long BytesFor(IReadOnlyCollection<string> texts)
    {
        var rough = Copies * texts.Sum(JsonSize.UpperBoundOf);
        return rough <= shares.OfWork / PartsForRoughEstimate ? rough : Copies * texts.Sum(ExactSizeOf);
    }

    /// <summary>Returns an error message if this many bytes exceed the whole quota. Otherwise, returns null.</summary>
    public string? FindTooLargeReason(long bytes) => bytes <= shares.OfWork ? null
        : $"Checking this document and its input takes about {MemoryShares.Text(bytes)}, and this node allows "
        + $"{MemoryShares.Text(shares.OfWork)}, a third of its memory: pass large data by reference, use 'foreach' in place of many "
        + "tasks, or give the node more memory.";

    /// <summary>Waits until the memory is available, and reserves it until the result is disposed.</summary>
    public async ValueTask<IDisposable> ReserveAsync(long bytes, CancellationToken cancel) =>
        await _quota.ReserveAsync(bytes, cancel).ConfigureAwait(false);

    private static long ExactSizeOf(string text)
    {
        // The parsers stop at their limits, which caps the estimate.
        var isJson = text.AsSpan().TrimStart("\uFEFF \t\r\n") is ['{' or '[', ..];
        var valuesMax = isJson ? DocumentLimits.JsonNodesMax : DocumentLimits.YamlNodesMax;
        return Math.Min(JsonSize.InMemory(Encoding.UTF8.GetBytes(text)), (2L * text.Length) + (2L * valuesMax * JsonSize.OfValue));
    }
}
