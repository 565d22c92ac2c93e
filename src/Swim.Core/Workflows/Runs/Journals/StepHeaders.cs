using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Determines the headers of a workflow method's steps. A step has the headers of its run, and a step that serves a request also has those
/// of the request, which take precedence.
/// </summary>
internal static class StepHeaders
{
    /// <summary>Returns the step's headers if it serves a request that has any. Otherwise, the result is empty.</summary>
    public static ReadOnlyMemory<byte> OfRequest(WorkflowCells run, Step step) =>
        run.Method!.Journal.FindStep(step.RequestStep) is { } wait && OfSignal(run, wait) is { IsEmpty: false } headers
            ? Merge(run.Headers, headers)
            : default;

    /// <summary>Returns the headers of the signal that a wait has received.</summary>
    public static ReadOnlyMemory<byte> OfSignal(WorkflowCells run, Step wait)
    {
        var cell = run.CellsFrom(CellKind.Event, new Subkey(StableHash.Of(wait.Name), wait.EventIdHash)).FirstOrDefault();
        return cell?.Key.Subkey.B == wait.EventIdHash ? CellPayloads.Read(cell, EventValue.Read).Headers : default;
    }

    /// <summary>
    /// Adds sensitive paths to headers. If the list doesn't fit, everything is marked instead, which the limits always allow.
    /// </summary>
    public static ReadOnlyMemory<byte> WithSensitive(ReadOnlyMemory<byte> headers, string paths)
    {
        if (paths.Length == 0) return headers;
        return With(headers, SensitivePaths.Header, SensitivePaths.Union(RunMasks.PathsIn(headers), paths))
            ?? With(headers, SensitivePaths.Header, SensitivePaths.All) ?? headers;
    }

    /// <summary>Sets one header. Returns null if the headers then exceed the limits.</summary>
    public static byte[]? With(ReadOnlyMemory<byte> headers, string name, string value) =>
        Encode([.. headers.IsEmpty ? [] : PairsOf(headers).Where(header => header.Key != name), new(name, value)]);

    /// <summary>Removes one header.</summary>
    public static ReadOnlyMemory<byte> Without(ReadOnlyMemory<byte> headers, string name) =>
        PairsOf(headers).Where(header => header.Key != name).ToArray() is [_, ..] others
            ? Encode(others) ?? headers
            : ReadOnlyMemory<byte>.Empty;

    /// <summary>
    /// Returns the headers that a step passes on to the recipient of its message. Inherited labels are left out, because only some
    /// recipients get them.
    /// </summary>
    public static ReadOnlyMemory<byte> OfMessage(WorkflowCells run, Step step, ReadOnlyMemory<byte> own) =>
        Merge(InheritedLabels.RemoveFrom(OfRequest(run, step) is { IsEmpty: false } request ? request : run.Headers), own);

    // If both together exceed the limits, the inherited headers are dropped. A handler couldn't pass them on to a job otherwise.
    private static ReadOnlyMemory<byte> Merge(ReadOnlyMemory<byte> inherited, ReadOnlyMemory<byte> overriding)
    {
        if (inherited.IsEmpty || overriding.IsEmpty) return overriding.IsEmpty ? inherited : overriding;
        return Encode([.. PairsOf(overriding).UnionBy(PairsOf(inherited), static header => header.Key)]) ?? overriding;
    }

    private static bool AreWithinLimits(KeyValuePair<string, string>[] headers)
    {
        var (count, bytes) = (0, 0L);
        foreach (var (name, value) in headers)
        {
            if (name == SensitivePaths.Header && value == SensitivePaths.All) continue;
            var size = Encoding.UTF8.GetByteCount(value);
            if (name != InheritedLabels.Header) (count, bytes) = (count + 1, bytes + Encoding.UTF8.GetByteCount(name) + size);
            else if (size > InheritedLabels.BytesMax) return false;
        }

        return count <= SubmissionOptions.HeadersMax && bytes <= SubmissionOptions.HeaderBytesMax;
    }

    /// <summary>Encodes headers for storage. Returns null if they exceed the limits.</summary>
    public static byte[]? Encode(KeyValuePair<string, string>[] headers)
    {
        if (!AreWithinLimits(headers)) return null;
        var buffer = CanonicalBuffer.Rent();
        buffer.TextMap(headers);
        return buffer.Finish() is { Length: <= SubmissionOptions.HeaderJsonBytesMax } json ? json : null;
    }

    public static IEnumerable<KeyValuePair<string, string>> PairsOf(ReadOnlyMemory<byte> json) =>
        JsonDocumentReader.Read(json.Span).Root?.Members.Select(static header => KeyValuePair.Create(header.Name, header.Value.Value))
            ?? [];
}
