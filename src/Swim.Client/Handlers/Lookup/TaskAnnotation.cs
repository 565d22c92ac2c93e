using System.Reflection;
using Swim.Client.Workflows;

namespace Swim.Client.Handlers.Lookup;

/// <summary>
/// Pairs a <see cref="SwimTaskAttribute"/> with the method declaration that it is written on. Attributes on an override, its base methods
/// and its interfaces can all apply to one handler, and this type finds and merges them. A <c>SwimWorkflowAttribute</c> is converted to the
/// same form.
/// </summary>
internal sealed record TaskAnnotation(SwimTaskAttribute Task, MethodInfo Method)
{
    public bool IsOnInterface => Method.DeclaringType!.IsInterface;

    public static bool IsOn(MethodInfo method) =>
        method.IsDefined(typeof(SwimTaskAttribute)) || method.IsDefined(typeof(SwimWorkflowAttribute));

    /// <summary>
    /// Returns all attributes that apply to a method of the type, nearest first: its own, those of its base methods, and those of
    /// interfaces.
    /// </summary>
    public static List<TaskAnnotation> AllOf(Type type, MethodInfo method) =>
    [
        .. from declaration in MethodDispatch.Declarations(type, method)
           from task in declaration.GetCustomAttributes<SwimTaskAttribute>(inherit: false)
               .Concat(declaration.GetCustomAttributes<SwimWorkflowAttribute>(inherit: false).Select(static workflow => workflow.ToTask()))
           select new TaskAnnotation(task, declaration),
    ];

    /// <summary>Returns the attributes of the nearest declaration that has any. All interfaces are equally near.</summary>
    public static List<TaskAnnotation> Nearest(List<TaskAnnotation> all) =>
        [.. all.Where(annotation => annotation.Method == all[0].Method || all[0].IsOnInterface)
            .DistinctBy(static annotation => annotation.Task.Name)];

    /// <summary>
    /// Returns this attribute with merged settings. Each setting comes from the first of <paramref name="all"/> that has the same name and
    /// sets it.
    /// </summary>
    public SwimTaskAttribute MergedWith(List<TaskAnnotation> all, string? suffix = null)
    {
        var sameNamed = all.Where(annotation => annotation.Task.Name == Task.Name && HandlerValidator.AreValid(annotation.Task))
            .Append(this).Select(static annotation => annotation.Task).ToList();
        var (limited, rated) = (First(static task => task.HasLimit), First(static task => task.HasRate));
        var (fair, breaker) = (First(static task => task.FairnessBy is not null), First(static task => task.HasBreaker)?.Task);
        var merged = new SwimTaskAttribute(WithSuffix(Task.Name, suffix))
        {
            Aliases = [.. (Task.Aliases ?? []).Select(alias => WithSuffix(alias, suffix))],
            Timeout = sameNamed.Select(static task => task.Timeout).FirstOrDefault(IsSet),
            HeartbeatTimeout = sameNamed.Select(static task => task.HeartbeatTimeout).FirstOrDefault(IsSet),
            Concurrency = limited?.Task.Concurrency ?? 0,
            ConcurrencyBy = limited?.Task.ConcurrencyBy,
            LimitInput = limited?.FindInput(limited.Task.ConcurrencyBy),
            LimitGroup = First(static task => task.LimitGroup is not null)?.Task.LimitGroup,
            Rate = rated?.Task.Rate,
            RateBy = rated?.Task.RateBy,
            RateInput = rated?.FindInput(rated.Task.RateBy),
            FairnessBy = fair?.Task.FairnessBy,
            FairnessInput = fair?.FindInput(fair.Task.FairnessBy),
            CircuitBreaker = breaker?.CircuitBreaker,
            BreakAfter = breaker?.BreakAfter ?? 0,
            BreakFor = breaker?.BreakFor,
            NeedsMajority = First(static task => task.NeedsMajority) is not null,
            IsWorkflow = Task.IsWorkflow,
            // These settings describe the code, so they are shared by all names of the method.
            Version = all.Append(this).Max(static annotation => annotation.Task.Version),
            KeepsRequestsInRun = all.Append(this).Any(static annotation => annotation.Task.KeepsRequestsInRun),
            // The nearest list replaces the others, so that an implementation can allow less than its interface does.
            Grants = all.Append(this).Select(static annotation => annotation.Task.Grants).FirstOrDefault(static list => list is not null),
        };
        if (sameNamed.Find(static task => task.HasAttempts) is { } withAttempts) merged.Attempts = withAttempts.Attempts;
        return merged;

        TaskAnnotation? First(Predicate<SwimTaskAttribute> sets) =>
            all.Append(this).FirstOrDefault(annotation => annotation.Task.Name == Task.Name && sets(annotation.Task));
    }

    private static string WithSuffix(string name, string? suffix) => suffix is null ? name : $"{name}-{suffix}";

    private static bool IsSet(string? timeout) => !string.IsNullOrWhiteSpace(timeout);

    // Returns the index of the input with this name. Other declarations of the method may name it differently, but have it at the same
    // index.
    private int? FindInput(string? name) => new HandlerInputs(Method.GetParameters()).All.Index()
        .Where(input => input.Item.Name == name).Select(static input => (int?)input.Index).FirstOrDefault();
}
