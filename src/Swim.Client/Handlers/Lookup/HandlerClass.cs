using System.Reflection;

namespace Swim.Client.Handlers.Lookup;

/// <summary>A class or interface whose marked methods are handlers.</summary>
/// <param name="Type">The service that is resolved for an attempt.</param>
/// <param name="Suffix">What is appended to the names of its tasks; null for nothing.</param>
/// <param name="IsRemote">True if another program runs them.</param>
internal sealed record HandlerClass(Type Type, string? Suffix = null, bool IsRemote = false)
{
    private const BindingFlags Any =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.FlattenHierarchy;

    /// <summary>True if it was added for its workflow methods. Such a class is no service.</summary>
    public bool IsOfWorkflows { get; init; }

    public string Name => TypeNames.Of(Type);

    /// <summary>Gives one entry for each name that one of its methods is marked with.</summary>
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

    // Reflection leaves out the private methods of base classes, among them their explicit implementations.
    private IEnumerable<MethodInfo> Methods() => Type.GetMethods(Any)
        .Concat(Type.GetInterfaces().SelectMany(static contract => contract.GetMethods(BindingFlags.Public | BindingFlags.Instance)))
        .Select(method => MethodDispatch.On(Type, method))
        .DistinctBy(static method => (method.DeclaringType, method.MetadataToken));
}
