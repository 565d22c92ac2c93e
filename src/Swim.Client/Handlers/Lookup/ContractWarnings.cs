namespace Swim.Client.Handlers.Lookup;

/// <summary>
/// Finds the startup warnings for a handler whose settings or parameter names differ from its contract, which is its declaration in an
/// interface or base class. Another application that enqueues the job may know only the contract.
/// </summary>
internal static class ContractWarnings
{
    public static IEnumerable<string> Find(ClassHandler handler, ServiceClassResolver serviceClasses) =>
        handler.Contracts.SelectMany(contract => Find(handler, contract, serviceClasses)).Concat(InheritedSettings.WarningsOf(handler));

    private static IEnumerable<string> Find(ClassHandler handler, TaskAnnotation contract, ServiceClassResolver serviceClasses)
    {
        var type = contract.Method.DeclaringType!;
        var contractName = TypeNames.Of(type, contract.Method);
        var handlerName = TypeNames.Of(handler.ConcreteType, handler.Method);
        var contractSettings = contract.MergedWith(TaskAnnotation.AllOf(type, contract.Method));
        if ((handler.Settings.HasAttempts && !contractSettings.HasAttempts)
            || (handler.Settings.Timeout is not null && contractSettings.Timeout is null))
        {
            yield return $"{handlerName} sets Attempts or Timeout, and {contractName} does not. "
                + $"Jobs from a program that knows only {TypeNames.Of(type)} get the defaults. Move the settings there.";
        }

        if (handler.Settings.HasLimit && !HaveSameLimit(handler.Settings, contractSettings))
        {
            yield return $"{handlerName} sets a Concurrency that {contractName} does not have. "
                + $"Jobs from a program that knows only {TypeNames.Of(type)} do not keep to it. Move the limit there.";
        }

        if (StartRulesOf(handler.Settings).Zip(StartRulesOf(contractSettings)).Any(static pair => pair.First?.Equals(pair.Second) == false))
        {
            yield return $"{handlerName} sets a Rate, LimitGroup, FairnessBy, CircuitBreaker or NeedsMajority that {contractName} does not have. "
                + $"Jobs from a program that knows only {TypeNames.Of(type)} don't get it. Move the setting there.";
        }

        if (!new HandlerInputs(handler.Method.GetParameters()).HasNamesOf(new HandlerInputs(contract.Method.GetParameters())))
            yield return $"{handlerName} and {contractName} name their parameters differently. Arguments are stored by name, so make them equal.";
        if (type.IsInterface && handler.Owner.Suffix is null && serviceClasses.ClassOf(type) is { } serviceClass
            && serviceClass != handler.ConcreteType)
        {
            yield return $"'{handler.Declared.Name}' runs {handlerName}, although the service {TypeNames.Of(type)} is a {TypeNames.Of(serviceClass)}. "
                + $"To run that, call AddTasks<{TypeNames.Of(type)}>() instead.";
        }
    }

    private static bool HaveSameLimit(SwimTaskAttribute first, SwimTaskAttribute second) =>
        (first.Concurrency, first.LimitInput) == (second.Concurrency, second.LimitInput)
        && (first.LimitInput is not null || first.ConcurrencyBy == second.ConcurrencyBy);

    private static object?[] StartRulesOf(SwimTaskAttribute task) =>
        [task.Rate, task.RateBy, task.LimitGroup, task.FairnessBy, task.CircuitBreaker, task.NeedsMajority ? true : null];
}
