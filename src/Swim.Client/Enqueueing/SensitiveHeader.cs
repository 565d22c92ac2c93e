using Grpc.Core;
using Swim.Client.Jobs;
using Swim.Client.Syntax;
using Swim.V1;

namespace Swim.Client.Enqueueing;

/// <summary>Adds, reads and removes the header that lists the sensitive paths of a job, a schedule or a signal.</summary>
internal static class SensitiveHeader
{
    public static string PathsIn(IReadOnlyDictionary<string, string>? headers) =>
        headers?.GetValueOrDefault(SensitivePaths.Header) ?? "";

    /// <summary>
    /// Returns true if the task is a step of a run that has sensitive values. Any of the step's arguments can then be a copy of one, and
    /// the worker can't tell which.
    /// </summary>
    public static bool MayHaveCopies(Assignment task) => task.TaskId != JobDocument.TaskId && PathsIn(task.Headers).Length > 0;

    /// <summary>Returns the headers with these paths added to any that they already list.</summary>
    public static IReadOnlyDictionary<string, string>? Add(IReadOnlyDictionary<string, string>? headers, string paths) => paths.Length == 0
        ? headers
        : new Dictionary<string, string>(headers ?? HeaderRules.None, StringComparer.Ordinal)
        {
            [SensitivePaths.Header] = SensitivePaths.Union(PathsIn(headers), paths),
        };

    /// <summary>Returns a call's metadata with the entry that asks the node to mask its response.</summary>
    public static Metadata AskForMasking(Metadata metadata) => [.. metadata, new(SensitivePaths.MaskingHeader, "1")];

    /// <summary>Removes the header, so that the attribute doesn't change what a handler sees, and new jobs don't inherit it.</summary>
    public static IReadOnlyDictionary<string, string> Strip(IReadOnlyDictionary<string, string> headers) =>
        headers.ContainsKey(SensitivePaths.Header)
            ? headers.Where(static header => header.Key != SensitivePaths.Header).ToDictionary()
            : headers;
}
