namespace Swim.Core.Contract;

/// <summary>A limit that is in use, as its owner sees it.</summary>
/// <param name="Name">Its key.</param>
/// <param name="Period">Of a rate; zero for a limit of concurrency.</param>
/// <param name="Max">What it allows now; an adaptive one has learned that.</param>
/// <param name="Held">Permits that are taken.</param>
/// <param name="Waiting">Tasks that have asked for one.</param>
public sealed record LimitLook(string Name, TimeSpan Period, int Max, int Held, int Waiting);

/// <summary>A circuit breaker of one planner, and how many tasks it holds back.</summary>
public sealed record BreakerLook(string Category, BreakerState State, int Waiting);
