using System.Text;
using Swim.Client.Buffers;
using Swim.Core.Cells;
using Swim.Core.Workflows.Documents;

namespace Swim.Node.Hosting;

/// <summary>
/// The memory for documents while they are checked, which is many times their size. Calls that do not fit together wait their turn. Of
/// any thread.
/// </summary>
internal sealed class ReadingRoom(MemoryShares shares)
{
    // A document is there as a tree, as a definition, and as the definition that is read back from its stored form.
    private const int Copies = 2;

    private readonly BufferQuota _room = new(shares.OfWork);

    /// <summary>What these texts need together; JSON or YAML.</summary>
    public static long BytesFor(IEnumerable<string> texts) => Copies * texts.Sum(static text =>
    {
        // The readers stop at their limits.
        var isJson = text.AsSpan().TrimStart("\uFEFF \t\r\n") is ['{' or '[', ..];
        var valuesMax = isJson ? DocumentLimits.JsonNodesMax : DocumentLimits.YamlNodesMax;
        return Math.Min(JsonSize.InMemory(Encoding.UTF8.GetBytes(text)), (2L * text.Length) + (2L * valuesMax * JsonSize.OfValue));
    });

    /// <summary>Returns the memory that is needed to check a JSON value.</summary>
    public static long BytesFor(ReadOnlySpan<byte> json) =>
        Copies * Math.Min(JsonSize.InMemory(json), (2L * json.Length) + (2L * DocumentLimits.JsonNodesMax * JsonSize.OfValue));

    /// <summary>Why so many bytes never find room; null where they do.</summary>
    public string? WhyNever(long bytes) => bytes <= shares.OfWork ? null
        : $"Checking this document and its input takes about {MemoryShares.Text(bytes)}, and this node allows "
        + $"{MemoryShares.Text(shares.OfWork)}, a third of its memory: pass large data by reference, use 'foreach' in place of many "
        + "tasks, or give the node more memory.";

    /// <summary>Waits for room, which is taken until the result is disposed of.</summary>
    public async ValueTask<IDisposable> EnterAsync(long bytes, CancellationToken cancel) =>
        await _room.ReserveAsync(bytes, cancel).ConfigureAwait(false);
}
