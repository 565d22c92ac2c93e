using System.Collections.ObjectModel;
using System.Text;
using Swim.Client.Jobs;

namespace Swim.Client.Enqueueing;

/// <summary>Checks headers as a node would, so that a call throws instead of leaving an outbox row that no node accepts.</summary>
internal static class HeaderRules
{
    private const int CountMax = 64;
    private const int BytesMax = 4 << 10;
    private const int NameLengthMax = 128;

    public static IReadOnlyDictionary<string, string> None => ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Returns the headers that have a value.</summary>
    /// <exception cref="ArgumentException">A name is not valid, or the headers are too many or too large.</exception>
    public static Dictionary<string, string> Checked(EnqueuedJob job)
    {
        var headers = job.Headers.Where(static one => one.Value is not null).ToDictionary(static one => one.Key, static one => one.Value!);
        if (headers.Keys.FirstOrDefault(static name => name.Length is 0 or > NameLengthMax || name.Any(char.IsControl)) is { } wrong)
            throw new ArgumentException($"The header '{wrong}' of {job.Name} needs a name of 1 to {NameLengthMax} characters in one line.");
        var bytes = headers.Sum(BytesOf);
        if (headers.Count <= CountMax && bytes <= BytesMax) return headers;
        throw new ArgumentException(
            $"{job.Name} has {headers.Count} header(s) of {bytes} bytes, the largest being '{headers.MaxBy(BytesOf).Key}'. The limit is "
            + $"{CountMax} headers of {BytesMax} bytes together, including inherited ones. Pass large values as arguments.");
    }

    private static long BytesOf(KeyValuePair<string, string> header) =>
        (long)Encoding.UTF8.GetByteCount(header.Key) + Encoding.UTF8.GetByteCount(header.Value);
}
