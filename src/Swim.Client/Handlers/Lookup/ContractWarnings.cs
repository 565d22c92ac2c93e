namespace Swim.Client.Handlers.Lookup;

/// <summary>
/// Finds the startup warnings for a handler whose settings or parameter names differ from its contract, which is its declaration in an
/// interface or base class. Another application that enqueues the job may know only the contract.
/// </summary>
internal static class ContractWarnings
{
    public static IEnumerable<string> Of(ClassHandler handler, ServiceClasses services) =>
        handler.Contracts.SelectMany(contract => Of(handler, contract, services)).Concat(InheritedSettings.WarningsOf(handler));

    private static IEnumerable<string> Of(ClassHandler handler, TaskMark contract, ServiceClasses services)
    {
        var type = contract.Method.DeclaringType!;
        var declared = TypeNames.Of(type, contract.Method);
        var running = TypeNames.Of(handler.Class, handler.Method);
        var known = contract.MergedWith(TaskMark.AllOf(type, contract.Method));
        if ((handler.Settings.HasAttempts && !known.HasAttempts) || (handler.Settings.Timeout is not null && known.Timeout is null))
        {
            yield return $"{running} sets Attempts or Timeout, and {declared} does not. "
                + $"Jobs from a program that knows only {TypeNames.Of(type)} get the defaults. Move the settings there.";
        }

        if (handler.Settings.HasLimit && !HaveSameLimit(handler.Settings, known))
        {
            yield return $"{running} sets a Concurrency that {declared} does not have. "
                + $"Jobs from a program that knows only {TypeNames.Of(type)} do not keep to it. Move the limit there.";
        }

        if (StartRulesOf(handler.Settings).Zip(StartRulesOf(known)).Any(static two => two.First?.Equals(two.Second) == false))
        {
            yield return $"{running} sets a Rate, LimitGroup, FairnessBy, CircuitBreaker or NeedsMajority that {declared} does not have. "
                + $"Jobs from a program that knows only {TypeNames.Of(type)} don't get it. Move the setting there.";
        }

        if (!new HandlerInputs(handler.Method.GetParameters()).HasNamesOf(new HandlerInputs(contract.Method.GetParameters())))
            yield return $"{running} and {declared} name their parameters differently. Arguments are stored by name, so make them equal.";
        if (type.IsInterface && handler.Owner.Suffix is null && services.ClassOf(type) is { } other && other != handler.Class)
        {
            yield return $"'{handler.Declared.Name}' runs {running}, although the service {TypeNames.Of(type)} is a {TypeNames.Of(other)}. "
                + $"To run that, call AddTasks<{TypeNames.Of(type)}>() instead.";
        }
    }

    private static bool HaveSameLimit(SwimTaskAttribute one, SwimTaskAttribute other) =>
        (one.Concurrency, one.LimitInput) == (other.Concurrency, other.LimitInput)
        && (one.LimitInput is not null || one.ConcurrencyBy == other.ConcurrencyBy);

    private static object?[] StartRulesOf(SwimTaskAttribute task) =>
        [task.Rate, task.RateBy, task.LimitGroup, task.FairnessBy, task.CircuitBreaker, task.NeedsMajority ? true : null];
}
