using System.Text;
using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Node.Disk;

namespace Swim.Cli.Quarantine;

/// <summary>
/// Exports quarantined workflows and schedules for <c>swim log quarantined --export</c>. Each gets its own folder with its document, its
/// input and a script that submits it again. The folders sort in the order in which they are added.
/// </summary>
/// <param name="directory">A directory that is empty or doesn't exist yet.</param>
internal sealed class QuarantineExport(string directory)
{
    /// <summary>The name of the script that must be reviewed before it is run.</summary>
    public const string UnverifiedScript = "unverified.sh";

    public int Count { get; private set; }

    public int UnverifiedCount { get; private set; }

    /// <summary>Exports a complete workflow or schedule, and returns the path of its script.</summary>
    /// <exception cref="BadInputException">The directory isn't empty, or can't be written.</exception>
    public string Add(WorkflowCells cells)
    {
        var submission = cells.Submission!;
        var schedule = StoredSchedule.Of(cells);
        var (document, isExact) = Decompiler.Run(cells.BytesOf(schedule?.Definition ?? submission.Definition)!.Value.Span);
        var input = cells.BytesOf(schedule?.Input ?? submission.Input)!.Value;
        var script = schedule is null
            ? ResubmitScript.OfWorkflow(cells.Id, submission)
            : ResubmitScript.OfSchedule(submission.Namespace, schedule, cells.IsPaused);
        // Resubmitting a Replace job would cancel a newer job with the same key.
        var needsReview = !isExact || submission.Options?.Policy == KeyPolicy.Replace;
        if (needsReview) UnverifiedCount++;
        try
        {
            // Scripts from an earlier export would be run together with the new ones.
            if (Count == 0 && Directory.CreateDirectory(directory).EnumerateFileSystemInfos().Any())
                throw new BadInputException($"{directory} is not empty. Export to an empty directory.");
            var folder = Directory.CreateDirectory(Path.Combine(directory, FormattableString.Invariant($"{++Count:D8}-{cells.Id}")));
            Write(folder, ResubmitScript.DocumentFile, Encoding.UTF8.GetBytes(document));
            if (!input.IsEmpty) Write(folder, ResubmitScript.InputFile, input.Span);
            return Write(folder, needsReview ? UnverifiedScript : "submit.sh", Encoding.UTF8.GetBytes(script));
        }
        catch (Exception failure) when (FileErrors.IsFileError(failure))
        {
            throw new BadInputException($"The export to '{directory}' failed: {failure.Message}");
        }
    }

    private static string Write(DirectoryInfo folder, string name, ReadOnlySpan<byte> content)
    {
        var path = Path.Combine(folder.FullName, name);
        using var file = PrivateFile.Open(path, FileMode.CreateNew);
        file.Write(content);
        return path;
    }
}
