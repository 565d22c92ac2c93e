namespace Swim.Core.Contract;

/// <summary>
/// A snapshot of a concurrency limit or rate limit that is in use, taken for display on the node that grants its permits.
/// </summary>
/// <param name="Name">The limit's key.</param>
/// <param name="Period">The period of a rate limit, or zero for a concurrency limit.</param>
/// <param name="Max">The number of permits that are currently allowed. For an adaptive limit, this is the learned value.</param>
/// <param name="Held">The number of permits in use.</param>
/// <param name="Waiting">The number of tasks that are waiting for a permit.</param>
internal sealed record LimitLook(string Name, TimeSpan Period, int Max, int Held, int Waiting);

/// <summary>A snapshot of one planner's circuit breaker, with the number of tasks that it blocks.</summary>
internal sealed record BreakerLook(string Category, BreakerState State, int Waiting);
