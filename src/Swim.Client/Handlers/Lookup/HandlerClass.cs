using System.Reflection;

namespace Swim.Client.Handlers.Lookup;

/// <summary>
/// Represents the registration of a class or interface that has handlers or workflow methods, as made by <c>AddTasks</c>,
/// <c>AddWorkflows</c> or <c>AddRemoteTasks</c>.
/// </summary>
/// <param name="Type">The service type, which is resolved for each attempt.</param>
/// <param name="Suffix">The suffix that is appended to the handler names, or null.</param>
/// <param name="IsRemote">Whether another application runs the handlers, so that this application only enqueues them.</param>
internal sealed record HandlerClass(Type Type, string? Suffix = null, bool IsRemote = false)
{
    private const BindingFlags AllMembers =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.FlattenHierarchy;

    /// <summary>Gets whether the type was registered for its workflow methods. Such a class isn't resolved from the container.</summary>
    public bool IsWorkflowClass { get; init; }

    public string Name => TypeNames.Of(Type);

    /// <summary>Returns one handler for each method and each distinct name in the attributes that apply to that method.</summary>
    public IEnumerable<ClassHandler> GetHandlers(ServiceClassResolver serviceClasses) =>
        from method in Methods()
        let annotations = TaskAnnotation.AllOf(Type, method)
        from annotation in annotations.DistinctBy(static annotation => annotation.Task.Name)
        where IsRemote || annotation.Task.IsWorkflow == IsWorkflowClass
        select new ClassHandler(this, method, annotation, serviceClasses)
        {
            IsNearest = TaskAnnotation.Nearest(annotations).Contains(annotation),
            IsImplied = annotation.Method != annotations[0].Method || !IsOwn(annotation),
            IsForeign = annotation.IsOnInterface && !Type.IsInterface && Suffix is null && !IsWorkflowClass && HasOwnAttributes(),
        };

    private bool HasOwnAttributes() =>
        Type.GetMethods(AllMembers).Any(static method => method.IsDefined(typeof(SwimTaskAttribute), inherit: true));

    private bool IsOwn(TaskAnnotation annotation) =>
        annotation.Method.DeclaringType == Type || !(annotation.IsOnInterface || annotation.Method.IsPrivate);

    // The interfaces are searched too, because `GetMethods` omits the private methods of base classes, including their explicit
    // implementations.
    private IEnumerable<MethodInfo> Methods() => Type.GetMethods(AllMembers)
        .Concat(Type.GetInterfaces().SelectMany(static contract => contract.GetMethods(BindingFlags.Public | BindingFlags.Instance)))
        .Select(method => MethodDispatch.Resolve(Type, method))
        .DistinctBy(static method => (method.DeclaringType, method.MetadataToken));
}
