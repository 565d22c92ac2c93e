using Swim.Client;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Schedules;
using Swim.Node.Serving;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Validates and converts between the API's schedule messages and the core's types. An invalid request throws INVALID_ARGUMENT with the
/// name of the field.
/// </summary>
internal static class ScheduleMapping
{
    public const int BackfillMax = 10_000;

    private const int NextOccurrencesShown = 5;
    private const int CronLengthMax = 256;

    private static readonly TimeSpan JitterMax = TimeSpan.FromHours(1);
    private static readonly TimeSpan WindowMax = TimeSpan.FromMilliseconds(ScheduleState.WindowMaxMs);

    public static bool IsAmbiguous(string cron) => Split(cron) is (var dialect, { Length: <= CronLengthMax } expression)
        && CronAmbiguity.Find(ScheduleSyntax.InDialect(dialect, expression)) is not null;

    /// <summary>Validates a request. An ambiguous expression is accepted only if it is <paramref name="storedCron"/>.</summary>
    public static ScheduleTiming TimingOf(CreateScheduleRequest request, TimeSpan grace, long nowMs, string? storedCron = null)
    {
        var name = request.TimeZone.Trim();
        var zone = TimeZones.Find(name) ?? throw ApiErrors.Invalid(
            $"'{DocumentPath.Shorten(request.TimeZone)}' is not a time zone: write one such as Europe/Berlin.{TimeZones.Suggest(name)}");
        return new ScheduleTiming(
            RequireUnambiguous(CronOf(request.Cron, zone, nowMs), storedCron), zone.Name,
            ParseDurationMs("jitter", request.Jitter, grace < JitterMax ? grace : JitterMax),
            ParseEnum<OverlapPolicy>("overlap", request.Overlap), ParseEnum<CatchUpPolicy>("catch_up", request.CatchUp),
            ParseDurationMs("catch_up_window", request.CatchUpWindow, grace > WindowMax ? grace : WindowMax));
    }

    /// <summary>Returns the expression to store, and the dialect that it inherits, which is null if the request names one.</summary>
    public static (string Cron, string? Inherited) CronOf(SetScheduleCronRequest request, ScheduleTiming current, long nowMs)
    {
        var (namedDialect, expression) = Split(request.Cron);
        var inherited = namedDialect.Length == 0 ? ScheduleSyntax.Split(current.Cron).Dialect : null;
        var cron = CronOf(ScheduleSyntax.InDialect(inherited ?? namedDialect, expression), ZoneOf(current), nowMs);

        // @never and @every keep the prefix too. Otherwise, the next change would be read in the default dialect.
        return (RequireUnambiguous(ScheduleSyntax.InDialect(inherited ?? namedDialect, cron), current.Cron), inherited);
    }

    /// <summary>Returns the range of past occurrences to backfill, which includes <c>from</c> and excludes <c>to</c>.</summary>
    public static TickRange RangeOf(BackfillScheduleRequest request, ScheduleTiming timing, long nowMs)
    {
        var (from, to) =
            (ParseTimeMs("from", request.From, timing), request.To.Length == 0 ? nowMs : ParseTimeMs("to", request.To, timing));
        if (from > Math.Min(to, nowMs)) throw ApiErrors.Invalid("from must lie before to, and in the past.");
        var range = new TickRange(from - 1, Math.Min(to, nowMs) - 1);
        return CountOf(range, timing) <= BackfillMax
            ? range
            : throw ApiErrors.Invalid($"A backfill has at most {BackfillMax} ticks: shorten it.");
    }

    public static Schedule ToProto(ScheduleView view, long nowMs) => new()
    {
        Namespace = view.Namespace,
        Name = view.Name,
        WorkflowName = view.Workflow,
        Cron = view.Timing.Cron,
        TimeZone = view.Timing.Zone,
        JitterMs = view.Timing.JitterMs,
        Overlap = EnumName.Lower(view.Timing.Overlap),
        CatchUp = EnumName.Lower(view.Timing.CatchUp),
        CatchUpWindowMs = view.Timing.WindowMs,
        Paused = view.IsPaused,
        Undeclared = view.IsUndeclared,
        NextTicks =
            { OccurrencesOf(view.Timing, nowMs).Take(view.IsPaused
                ? 0
                : NextOccurrencesShown).Select(occurrence => CronTimes.Format(occurrence, ZoneOf(view.Timing))) },
        LastTickUnixMs = view.Progress.TickMs,
        LastWorkflowId = view.Progress.Run == default ? "" : view.Progress.Run.ToString(),
        LastRunId = LastRunOf(view)?.Id.ToString() ?? "",
        LastRunUnixMs = LastRunOf(view)?.UnixMs ?? 0,
        Skipped = view.Progress.Skipped,
        BackfillLeft = CountOf(view.Backfill, view.Timing),
        SavedBy = view.SavedBy,
        Problem = view.Problem,
        Labels = { RunLabels.ToMap(view.Labels) },
        Description = CronDescriber.Describe(view.Timing.Cron),
        Warnings = { CronDialects.WarningsOf(view.Timing.Cron, OccurrencesOf(view.Timing, nowMs).Any()) },
    };

    /// <summary>Converts an entry of a list. It has no cron expression if the request asked only for names.</summary>
    public static Schedule ToListedProto(ScheduleView view, long nowMs) =>
        view.Timing.Cron.Length > 0 ? ToProto(view, nowMs) : new() { Namespace = view.Namespace, Name = view.Name, SavedBy = view.SavedBy };

    /// <summary>Returns the names of the headers that were added, removed or given another value.</summary>
    public static IEnumerable<string> ChangedHeaders(ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after)
    {
        var (old, current) = (JobMapping.HeadersOf(before), JobMapping.HeadersOf(after));
        return old.Keys.Union(current.Keys).Where(name => old.GetValueOrDefault(name) != current.GetValueOrDefault(name))
            .Order(StringComparer.Ordinal);
    }

    // A schedule that hasn't run since version 0.5 stored it has no record of its last run, so the last occurrence's run is used instead.
    private static LastRun? LastRunOf(ScheduleView view) => view.LastRun != default ? view.LastRun
        : view.Progress.Run != default ? new LastRun(view.Progress.Run, view.Progress.TickMs, view.Progress.Run)
        : null;

    private static (string Dialect, string Expression) Split(string text) =>
        ScheduleSyntax.Split(string.Join(' ', text.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries)));

    // A stored schedule keeps its expression, so that its other settings can change and its application can save it again.
    private static string RequireUnambiguous(string cron, string? storedCron) =>
        cron != storedCron && CronAmbiguity.Find(cron) is { } advice
            ? throw ApiErrors.Invalid($"cron expression '{cron}' is ambiguous. {advice}")
            : cron;

    private static string CronOf(string text, NamedZone zone, long nowMs)
    {
        var (dialect, cron) = Split(text);
        if (QuotedText.IsQuoted(cron)) throw ApiErrors.Invalid($"cron {QuotedText.Error}");
        if (cron.StartsWith('\uFEFF')) throw ApiErrors.Invalid("cron contains U+FEFF, a byte order mark: remove it.");
        if (cron.Length is 0 or > CronLengthMax)
            throw ApiErrors.Invalid($"cron must have 1 to {CronLengthMax} characters, such as \"0 2 * * *\".");
        if (ScheduleSyntax.IsNever(cron)) return ScheduleSyntax.Never;
        if (dialect.Length > 0 && !CronTimes.IsPeriod(cron)) return CronOf(dialect, cron, zone);
        var occurrences = CronTimes.Of(cron, zone, out var error) ?? throw ApiErrors.Invalid($"cron '{cron}': {error}");
        return occurrences.Next(nowMs) is not null ? cron : throw ApiErrors.Invalid(
            $"cron '{cron}' never occurs: check its day and month. "
            + $"For a schedule that runs only by hand, write {ScheduleSyntax.Never} (SwimCron.Never in C#).");
    }

    // An expression in a dialect doesn't have to occur. Hangfire's Cron.Never() doesn't, and an application must still start after the year
    // in its expression has passed. Clients recognize a node without dialects by the words "cron 'quartz:" in its error, so this error must
    // not contain them.
    private static string CronOf(string dialect, string expression, NamedZone zone)
    {
        var cron = ScheduleSyntax.InDialect(dialect, expression);
        return CronTimes.Of(cron, zone, out var error) is not null
            ? cron
            : throw ApiErrors.Invalid($"cron expression '{expression}' in the {dialect} dialect: {error}");
    }

    private static NamedZone ZoneOf(ScheduleTiming timing) => TimeZones.Find(timing.Zone)
        ?? throw ApiErrors.Invalid($"This node does not know the time zone {timing.Zone}: upgrade it, or use another node.");

    private static IEnumerable<long> OccurrencesOf(ScheduleTiming timing, long afterMs) =>
        CronTimes.Of(timing.Cron, timing.Zone)?.After(afterMs) ?? [];

    private static int CountOf(TickRange range, ScheduleTiming timing) =>
        range == default
            ? 0
            : OccurrencesOf(timing, range.AfterMs).TakeWhile(occurrence => occurrence <= range.ToMs).Take(BackfillMax + 1).Count();

    private static long ParseTimeMs(string field, string text, ScheduleTiming timing) => CronTimes.ParseTime(text.Trim(), ZoneOf(timing))
        ?? throw ApiErrors.Invalid(
            $"{field} '{DocumentPath.Shorten(text)}' is not a time: write 2027-01-31 or 2027-01-31T08:00, the year first.");

    private static long ParseDurationMs(string field, string text, TimeSpan max) => text.Length == 0 ? 0
        : DurationText.TryParse(text, out var duration) && duration <= max
            ? Math.Max(field == "jitter" ? 0 : 1, (long)duration.TotalMilliseconds)
        : throw ApiErrors.Invalid(
            $"{field} cannot be '{DocumentPath.Shorten(text)}': {DurationText.Forms}, up to {DurationText.Of(max)}.");

    private static T ParseEnum<T>(string field, string text)
        where T : struct, Enum
    {
        var valuesByName = Enum.GetValues<T>().ToDictionary(EnumName.Lower, StringComparer.OrdinalIgnoreCase);
        return valuesByName.TryGetValue(text.Replace('-', '_'), out var value) || text.Length == 0 ? value : throw ApiErrors.Invalid(
            $"{field} cannot be '{DocumentPath.Shorten(text)}': write {string.Join(", ", valuesByName.Keys)}.{NearestName.Suggest(text, valuesByName.Keys)}");
    }
}
