using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Client.Handlers.Lookup;

/// <summary>
/// Represents one handler of a registered class or interface: a method, together with one of the <c>[SwimTask]</c> attributes that apply to
/// it. <c>HandlerTable</c> serves these handlers, and <c>HandlerLookup</c> matches the lambdas of jobs against them.
/// </summary>
internal sealed class ClassHandler(HandlerClass owner, MethodInfo method, TaskAnnotation annotation, ServiceClassResolver serviceClasses)
{
    private MergedSettings? _merged;

    public HandlerClass Owner => owner;

    public MethodInfo Method => method;

    public TaskAnnotation Annotation => annotation;

    public string Origin => TypeNames.Of(owner.Type, method);

    /// <summary>
    /// Gets whether the attribute is on the nearest declaration of the method that has any. An override is nearer than its base method.
    /// </summary>
    public required bool IsNearest { get; init; }

    /// <summary>
    /// Gets whether the name is only inherited, for example from an interface or from an attribute that an override replaces. Such a
    /// handler is dropped if another handler has the same name.
    /// </summary>
    public required bool IsImplied { get; init; }

    /// <summary>
    /// Gets whether only an interface has this name, although the class declares its own handlers. Such a handler isn't served, because the
    /// class may only forward the call to another application.
    /// </summary>
    public required bool IsForeign { get; init; }

    /// <summary>Gets the handler's names, and the settings that are known without creating the service.</summary>
    public SwimTaskAttribute Declared { get; } = annotation.MergedWith([], owner.Suffix);

    /// <summary>Gets the concrete class that the method is called on, or the registered type while that class is unknown.</summary>
    public Type ConcreteType => method.IsStatic || owner.IsRemote ? owner.Type : serviceClasses.FindRecorded(owner.Type) ?? owner.Type;

    /// <summary>
    /// The method of <see cref="ConcreteType"/> that runs. It is cached, so read it only after startup has found that class.
    /// </summary>
    public MethodInfo Implementation => field ??= MethodDispatch.Resolve(ConcreteType, method);

    /// <summary>The attributes that apply to the method of <see cref="ConcreteType"/>, the nearest first.</summary>
    public List<TaskAnnotation> AllAnnotations => TaskAnnotation.AllOf(ConcreteType, MethodDispatch.Resolve(ConcreteType, method));

    /// <summary>Gets the effective settings. Attempts read them, so they are merged only once for each <see cref="ConcreteType"/>.</summary>
    public SwimTaskAttribute Settings
    {
        get
        {
            var type = ConcreteType;
            if (_merged is not { } merged || merged.Type != type)
                _merged = merged = new MergedSettings(type, annotation.MergedWith(AllAnnotations, owner.Suffix));
            return merged.Settings;
        }
    }

    /// <summary>Gets the declarations with this handler's name, through which an application without this class may call it.</summary>
    public IEnumerable<TaskAnnotation> Contracts =>
        TaskAnnotation.AllOf(owner.Type, method).Where(other => annotation.Task.Names.Contains(other.Task.Name));

    /// <summary>Returns true if making the call on this handler's object would run this handler's method.</summary>
    public bool Runs(HandlerCall call) => method.IsStatic || call.Method.IsStatic
        ? MethodDispatch.AreSame(method, call.Method)
        : call.Type.IsAssignableFrom(ConcreteType)
            && MethodDispatch.AreSame(MethodDispatch.Resolve(ConcreteType, call.Method), MethodDispatch.Resolve(ConcreteType, method));

    /// <summary>Returns true if this handler's service may be an instance of the called class, or a decorator around one.</summary>
    public bool MayReach(HandlerCall call)
    {
        if (method.IsStatic || call.BorrowsAnnotation || call.Annotation is null) return false;
        if (!MethodDispatch.AreSame(annotation.Method, call.Annotation.Method)) return false;
        // A host that has not started has not created its services, so their classes are unknown.
        var isClassUnknown = ConcreteType.IsAbstract || (!owner.IsRemote && serviceClasses.FindRecorded(owner.Type) is null);
        return (isClassUnknown && call.Type.IsAssignableTo(ConcreteType))
            || DecoratorDetector.MayWrap(ConcreteType, call.Type, annotation.Method.DeclaringType!);
    }

    public Handler ToHandler() => new(Declared, Origin, method, scope => method.IsStatic ? null : scope.GetRequiredService(owner.Type))
    {
        Source = this,
        Inputs = new HandlerInputs(method.GetParameters()) { Contracts = [.. Contracts.Select(static other => other.Method)] },
    };

    private sealed record MergedSettings(Type Type, SwimTaskAttribute Settings);
}
