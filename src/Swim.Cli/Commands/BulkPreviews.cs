using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// Maps a confirmation code of <c>swim bulk</c> back to the workflows of its preview, so that workflows that start to match later neither
/// invalidate the code nor are affected by the action. A code is a hash of the action and the IDs, followed by their count. Each preview is
/// cached in a file for a day.
/// </summary>
internal sealed class BulkPreviews(string action, Func<string, string?> environment)
{
    private const int HashDigits = 8;

    private static readonly TimeSpan Retention = TimeSpan.FromDays(1);

    private readonly string? _directory = FindCacheDirectory(environment) is { } cache ? Path.Combine(cache, "swim", "previews") : null;

    public string CodeOf(List<WorkflowSummary> workflows) => CodeOf(IdsOf(workflows));

    public void Save(List<WorkflowSummary> workflows)
    {
        if (_directory is null || workflows.Count == 0) return;
        try
        {
            var files = Directory.CreateDirectory(_directory).GetFiles();
            foreach (var file in files.Where(static file => DateTime.UtcNow - file.LastWriteTimeUtc > Retention)) file.Delete();
            File.WriteAllLines(Path.Combine(_directory, CodeOf(workflows)), IdsOf(workflows));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The code usually works without the file, such as in a read-only container.
        }
    }

    /// <summary>Returns the matches that the preview listed, and the IDs of the previewed workflows that no longer match.</summary>
    public (List<WorkflowSummary> Confirmed, List<string> Missing) Confirm(string code, List<WorkflowSummary> matches)
    {
        if (code.Length <= HashDigits || !code.All(char.IsAsciiHexDigit)
            || !int.TryParse(code.AsSpan(HashDigits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var count))
            throw new BadInputException($"'{code}' is not a confirmation code, so nothing was done. To get one, omit --confirm.");

        // Without the cached file, the earliest matches are the best guess at the preview. The hash then verifies the guess.
        var ids = Load(code)
            ?? IdsOf(matches.OrderBy(static workflow => Math.Max(workflow.CreatedUnixMs, workflow.FinishedUnixMs)).Take(count));
        if (CodeOf(ids) != code)
            throw new BadInputException(
                "The list has changed or the code is for another action, so nothing was done. To get a new code, omit --confirm.");
        var confirmed = matches.IntersectBy(ids, static workflow => workflow.WorkflowId).ToList();
        return (confirmed, [.. ids.Except(IdsOf(confirmed))]);
    }

    private static string[] IdsOf(IEnumerable<WorkflowSummary> workflows) =>
        [.. workflows.Select(static workflow => workflow.WorkflowId).Order(StringComparer.Ordinal)];

    private static string? FindCacheDirectory(Func<string, string?> environment)
    {
        return AbsolutePathIn("XDG_CACHE_HOME") ?? AbsolutePathIn("LOCALAPPDATA")
            ?? (AbsolutePathIn("HOME") is { } home ? Path.Combine(home, ".cache") : null);

        string? AbsolutePathIn(string variable) => environment(variable) is { } path && Path.IsPathFullyQualified(path) ? path : null;
    }

    private string CodeOf(string[] ids) => HashOf(ids) + ids.Length.ToString("x", CultureInfo.InvariantCulture);

    private string HashOf(IEnumerable<string> ids) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(action + string.Concat(ids))), 0, HashDigits / 2);

    private string[]? Load(string code)
    {
        try
        {
            return _directory is not null && File.ReadAllLines(Path.Combine(_directory, code)) is var ids && CodeOf(ids) == code
                ? ids
                : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
