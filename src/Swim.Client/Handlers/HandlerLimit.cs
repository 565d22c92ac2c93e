using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;
using Swim.Client.Syntax;

namespace Swim.Client.Handlers;

/// <summary>
/// Validates the limits, fairness rule and circuit breaker in a handler's <see cref="SwimTaskAttribute"/>, and writes them for a worker's
/// declaration or as fields of a task.
/// </summary>
/// <remarks>
/// Nodes enforce the limits that a worker declares. Only two kinds of task have copies: a typed flow's step, because the copies
/// are part of the flow's ID, and a compensation, which can't have <c>use_handler_settings</c>.
/// </remarks>
internal sealed class HandlerLimit(SwimTaskAttribute task, HandlerKey? concurrency, HandlerKey? rate, HandlerKey? fairness)
{
    public const int CountMax = 100_000;

    private const int BreakAfterMax = 10_000;

    private static readonly TimeSpan PeriodMax = TimeSpan.FromDays(1);

    /// <summary>Validates the attribute's limits. Returns null if the handler has none.</summary>
    /// <exception cref="ArgumentException">A setting is invalid.</exception>
    public static HandlerLimit? Of(SwimTaskAttribute task, HandlerInputs inputs, JsonSerializerOptions json)
    {
        if (FindError(task) is { } error) throw InvalidLimit(task, error);
        if (!task.HasLimit && !task.HasStartRules) return null;
        return new HandlerLimit(
            task,
            task.HasLimit ? KeyOf(task.LimitName, nameof(task.ConcurrencyBy), task.ConcurrencyBy, task.LimitInput) : null,
            task.HasRate ? KeyOf(task.LimitName, nameof(task.RateBy), task.RateBy, task.RateInput) : null,
            // The fairness key omits the handler's name, so that a tenant has one share of a pool however many of its handlers it uses.
            task.FairnessBy is null ? null : KeyOf("fairness", nameof(task.FairnessBy), task.FairnessBy, task.FairnessInput));

        HandlerKey KeyOf(string name, string setting, string? by, int? input)
        {
            if (HandlerKey.Find(name, by, input, inputs, json) is { } key) return key;
            var choices = string.Join(", ", HandlerKey.ChoicesFor(inputs, json));
            throw InvalidLimit(task, $"{setting} '{by}' is no parameter of the handler, and no property of its only record that JSON has. "
                + (choices.Length == 0 ? "Remove it." : $"Name one of these: {choices}.") + " For a header, write 'header:NAME'.");
        }
    }

    /// <summary>Returns an error message if the handler's limits are invalid, or null.</summary>
    public static string? FindError(Handler handler, JsonSerializerOptions json)
    {
        try
        {
            var limit = Of(handler.Settings, handler.Inputs, json);
            if (!handler.Settings.IsWorkflow) limit?.DescribeArguments(handler.Inputs, json);
            return null;
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException or NotSupportedException)
        {
            return $"{handler.Origin}: {error.Message}";
        }
    }

    /// <summary>
    /// Returns an error for each <c>LimitGroup</c> whose handlers disagree. Limits with different periods or keys would silently not be
    /// shared.
    /// </summary>
    public static IEnumerable<string> FindGroupErrors(IEnumerable<SwimTaskAttribute> tasks) =>
        from task in tasks
        where task.LimitGroup is not null
        group task by task.LimitGroup into members
        where members.DistinctBy(static member =>
            (member.Concurrency, member.ConcurrencyBy is null, NormalizeRate(member.Rate), member.RateBy is null)).Count() > 1
        select $"The handlers of LimitGroup '{members.Key}' have different limits: {string.Join(", ", members.Select(static member => member.Name))}. "
            + "Give them the same Concurrency and Rate, and set ConcurrencyBy and RateBy on all of them or on none.";

    /// <summary>Returns the limits that a worker declares for a handler under one of its names, or null for a workflow method.</summary>
    /// <remarks>A handler without limits declares that too, so that the copies in its stored jobs no longer apply.</remarks>
    public static V1.HandlerLimits? Declare(Handler handler, string name, JsonSerializerOptions json)
    {
        var settings = handler.Settings;
        if (settings.IsWorkflow) return null;
        return (Of(settings, handler.Inputs, json) ?? new(settings, null, null, null)).Declare(name, handler.Inputs, json);
    }

    /// <summary>Returns an entry for the task's <c>concurrency</c> field, or null if the handler has no concurrency limit.</summary>
    public JsonObject? WriteConcurrency(InputValue valueOf) =>
        concurrency is null ? null : new JsonObject { ["key"] = concurrency.Write(valueOf), ["max"] = task.Concurrency };

    /// <summary>
    /// Adds the rate limit, fairness key and circuit breaker to a task. The task keeps its own rate limits and its own circuit breaker.
    /// </summary>
    public void AddStartRules(JsonObject fields, InputValue valueOf, bool isUndo = false)
    {
        if (rate is not null && rate.Write(valueOf) is var key)
            (fields["rate"] ??= new JsonArray()).AsArray().Add(new JsonObject { ["key"] = key, ["max"] = NormalizeRate(task.Rate) });
        fields.With("fairness", fairness?.Write(valueOf));
        // Nodes reject a circuit breaker on a compensation, because a compensation must never wait for one.
        if (isUndo || task.CircuitBreaker is not { } category) return;
        fields["circuit_breaker"] ??= new JsonObject { ["category"] = category }
            .With("failures", task.BreakAfter > 0 ? task.BreakAfter : null)
            .With("reset", ParsePeriod(task.BreakFor) is { } reset ? DocumentSyntax.Duration(reset) : null);
    }

    private string DescribeArguments(HandlerInputs inputs, JsonSerializerOptions json) =>
        new ArgumentForm(json).Describe(inputs, [concurrency, rate, fairness]);

    private V1.HandlerLimits Declare(string name, HandlerInputs inputs, JsonSerializerOptions json) => new()
    {
        Enforce = true,
        Concurrency = task.Concurrency,
        ConcurrencyBy = concurrency?.SourceIn(inputs, json) ?? "",
        Rate = NormalizeRate(task.Rate) ?? "",
        RateBy = rate?.SourceIn(inputs, json) ?? "",
        FairnessBy = fairness?.SourceIn(inputs, json) ?? "",
        ArgumentFormJson = DescribeArguments(inputs, json),
        Group = task.LimitGroup ?? "",
        AliasOf = task.LimitGroup is null && task.LimitName != name ? task.LimitName : "",
        CircuitBreaker = task.CircuitBreaker ?? "",
        BreakAfter = task.BreakAfter,
        BreakForMs = (long)(ParsePeriod(task.BreakFor)?.TotalMilliseconds ?? 0),
        NeedsMajority = task.NeedsMajority,
    };

    private static string? FindError(SwimTaskAttribute task) => task switch
    {
        { Concurrency: 0, ConcurrencyBy: not null } => "ConcurrencyBy needs a limit: add Concurrency = 1.",
        { Concurrency: < 0 or > CountMax } => $"Concurrency ({task.Concurrency}) must be 1 to {CountMax}.",
        { Rate: null, RateBy: not null } => "RateBy needs a limit: add one such as Rate = \"100/min\".",
        { Rate: { } text } when NormalizeRate(text) is null =>
            $"Rate ('{text}') must be 1 to {CountMax} attempts per period of whole seconds up to a day, such as 100/min or 5/10s.",
        { LimitGroup: not null, HasLimit: false, HasRate: false } => "LimitGroup needs a limit: add Concurrency or Rate.",
        { LimitGroup: { } name } when !WorkerTool.IsName(name) => $"LimitGroup ('{name}') must have {WorkerTool.NameRule}.",
        { CircuitBreaker: null, HasBreaker: true } => "BreakAfter and BreakFor need a name in CircuitBreaker.",
        { CircuitBreaker: { } name } when !WorkerTool.IsName(name) => $"CircuitBreaker ('{name}') must have {WorkerTool.NameRule}.",
        { BreakAfter: < 0 or > BreakAfterMax } => $"BreakAfter ({task.BreakAfter}) must be 1 to {BreakAfterMax}.",
        { BreakFor: { } text } when ParsePeriod(text) is null => $"BreakFor ('{text}') must be a duration from 1ms to 1d.",
        _ => null,
    };

    /// <summary>Converts a rate such as <c>100/min</c> into the form <c>100/60s</c>. Returns null if the rate is invalid.</summary>
    private static string? NormalizeRate(string? text)
    {
        if (text?.ToLowerInvariant().Split(["/", " per "], StringSplitOptions.TrimEntries) is not [var count, [_, ..] time]) return null;
        if (!int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var max) || max is < 1 or > CountMax) return null;
        return ParsePeriod(char.IsAsciiDigit(time[0]) ? time : $"1{time}") is { } period && period.Ticks % TimeSpan.TicksPerSecond == 0
            ? FormattableString.Invariant($"{max}/{period.TotalSeconds}s")
            : null;
    }

    private static TimeSpan? ParsePeriod(string? text) =>
        text is not null && DurationReader.TryRead(text, out var time) && time.TotalMilliseconds >= 1 && time <= PeriodMax ? time : null;

    private static ArgumentException InvalidLimit(SwimTaskAttribute task, string reason) =>
        new($"The limit of '{task.Name}' is not valid. {reason}");
}
