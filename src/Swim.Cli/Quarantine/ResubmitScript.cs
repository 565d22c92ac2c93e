using System.Text;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using static Swim.Cli.Output.ShellOption;

namespace Swim.Cli.Quarantine;

/// <summary>
/// Generates the shell script that submits an exported workflow or schedule again, for <c>swim log quarantined --export</c>. The script
/// passes its own arguments on to <c>swim</c>.
/// </summary>
internal static class ResubmitScript
{
    public const string DocumentFile = "document.json";
    public const string InputFile = "input.json";

    private const string Header = "#!/bin/sh\nset -e\ncd -- \"$(dirname -- \"$0\")\"\n";

    /// <summary>
    /// Returns the script for a workflow. The script first checks whether the cluster still has the original, because a key alone doesn't
    /// always prevent a duplicate.
    /// </summary>
    /// <remarks>
    /// A later run of a chain (a workflow method that continues as new runs) has the chain's state in its input, so it is submitted as the
    /// first run of a new chain. That would fork a chain that the cluster still has, so the script also checks for the first run, which is
    /// kept for as long as the newest run.
    /// </remarks>
    public static string OfWorkflow(WorkflowId id, DefinitionValue submission)
    {
        var firstRun = submission.Terms?.FirstRun;
        var terms = firstRun is null
            ? submission.Terms
            : submission.Terms! with { After = null, EvenIfFailed = false, EvenIfCancelled = false };
        var scope = Option("namespace", submission.Namespace);
        var key = Option("key", submission.Key.Length > 0 ? submission.Key : $"quarantined-{firstRun ?? id}");
        string[] options = [scope, key, .. OptionsOf(submission.Input, terms)];
        return Header
            + ExitIfKnown(id, scope, $"Skipped {id}: the cluster already knows it.")
            + (firstRun is { } first ? ExitIfKnown(first, scope, $"Skipped {id}: the cluster knows its first run, {first}.") : "")
            + $"swim submit {DocumentFile} {string.Join(' ', options)} \"$@\"\n";
    }

    /// <summary>Returns the script for a schedule. The script fails instead of replacing a schedule that has the same name.</summary>
    public static string OfSchedule(string @namespace, StoredSchedule schedule, bool isPaused)
    {
        var scope = Option("namespace", @namespace);
        string[] options = [scope, .. OptionsOf(schedule.Timing), .. OptionsOf(schedule.Input, schedule.Terms)];
        return Header
            + $"swim schedule create {string.Join(' ', options)} \"$@\" -- {Quoted(schedule.Name)} {DocumentFile}\n"
            + (isPaused ? $"swim schedule pause {scope} \"$@\" -- {Quoted(schedule.Name)}\n" : "");
    }

    private static string ExitIfKnown(WorkflowId id, string scope, string message) =>
        $"error=$(swim get {id} {scope} --output=json \"$@\" 2>&1 >/dev/null) || true\n"
        + "case $error in\n"
        + "  *'\"code\":\"NOT_FOUND\"'*) ;;\n"
        + $"  '' | *'\"code\":\"COLLECTED\"'*) echo {Quoted(message)} >&2; exit 0 ;;\n"
        + "  *) printf '%s\\n' \"$error\" >&2; exit 1 ;;\n"
        + "esac\n";

    private static IEnumerable<string> OptionsOf(ScheduleTiming timing)
    {
        yield return Option("cron", timing.Cron);
        yield return Option("zone", timing.Zone);
        yield return Option("overlap", EnumName.Lower(timing.Overlap));
        yield return Option("catch-up", EnumName.Lower(timing.CatchUp));
        if (timing.JitterMs > 0) yield return Option("jitter", FormattableString.Invariant($"{timing.JitterMs}ms"));
        if (timing.WindowMs > 0) yield return Option("catch-up-window", FormattableString.Invariant($"{timing.WindowMs}ms"));
    }

    private static IEnumerable<string> OptionsOf(Blob input, JobTerms? terms)
    {
        if (input.Length > 0) yield return Option("input", "@" + InputFile);
        if (terms is null) yield break;
        if (terms.IsReusable) yield return Option("if-key-exists", EnumName.Lower(terms.Policy));
        if (!terms.Headers.IsEmpty) yield return Option("header", Encoding.UTF8.GetString(terms.Headers.Span));
        if (terms.FailureHandler.Length > 0) yield return Option("failure-handler", terms.FailureHandler);
        if (terms.After is { } parent) yield return Option("after", parent.ToString());
        if (terms.EvenIfFailed) yield return "--even-if-failed";
        if (terms.EvenIfCancelled) yield return "--even-if-cancelled";
        if (terms.MaxDelayMs > 0) yield return Option("max-delay", FormattableString.Invariant($"{terms.MaxDelayMs}ms"));
    }
}
