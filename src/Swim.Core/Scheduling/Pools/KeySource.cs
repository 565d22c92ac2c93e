namespace Swim.Core.Scheduling;

/// <summary>What completes the key of a declared limit or fairness rule.</summary>
/// <param name="By">A setting such as <see cref="HandlerLimits.RateBy"/>, or empty if all calls share one key.</param>
/// <param name="Form">How the handler reads its arguments, or null if its worker doesn't say.</param>
internal readonly record struct KeySource(string By, ValueForm? Form);
