namespace Swim.Client.Jobs;

/// <summary>Represents the result of pausing or resuming a pool or handler.</summary>
/// <param name="Changed"><see langword="false"/> if it already had the requested state and rate limit.</param>
/// <param name="Warnings">
/// Reasons why the call might not have the intended effect, such as a name that no worker serves. They are also logged.
/// </param>
public sealed record PauseResult(bool Changed, IReadOnlyList<string> Warnings);
