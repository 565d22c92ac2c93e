using System.Collections.ObjectModel;
using System.Text;
using Swim.Client.Jobs;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Validates a job's headers with the same rules as a node. The enqueue call then throws, instead of leaving an outbox row that no node
/// accepts.
/// </summary>
internal static class HeaderRules
{
    private const int CountMax = 64;
    private const int BytesMax = 4 << 10;
    private const int NameLengthMax = 128;

    public static IReadOnlyDictionary<string, string> None => ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Validates the job's headers, and returns those whose value isn't null.</summary>
    /// <exception cref="ArgumentException">A name is not valid, or the headers are too many or too large.</exception>
    public static Dictionary<string, string> Validate(EnqueuedJob enqueuedJob)
    {
        var headers = new Dictionary<string, string>();
        ValidateAndCopy(headers, enqueuedJob.Headers, enqueuedJob.Name);
        return headers;
    }

    /// <summary>Validates headers, and copies those whose value isn't null into <paramref name="headers"/>, which must be empty.</summary>
    public static void ValidateAndCopy(
        IDictionary<string, string> headers, IEnumerable<KeyValuePair<string, string?>> source, string jobName)
    {
        var bytes = 0L;
        foreach (var (name, value) in source)
        {
            if (value is null) continue;
            if (name.Length is 0 or > NameLengthMax || name.Any(char.IsControl))
                throw new ArgumentException(
                    $"The header '{name}' of {jobName} needs a name of 1 to {NameLengthMax} characters in one line.");
            headers[name] = value;
            bytes += BytesOf(new(name, value));
        }

        if (headers.Count <= CountMax && bytes <= BytesMax) return;
        throw new ArgumentException(
            $"{jobName} has {headers.Count} header(s) of {bytes} bytes, the largest being '{headers.MaxBy(BytesOf).Key}'. The limit is "
            + $"{CountMax} headers of {BytesMax} bytes together, including inherited ones. Pass large values as arguments.");
    }

    /// <summary>Returns whether the headers that have a value are within the limits.</summary>
    public static bool AreWithinLimits(IEnumerable<KeyValuePair<string, string?>> headers)
    {
        var sizes = headers.Where(static header => header.Value is not null).Select(static header => BytesOf(header!)).ToList();
        return sizes.Count <= CountMax && sizes.Sum() <= BytesMax;
    }

    private static long BytesOf(KeyValuePair<string, string> header) =>
        (long)Encoding.UTF8.GetByteCount(header.Key) + Encoding.UTF8.GetByteCount(header.Value);
}
