namespace Swim.Node.Configuration;

/// <summary>When a loop counts as standing still. Only tests have other times.</summary>
internal sealed record StallTimes
{
    /// <summary>Between two looks.</summary>
    public TimeSpan Period { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>After so long at one input, the node reports it and has others take over.</summary>
    public TimeSpan Notice { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>After so long it ends: only a new process can go on.</summary>
    public TimeSpan End { get; init; } = TimeSpan.FromSeconds(80);
}
