namespace Swim.Core.Workflows;

/// <summary>
/// The settings of a circuit breaker, which stops attempts from starting after repeated failures. Tasks in one namespace share a breaker if
/// all their settings are equal.
/// </summary>
internal sealed record BreakerRule
{
    /// <summary>The maximum value of <see cref="Failures"/> and <see cref="Successes"/>.</summary>
    public const int CountMax = 10_000;

    /// <summary>The time that a breaker stays open doubles up to this limit, unless <c>Reset</c> is already longer.</summary>
    public static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(10);

    /// <summary>The settings that <c>circuit_breaker: true</c> selects.</summary>
    public static readonly BreakerRule Default = new();

    /// <summary>The name of the breaker. If empty, the name is the tool's pool, or the host of an HTTP task.</summary>
    public string Category { get; init; } = "";

    /// <summary>The number of consecutive failures that open the breaker.</summary>
    public int Failures { get; init; } = 5;

    /// <summary>The number of successful probes that close the breaker.</summary>
    public int Successes { get; init; } = 2;

    /// <summary>How long the breaker initially stays open.</summary>
    public TimeSpan Reset { get; init; } = TimeSpan.FromSeconds(30);
}
