using System.Collections.Concurrent;
using System.Linq.Expressions;
using System.Reflection;

namespace Swim.Client.Handlers.Lookup;

/// <summary>
/// Describes the method that the lambda of a job or step calls, as far as the lambda's static types show. <c>HandlerLookup</c> then
/// resolves it to a registered handler. Instances are cached for each type and method, so they can be compared by reference.
/// </summary>
internal sealed class HandlerCall
{
    private static readonly ConcurrentDictionary<(Type Type, MethodInfo Method, bool IsStep), HandlerCall> Cache = new();

    private HandlerCall(Type type, MethodInfo calledMethod, bool isStep)
    {
        Type = type;
        Method = MethodDispatch.Resolve(type, calledMethod);
        // A call through an interface that has the attribute uses the interface's handler name.
        var isContract = calledMethod.DeclaringType!.IsInterface && TaskAnnotation.IsOn(calledMethod);
        var annotations = isContract ? TaskAnnotation.AllOf(calledMethod.DeclaringType, calledMethod) : TaskAnnotation.AllOf(type, Method);
        Annotation = TaskAnnotation.Nearest(annotations) is [var only] ? only : null;
        // If an override's attribute has only a name and no settings, a flow step uses the base method's name. Workflow IDs depend on that
        // choice.
        var baseAnnotations = annotations.FindAll(annotation => MethodDispatch.AreSame(annotation.Method, calledMethod));
        if (isStep && Annotation?.Task is not { HasSettings: true } && baseAnnotations is [var inherited]) Annotation = inherited;
        BorrowsAnnotation = !isContract && !type.IsInterface && Annotation is { IsOnInterface: true };
        if (Annotation is null && (annotations.Count > 0 || !Method.IsVirtual || Method.IsFinal || type.IsSealed))
            throw CreateMissingAttributeError();
        Task = Annotation?.MergedWith(TaskAnnotation.AllOf(type, Method));
        Inputs = new HandlerInputs((isContract || calledMethod.IsGenericMethod ? calledMethod : Method).GetParameters());
    }

    /// <summary>Gets the type of the object that the method is called on or, for a static method, its class.</summary>
    public Type Type { get; }

    public MethodInfo Method { get; }

    public HandlerInputs Inputs { get; }

    /// <summary>Gets the attribute that names the handler, or null if only an implementation or an override can have it.</summary>
    public TaskAnnotation? Annotation { get; }

    /// <summary>Gets the name and the merged settings of <see cref="Annotation"/>.</summary>
    public SwimTaskAttribute? Task { get; }

    /// <summary>Gets whether the call is to a class method whose attribute is only on an interface.</summary>
    public bool BorrowsAnnotation { get; }

    /// <summary>Gets whether other types have the same attribute, because it is inherited or declared in a generic type.</summary>
    public bool SharesAnnotation => Annotation?.Method.DeclaringType != Type || Type.IsGenericType;

    /// <exception cref="ArgumentException">The method cannot be a handler.</exception>
    public static HandlerCall Of(MethodCallExpression call, bool isStep = false) => Cache.GetOrAdd(
        (call.Object is { } target ? TypeOf(target) : call.Method.DeclaringType!, call.Method, isStep),
        static key => new HandlerCall(key.Type, key.Method, key.IsStep));

    public ArgumentException CreateMissingAttributeError() => new(
        $"{this} needs exactly one [SwimTask]: its name is what a job or a step stores."
        + (Type.IsAbstract ? $" Mark the method in {TypeNames.Of(Type)} itself, and call AddTasks<{TypeNames.Of(Type)}>()." : ""));

    public override string ToString() => TypeNames.Of(Type, Method);

    // A cast to a base type is ignored, because it doesn't change the object's actual type.
    private static Type TypeOf(Expression target) =>
        Lambdas.Unwrap(target).Type is var inner && inner.IsAssignableTo(target.Type) ? inner : target.Type;
}

/// <summary>
/// Holds the result of resolving a lambda: the handler name and the argument names under which its job or step is stored.
/// </summary>
/// <param name="Task">The handler's name and settings.</param>
/// <param name="Inputs">The parameters after which the arguments are named.</param>
/// <param name="IsLocal">
/// Whether this application has the handler, so that its own types and JSON options show whether the arguments can be read.
/// </param>
internal sealed record HandlerBinding(SwimTaskAttribute Task, HandlerInputs Inputs, bool IsLocal)
{
    public required HandlerMarks Marks { get; init; }

    /// <summary>
    /// Returns this binding, or throws an <see cref="ArgumentException"/> if it is a workflow method. <c>use</c> names the purpose in the
    /// message.
    /// </summary>
    public HandlerBinding AsHandler(string use) => !Task.IsWorkflow
        ? this
        : throw new ArgumentException($"{Task.Name} is a workflow method, and cannot be {use}. Enqueue it from a handler.");
}
