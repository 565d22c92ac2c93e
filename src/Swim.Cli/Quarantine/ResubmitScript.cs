using System.Text;
using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Cli.Quarantine;

/// <summary>Writes the shell script that submits exported work again. The script passes its own arguments on to <c>swim</c>.</summary>
internal static class ResubmitScript
{
    public const string DocumentFile = "document.json";
    public const string InputFile = "input.json";

    private const string Header = "#!/bin/sh\nset -e\ncd -- \"$(dirname -- \"$0\")\"\n";

    /// <summary>The script first looks for the original, because a key alone doesn't always prevent a duplicate.</summary>
    public static string OfWorkflow(WorkflowId id, DefinitionValue submission)
    {
        var scope = Option("namespace", submission.Namespace);
        var key = Option("key", submission.Key.Length > 0 ? submission.Key : $"quarantined-{id}");
        string[] options = [scope, key, .. OptionsOf(submission.Input, submission.Terms)];
        return Header
            + $"error=$(swim get {id} {scope} --output=json \"$@\" 2>&1 >/dev/null) || true\n"
            + "case $error in\n"
            + "  *'\"code\":\"NOT_FOUND\"'*) ;;\n"
            + $"  '' | *'\"code\":\"COLLECTED\"'*) echo 'Skipped {id}: the cluster already knows it.' >&2; exit 0 ;;\n"
            + "  *) printf '%s\\n' \"$error\" >&2; exit 1 ;;\n"
            + "esac\n"
            + $"swim submit {DocumentFile} {string.Join(' ', options)} \"$@\"\n";
    }

    /// <summary>The script fails instead of replacing a schedule that has the same name.</summary>
    public static string OfSchedule(string @namespace, StoredSchedule schedule, bool isPaused)
    {
        var scope = Option("namespace", @namespace);
        string[] options = [scope, .. OptionsOf(schedule.Timing), .. OptionsOf(schedule.Input, schedule.Terms)];
        return Header
            + $"swim schedule create {string.Join(' ', options)} \"$@\" -- {Quoted(schedule.Name)} {DocumentFile}\n"
            + (isPaused ? $"swim schedule pause {scope} \"$@\" -- {Quoted(schedule.Name)}\n" : "");
    }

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

    private static string Option(string name, string value) => $"--{name}={Quoted(value)}";

    // Keys and headers come from clients. Inside single quotes, the shell interprets nothing but the closing quote.
    private static string Quoted(string value) => $"'{value.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
