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
    private const BindingFlags Any =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.FlattenHierarchy;

    /// <summary>Gets whether the type was registered for its workflow methods. Such a class isn't resolved from the container.</summary>
    public bool IsOfWorkflows { get; init; }

    public string Name => TypeNames.Of(Type);

    /// <summary>Returns one handler for each method and each distinct name in the attributes that apply to that method.</summary>
    public IEnumerable<ClassHandler> Handlers(ServiceClasses services) =>
        from method in Methods()
        let marks = TaskMark.AllOf(Type, method)
        from mark in marks.DistinctBy(static mark => mark.Task.Name)
        where IsRemote || mark.Task.IsWorkflow == IsOfWorkflows
        select new ClassHandler(this, method, mark, services)
        {
            IsNearest = TaskMark.Nearest(marks).Contains(mark),
            IsImplied = mark.Method != marks[0].Method || !IsOwn(mark),
            IsForeign = mark.IsOnInterface && !Type.IsInterface && Suffix is null && !IsOfWorkflows && HasOwnMarks(),
        };

    private bool HasOwnMarks() => Type.GetMethods(Any).Any(static method => method.IsDefined(typeof(SwimTaskAttribute), inherit: true));

    private bool IsOwn(TaskMark mark) => mark.Method.DeclaringType == Type || !(mark.IsOnInterface || mark.Method.IsPrivate);

    // The interfaces are searched too, because `GetMethods` omits the private methods of base classes, including their explicit
    // implementations.
    private IEnumerable<MethodInfo> Methods() => Type.GetMethods(Any)
        .Concat(Type.GetInterfaces().SelectMany(static contract => contract.GetMethods(BindingFlags.Public | BindingFlags.Instance)))
        .Select(method => MethodDispatch.On(Type, method))
        .DistinctBy(static method => (method.DeclaringType, method.MetadataToken));
}
