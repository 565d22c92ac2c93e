using System.Reflection;
using Microsoft.Extensions.Logging;

namespace Swim.Client.Handlers.Lookup;

/// <summary>
/// Compares a handler with its contracts at startup. A contract is the handler's declaration in an interface or base class, and is all that
/// another application that enqueues the job may know.
/// </summary>
internal static class ContractCheck
{
    /// <summary>Returns an error for each contract whose arguments would reach the wrong parameters, as they are stored by name.</summary>
    public static IEnumerable<string> FindErrors(ClassHandler handler) =>
        from contract in handler.Contracts
        from declared in new HandlerInputs(contract.Method.GetParameters()).All
        let own = new HandlerInputs(handler.Method.GetParameters()).All
        where !HaveSameName(handler.Method.GetParameters()[declared.Position], declared) && own.Any(input => HaveSameName(input, declared))
        let contractName = TypeNames.Of(contract.Method.DeclaringType!, contract.Method)
        select $"{handler.Origin} and {contractName} have the parameter '{declared.Name}' in different positions. Arguments are stored by "
            + $"name, so a job could pass it to the wrong parameter. Give the parameters of {contractName} the names that the class uses.";

    public static void LogWarnings(ClassHandler handler, ServiceClassResolver serviceClasses, ILogger log)
    {
        var handlerName = TypeNames.Of(handler.ConcreteType, handler.Method);
        foreach (var contract in handler.Contracts.DistinctBy(static contract => contract.Method))
        {
            var type = contract.Method.DeclaringType!;
            var known = contract.MergedWith(TaskAnnotation.AllOf(type, contract.Method));
            if (handler.Settings.NeedsMajority && !known.NeedsMajority)
                RegistrationLog.SettingsNotInContract(log, handlerName, nameof(known.NeedsMajority), TypeNames.Of(type));
            if (type.IsInterface && handler.Owner.Suffix is null && serviceClasses.ClassOf(type) is { } service
                && service != handler.ConcreteType)
            {
                RegistrationLog.OtherClassRuns(log,
                    $"'{handler.Declared.Name}' runs {handlerName}, although the service {TypeNames.Of(type)} is a "
                    + $"{TypeNames.Of(service)}. To run that, call AddTasks<{TypeNames.Of(type)}>() instead.");
            }
        }
    }

    private static bool HaveSameName(ParameterInfo first, ParameterInfo second) =>
        string.Equals(first.Name, second.Name, StringComparison.OrdinalIgnoreCase);
}
