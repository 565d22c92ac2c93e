using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Swim.Client.Handlers.Lookup;

/// <summary>A method of a registered class, under one of the names that it is marked with.</summary>
internal sealed class ClassHandler(HandlerClass owner, MethodInfo method, TaskMark mark, ServiceClasses services)
{
    public HandlerClass Owner => owner;

    public MethodInfo Method => method;

    public TaskMark Mark => mark;

    public string Origin => TypeNames.Of(owner.Type, method);

    /// <summary>False if the method has another name from a nearer declaration.</summary>
    public required bool IsNearest { get; init; }

    /// <summary>True for a name from an inherited interface or a replaced mark. It yields to other handlers of that name.</summary>
    public required bool IsImplied { get; init; }

    /// <summary>True for a name that only an interface has, in a class that marks its handlers itself. It is not served.</summary>
    public required bool IsForeign { get; init; }

    /// <summary>Its names, and the settings that are known without creating the service.</summary>
    public SwimTaskAttribute Declared { get; } = mark.MergedWith([], owner.Suffix);

    /// <summary>The class of the object that the method is called on.</summary>
    public Type Class => method.IsStatic || owner.IsRemote ? owner.Type : services.Noted(owner.Type) ?? owner.Type;

    /// <summary>The method of <see cref="Class"/> that runs. It is cached, so read it only after startup has found that class.</summary>
    public MethodInfo Implementation => field ??= MethodDispatch.On(Class, method);

    /// <summary>The attributes that apply to the method of <see cref="Class"/>, the nearest first.</summary>
    public List<TaskMark> AllMarks => TaskMark.AllOf(Class, MethodDispatch.On(Class, method));

    public SwimTaskAttribute Settings => mark.MergedWith(AllMarks, owner.Suffix);

    /// <summary>The declarations through which a program without this class may call it.</summary>
    public IEnumerable<TaskMark> Contracts =>
        TaskMark.AllOf(owner.Type, method).Where(other => mark.Task.Names.Contains(other.Task.Name));

    /// <summary>True if the call, made on this handler's object, would run this handler's method.</summary>
    public bool Runs(HandlerCall call) => method.IsStatic || call.Method.IsStatic
        ? MethodDispatch.AreSame(method, call.Method)
        : call.Type.IsAssignableFrom(Class)
            && MethodDispatch.AreSame(MethodDispatch.On(Class, call.Method), MethodDispatch.On(Class, method));

    /// <summary>True if the service may be an instance of the called class, or a decorator around one.</summary>
    public bool MayReach(HandlerCall call)
    {
        if (method.IsStatic || call.BorrowsMark || call.Mark is null) return false;
        if (!MethodDispatch.AreSame(mark.Method, call.Mark.Method)) return false;
        // A host that has not started has not created its services, so their classes are unknown.
        var isClassUnknown = Class.IsAbstract || (!owner.IsRemote && services.Noted(owner.Type) is null);
        return (isClassUnknown && call.Type.IsAssignableTo(Class)) || Decorators.MayWrap(Class, call.Type, mark.Method.DeclaringType!);
    }

    public SwimTaskAttribute SettingsFor(HandlerCall call) => mark.MergedWith(AllMarks, owner.Suffix, call.Mark);

    public Handler ToHandler() => new(Declared, Origin, method, scope => method.IsStatic ? null : scope.GetRequiredService(owner.Type))
    {
        Source = this,
        Inputs = new HandlerInputs(method.GetParameters()) { Contracts = [.. Contracts.Select(static other => other.Method)] },
    };
}
