namespace Swim.Core.Workflows;

/// <summary>The settings of a circuit breaker. Tasks of one namespace share a breaker where all of them are equal.</summary>
public sealed record BreakerRule
{
    /// <summary>The highest <see cref="Failures"/> and <see cref="Successes"/>.</summary>
    public const int CountMax = 10_000;

    /// <summary>The pause doubles up to this, unless it begins higher.</summary>
    public static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(10);

    /// <summary>What <c>true</c> means.</summary>
    public static readonly BreakerRule Default = new();

    /// <summary>A key; empty for the tool's pool, or the host that an HTTP task names.</summary>
    public string Category { get; init; } = "";

    /// <summary>So many bad ends in a row open it.</summary>
    public int Failures { get; init; } = 5;

    /// <summary>So many good probes close it.</summary>
    public int Successes { get; init; } = 2;

    /// <summary>How long it stays open at first.</summary>
    public TimeSpan Reset { get; init; } = TimeSpan.FromSeconds(30);
}
