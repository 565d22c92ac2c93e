using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The limits that a worker declares for one handler. They travel in the <c>WorkerCatalog</c> and aren't stored, so a planner learns a
/// worker's limits together with its slots.
/// </summary>
/// <param name="Name">The prefix of the limits' keys: the handler's name, or <see cref="GroupPrefix"/> and the name of a group.</param>
internal sealed record HandlerLimits(string Name)
{
    public const string GroupPrefix = "swim-group:";

    /// <summary>The prefix of a setting such as <see cref="RateBy"/> that names a header instead of an argument.</summary>
    public const string HeaderPrefix = "header:";

    /// <summary>The value of a setting such as <see cref="RateBy"/> that stands for all arguments together.</summary>
    public const string AllArguments = "*";

    /// <summary>Separates the names under which callers may pass the argument that such a setting refers to.</summary>
    public const char NameSeparator = '|';

    private const int TextLengthMax = 256;

    /// <summary>True if the limits replace the copies that are stored with the handler's jobs. They bind every caller either way.</summary>
    public bool IsEnforced { get; init; }

    /// <summary>The number of attempts that may run at once, or 0 for no limit.</summary>
    public int Concurrency { get; init; }

    /// <summary>The argument or header that has a concurrency limit for each of its values, or empty for one shared limit.</summary>
    public string ConcurrencyBy { get; init; } = "";

    /// <summary>A rate such as <c>100/min</c>, or empty for no limit.</summary>
    public string Rate { get; init; } = "";

    /// <summary>The argument or header that has a rate limit for each of its values, or empty for one shared limit.</summary>
    public string RateBy { get; init; } = "";

    /// <summary>The argument or header whose values take turns, or empty for none.</summary>
    public string FairnessBy { get; init; } = "";

    /// <summary>The JSON of the <see cref="ValueForm"/> of the handler's arguments, or empty if the worker declares none.</summary>
    public string ArgumentForm { get; init; } = "";

    public BreakerRule? Breaker { get; init; }

    public bool NeedsMajority { get; init; }

    public static WireForm<HandlerLimits> Form { get; } = new WireForm<HandlerLimits>(
        11,
        static (ref to, limits) =>
        {
            var breaker = limits.Breaker ?? BreakerRule.Default;
            to.Write(limits.Name);
            to.Write(limits.IsEnforced);
            to.Write(limits.Concurrency);
            to.Write(limits.ConcurrencyBy);
            to.Write(limits.Rate);
            to.Write(limits.RateBy);
            to.Write(limits.FairnessBy);
            to.Write(limits.NeedsMajority);
            to.Write(breaker.Category);
            to.Write(breaker.Failures);
            to.Write((long)breaker.Reset.TotalMilliseconds);
        },
        static (ref from) => Validate(new(from.ReadText())
        {
            IsEnforced = from.ReadBoolean(),
            Concurrency = from.ReadIndex(),
            ConcurrencyBy = from.ReadText(),
            Rate = from.ReadText(),
            RateBy = from.ReadText(),
            FairnessBy = from.ReadText(),
            NeedsMajority = from.ReadBoolean(),
            Breaker = BreakerOf(from.ReadText(), from.ReadIndex(), TimeSpan.FromMilliseconds(from.ReadIndex())),
        }))
        .Then(
            static limits => limits.ArgumentForm.Length > 0,
            static (ref to, limits) => to.Write(limits.ArgumentForm),
            static (ref from, limits) => limits with { ArgumentForm = from.ReadText() });

    /// <summary>Returns the circuit breaker with this name, or null if the name is empty. A setting of zero gets its default.</summary>
    public static BreakerRule? BreakerOf(string name, int failures, TimeSpan reset) => name.Length == 0 ? null : new BreakerRule
    {
        Category = name,
        Failures = failures == 0 ? BreakerRule.Default.Failures : failures,
        Reset = reset == TimeSpan.Zero ? BreakerRule.Default.Reset : reset,
    };

    /// <summary>Returns the rate limit for calls that share one key, or null if there is none.</summary>
    public Limit? ParseRate() => Limit.OfRate(Name, Rate.ToLowerInvariant());

    /// <summary>Returns a short string that is equal only for equal declarations.</summary>
    public string ToKey() => string.Join(
        '\n', Name, IsEnforced, Concurrency, ConcurrencyBy, Rate, RateBy, FairnessBy, NeedsMajority, Breaker?.Category, Breaker?.Failures,
        Breaker?.Reset.Ticks, ArgumentForm);

    /// <summary>Returns an error message in the terms of the worker protocol, or null if the declaration is valid.</summary>
    public string? FindError() => this switch
    {
        _ when Name.StartsWith(GroupPrefix, StringComparison.Ordinal) && !WorkerTool.IsName(Name[GroupPrefix.Length..]) =>
            $"group must have {WorkerTool.NameRule}.",
        _ when !Name.StartsWith(GroupPrefix, StringComparison.Ordinal) && !WorkerTool.Is(Name) =>
            "alias_of must be the full name of a handler, such as billing:charge.",
        { Concurrency: < 0 or > Limit.CountMax } => $"concurrency must be 1 to {Limit.CountMax}, or 0 for no limit.",
        { Concurrency: 0, ConcurrencyBy.Length: > 0 } => "concurrency_by needs a concurrency.",
        { Rate.Length: > 0 } when Rate.Length > TextLengthMax || ParseRate() is null =>
            $"rate must be 1 to {Limit.CountMax} attempts per period of whole seconds up to a day, such as 100/min or 5/10s.",
        { Rate.Length: 0, RateBy.Length: > 0 } => "rate_by needs a rate.",
        _ when !(IsKeySource(ConcurrencyBy) && IsKeySource(RateBy) && IsKeySource(FairnessBy)) =>
            $"concurrency_by, rate_by and fairness_by must name an argument or header:NAME, in up to {TextLengthMax} characters.",
        { Breaker.Category: var name } when !WorkerTool.IsName(name) => $"circuit_breaker must have {WorkerTool.NameRule}.",
        { Breaker.Failures: < 1 or > BreakerRule.CountMax } => $"break_after must be 1 to {BreakerRule.CountMax}.",
        { Breaker.Reset: var reset } when reset <= TimeSpan.Zero || reset > Limit.PeriodMax => "break_for_ms must be from 1 ms to one day.",
        _ => null,
    };

    private static bool IsKeySource(string by) =>
        by.Length <= TextLengthMax && !by.Trim().Equals(HeaderPrefix, StringComparison.OrdinalIgnoreCase);

    private static HandlerLimits Validate(HandlerLimits limits) =>
        limits.FindError() is { } error ? throw new MessagePackSerializationException(error) : limits;
}
